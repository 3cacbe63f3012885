apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "bronzeward.metadata" . | nindent 2 }}
spec:
  # Recovery is entered by one server, while no other runs.
  replicas: {{ ternary (min 1 .Values.replicas) .Values.replicas .Values.recovery.start }}
  # Every old pod ends before the first new one migrates.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "bronzeward.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "bronzeward.selector" . | nindent 8 }}
      annotations:
        checksum/config: {{ include "bronzeward.config" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "bronzeward.name" . }}
      automountServiceAccountToken: {{ eq (dig "provider" "auth" "method" "" .Values.config) "kubernetes" }}
      # The longest drain, and open requests after it. A server ends by itself as soon as it can.
      terminationGracePeriodSeconds: 330
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        {{- range list "check-config" "migrate" }}
        - name: {{ . }}
          args: [{{ . }}, --config, /etc/bronzeward/config.yaml]
          {{- include "bronzeward.container" $ | nindent 10 }}
        {{- end }}
      containers:
        - name: server
          args: [serve, --config, /etc/bronzeward/config.yaml{{ if .Values.recovery.start }}, --recovery-start{{ end }}]
          {{- include "bronzeward.container" . | nindent 10 }}
          ports:
            - {name: api, containerPort: {{ .Values.listen.api }}}
            - {name: operations, containerPort: {{ .Values.listen.operations }}}
          startupProbe:
            httpGet: {path: /livez, port: operations}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /livez, port: operations}
            timeoutSeconds: 5
          readinessProbe:
            # Until recovery is entered /readyz says 503, and the entry comes through the Service.
            httpGet: {path: {{ ternary "/livez" "/readyz" .Values.recovery.start }}, port: operations}
            periodSeconds: 5
            timeoutSeconds: 5
      volumes:
        - name: config
          configMap: {name: {{ include "bronzeward.name" . }}}
        - name: secrets
          secret: {secretName: {{ .Values.existingSecret | quote }}, defaultMode: 0440}
        {{- with .Values.authoritiesConfigMap }}
        - name: authorities
          configMap: {name: {{ quote . }}}
        {{- end }}
