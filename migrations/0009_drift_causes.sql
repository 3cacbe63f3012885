-- A reading says how its text differs from Applied, and a drift record how long it has stood.
-- Work on a cluster can be announced.

ALTER TABLE observation
    ADD COLUMN differs_from    sha256_digest,
    ADD COLUMN drift_cause     text CHECK (drift_cause IN ('kubernetes-upgrade', 'ca-rotation', 'other')),
    ADD COLUMN kubernetes_from text,
    ADD COLUMN kubernetes_to   text,
    ADD CONSTRAINT observation_difference CHECK (
        (differs_from IS NULL OR configuration_digest IS NOT NULL)
        AND (drift_cause IS NULL OR differs_from IS NOT NULL)
        AND (drift_cause IS NOT DISTINCT FROM 'kubernetes-upgrade') = (kubernetes_to IS NOT NULL));
COMMENT ON COLUMN observation.differs_from IS
    'The digest of the Applied that another text was compared with. Without a drift_cause both mean the same.';

ALTER TABLE drift_record ADD COLUMN shown_since timestamptz NOT NULL DEFAULT now();
COMMENT ON COLUMN drift_record.shown_since IS 'Since when every reading has shown observed_digest.';

CREATE TABLE work_announcement (
    act_id         act_id PRIMARY KEY REFERENCES act (id) DEFERRABLE INITIALLY DEFERRED,
    cluster_id     cl_id NOT NULL REFERENCES cluster (id),
    expected_until timestamptz NOT NULL,
    reason         reason_text NOT NULL,
    principal_id   idn_id NOT NULL REFERENCES principal (id),
    role           role_name NOT NULL,
    at             timestamptz NOT NULL
);
CREATE INDEX work_announcement_last ON work_announcement (cluster_id, at);
COMMENT ON TABLE work_announcement IS
    'Until when other tools are expected to change a cluster. The last one counts. Immutable.';
CREATE TRIGGER work_announcement_immutable
    BEFORE UPDATE OR DELETE OR TRUNCATE ON work_announcement
    FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change();
