# Prometheus rules for one installation of Bronzeward. What to do for each alert is in
# operator/monitoring.md of its documents.
groups:
  - name: bronzeward
    rules:
      - alert: BronzewardAnswerLost
        expr: max by (cluster) (bronzeward_operation_unresolved_seconds) > 120
        labels: {severity: page}
        annotations:
          summary: Nobody knows how a change of {{ $labels.cluster }} ended, so nothing else is sent to it.

      - alert: BronzewardDigestMismatch
        expr: sum(increase(bronzeward_log_events_total{event="digest-mismatch"}[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: A machine holds a configuration that Bronzeward did not send.

      - alert: BronzewardProviderDown
        expr: |
          sum by (instance) (increase(bronzeward_provider_calls_total{outcome!~"ok|absent|refused"}[3m])) > 0
          unless sum by (instance) (increase(bronzeward_provider_calls_total{outcome="ok"}[3m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Every call of {{ $labels.instance }} to OpenBao fails.

      - alert: BronzewardRecovery
        expr: max(bronzeward_recovery_mode) == 1
        for: 4h
        labels: {severity: page}
        annotations:
          summary: Recovery after a restore is not finished.

      - alert: BronzewardDown
        expr: absent(bronzeward_ready == 1)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: No Bronzeward server is ready.

      - alert: BronzewardRunOverdue
        expr: max(bronzeward_runs_overdue) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Nobody has shown that a run has ended, so what it works on stays held.

      - alert: BronzewardAppIncident
        expr: max by (alert) (bronzeward_app_alerts{alert!~"never-ready|returned|loss"}) > 0
        labels: {severity: page}
        annotations:
          summary: "An app needs a person: {{ $labels.alert }}."

      - alert: BronzewardAppWarning
        expr: max by (alert) (bronzeward_app_alerts{alert=~"never-ready|returned|loss"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "An app serves, but look at it: {{ $labels.alert }}."

      - alert: BronzewardDrift
        expr: max by (cluster) (bronzeward_machines{state="drifted"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Someone else changed a machine of {{ $labels.cluster }}.

      - alert: BronzewardNotRead
        # 300 is execution.driftInterval in seconds.
        expr: max by (cluster) (bronzeward_machine_reading_age_seconds) > 3 * 300
        labels: {severity: ticket}
        annotations:
          summary: A machine of {{ $labels.cluster }} does not answer.

      - alert: BronzewardApprovalWaits
        expr: max by (cluster) (bronzeward_plan_oldest_seconds{state="proposed"}) > 8 * 3600
        labels: {severity: ticket}
        annotations:
          summary: A plan of {{ $labels.cluster }} waits for an approver.

      - alert: BronzewardExpiresSoon
        expr: |
          (min by (identity) (bronzeward_provider_token_expiry_timestamp_seconds)
          or min by (cluster) (bronzeward_talos_access_expiry_timestamp_seconds)) - time() < 14 * 86400
        labels: {severity: ticket}
        annotations:
          summary: The {{ with $labels.cluster }}talosconfig of {{ . }}{{ else }}OpenBao token of {{ $labels.identity }}{{ end }} ends within 14 days.

      - alert: BronzewardSecretAtRisk
        expr: sum(increase(bronzeward_log_events_total{event="dependency-alert"}[30m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: OpenBao lost, or may lose, a secret or key that a release needs.

      - alert: BronzewardInputsWait
        expr: max(bronzeward_input_oldest_seconds) > 300
        labels: {severity: ticket}
        annotations:
          summary: What collectors post is not being normalised.

      - alert: BronzewardDecisionsNearLimit
        expr: sum(max by (state) (bronzeward_decisions)) >= 0.9 * max(bronzeward_decisions_limit)
        labels: {severity: ticket}
        annotations:
          summary: Soon a difference will get no decision.
