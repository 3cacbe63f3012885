-- Previews: what a draft would change on each machine, without a release.

CREATE DOMAIN pvw_id AS text CHECK (VALUE ~ '^pvw_[a-z2-7]{25}[aeimquy4]$');

CREATE TABLE preview (
    id             pvw_id PRIMARY KEY,
    draft_id       drf_id NOT NULL REFERENCES draft (id),
    draft_revision bigint NOT NULL,
    principal_id   idn_id NOT NULL REFERENCES principal (id),
    role           role_name NOT NULL,
    at             timestamptz NOT NULL,
    deadline       timestamptz NOT NULL
);
COMMENT ON TABLE preview IS 'The request to compile a revision of a draft. Immutable.';
CREATE TRIGGER preview_immutable
    BEFORE UPDATE OR DELETE OR TRUNCATE ON preview
    FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change();

CREATE TABLE preview_result (
    preview_id pvw_id PRIMARY KEY REFERENCES preview (id),
    succeeded  boolean NOT NULL,
    body       jsonb NOT NULL,
    at         timestamptz NOT NULL
);
COMMENT ON TABLE preview_result IS
    'The redacted changes of each machine, or the problem of a preview that failed. Immutable.';
CREATE TRIGGER preview_result_immutable
    BEFORE UPDATE OR DELETE OR TRUNCATE ON preview_result
    FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change();
