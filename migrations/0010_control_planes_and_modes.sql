-- Plans for control planes, and plans that stage or try their configuration.

ALTER TABLE plan
    DROP CONSTRAINT plan_mode_check,
    ADD CONSTRAINT plan_mode_check CHECK (mode IN ('no-reboot', 'staged', 'try')),
    ADD COLUMN try_timeout_s          integer,
    ADD COLUMN control_plane          boolean NOT NULL DEFAULT false,
    ADD COLUMN allow_two_etcd_members boolean NOT NULL DEFAULT false,
    ADD CONSTRAINT plan_try_timeout CHECK (
        (mode IS NOT DISTINCT FROM 'try') = (try_timeout_s IS NOT NULL)
        AND try_timeout_s BETWEEN 1 AND verification_deadline_s);
COMMENT ON COLUMN plan.control_plane IS
    'The plan sends a configuration to a control plane: it waits for etcd, and workers wait for it.';
CREATE INDEX plan_of_control_plane ON plan (expires_at) WHERE control_plane;

ALTER TABLE observation
    ADD COLUMN saved_digest sha256_digest,
    ADD COLUMN etcd_members text CHECK (etcd_members ~ '^[0-9a-f]+( [0-9a-f]+)*$'),
    ADD COLUMN etcd_learner boolean,
    ADD COLUMN etcd_alarm   boolean,
    ADD CONSTRAINT observation_etcd CHECK (
        num_nonnulls(etcd_members, etcd_learner, etcd_alarm) IN (0, 3));
COMMENT ON COLUMN observation.saved_digest IS 'Of the configuration that the node will boot with.';
COMMENT ON COLUMN observation.etcd_members IS 'Their identifiers as talosctl prints them, with blanks between.';
CREATE INDEX observation_of_etcd ON observation (id)
    WHERE etcd_members IS NOT NULL OR unread ? 'etcd';

-- A staged operation holds its machine and its cluster's slot until the machine was rebooted.
ALTER TABLE operation
    DROP CONSTRAINT operation_state,
    ADD CONSTRAINT operation_state CHECK (CASE kind
        WHEN 'publish' THEN state IN ('queued', 'running', 'succeeded', 'failed')
        WHEN 'ingest'  THEN state IN ('running', 'succeeded', 'failed')
        WHEN 'adopt'   THEN state = 'completed'
        ELSE state IN ('committed', 'sending', 'verifying', 'staged', 'unresolved',
                       'completed', 'rejected', 'failed', 'cancelled') END),
    ADD CONSTRAINT operation_staged_owner CHECK (
        state <> 'staged' OR num_nulls(owner, lease_until) = 0);
DROP INDEX operation_scope_holder, operation_rollout_holder;
CREATE UNIQUE INDEX operation_scope_holder ON operation (machine_id)
    WHERE state IN ('committed', 'sending', 'verifying', 'staged', 'unresolved') AND NOT retired;
CREATE UNIQUE INDEX operation_rollout_holder ON operation (cluster_id)
    WHERE state IN ('committed', 'sending', 'verifying', 'staged', 'unresolved') AND NOT retired;
