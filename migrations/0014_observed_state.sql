-- Observed state: modules, inputs, collections, decisions and their runs.
--
-- Conventions, beside those of the first file
--   * Every write is made under the lock of the one row of `observed_state`. No foreign key leads to
--     a machine, whose lock comes before that one.
--   * Names from outside may be longer than an entry of an index, so rows are found by a digest.
--   * A document is JSON as text. `jsonb` has no room for a NUL, and spells numbers in its own way.

CREATE DOMAIN ocf_id AS text CHECK (VALUE ~ '^ocf_[a-z2-7]{25}[aeimquy4]$');
CREATE DOMAIN dcn_id AS text CHECK (VALUE ~ '^dcn_[a-z2-7]{25}[aeimquy4]$');
CREATE DOMAIN ver_id AS text CHECK (VALUE ~ '^ver_[a-z2-7]{25}[aeimquy4]$');
-- SHA-256 over names, each behind its length.
CREATE DOMAIN names_digest AS bytea CHECK (octet_length(VALUE) = 32);
CREATE DOMAIN json_text AS text;

-- 1. Modules ---------------------------------------------------------------------------

CREATE TABLE observed_modules (
    id           ocf_id PRIMARY KEY,
    evaluator    text NOT NULL,
    outline      json_text NOT NULL,
    definitions  json_text NOT NULL,
    principal_id idn_id NOT NULL REFERENCES principal (id),
    role         role_name NOT NULL,
    epoch        ep_id NOT NULL REFERENCES recovery_epoch (id),
    act_id       act_id NOT NULL REFERENCES act (id) DEFERRABLE INITIALLY DEFERRED,
    at           timestamptz NOT NULL
);
CREATE INDEX observed_modules_at ON observed_modules (at, id);
COMMENT ON TABLE observed_modules IS
    'A revision of all modules, with the stamp of the evaluator that checked it. Never changes.';

CREATE TABLE observed_file (
    sha256  text COLLATE "C" PRIMARY KEY,
    content bytea NOT NULL
);
COMMENT ON TABLE observed_file IS
    'A file of the modules, once for all revisions that have it. Never changes.';

CREATE TABLE observed_state (
    singleton            boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    modules_id           ocf_id REFERENCES observed_modules (id),
    observation_revision bigint NOT NULL DEFAULT 0,
    control_revision     bigint NOT NULL DEFAULT 0,
    paused               boolean NOT NULL DEFAULT false,
    paused_actions       text[] NOT NULL DEFAULT '{}',
    last_decision        bigint NOT NULL DEFAULT 0,
    decisions            bigint NOT NULL DEFAULT 0,
    latest_at            timestamptz
);
INSERT INTO observed_state DEFAULT VALUES;
COMMENT ON TABLE observed_state IS
    'Observed state in one row: the current modules, the pauses and the counters. Whoever writes any of observed state locks it.';

-- 2. Decisions and runs ----------------------------------------------------------------

CREATE TABLE observed_decision (
    id                    dcn_id PRIMARY KEY,
    number                bigint NOT NULL,
    state                 text NOT NULL CHECK (state IN ('awaiting_approval', 'approved', 'rejected',
                              'queued', 'possible', 'finalized', 'closed_and_rearmed')),
    revision              bigint NOT NULL,
    terms                 json_text NOT NULL,
    material              text NOT NULL,
    subject_digest        names_digest NOT NULL,
    action                text NOT NULL,
    producer              text NOT NULL,
    collection            text NOT NULL,
    key                   text NOT NULL,
    name                  text NOT NULL,
    approval_state        text NOT NULL,
    approved_by           idn_id REFERENCES principal (id),
    approved_at           timestamptz,
    approved_epoch        ep_id REFERENCES recovery_epoch (id),
    self_approval_reasons text[] NOT NULL,
    run_id                op_id,
    scope_closed_at       timestamptz,
    converged_read_at     bigint,
    opened_at             timestamptz NOT NULL,
    closed_at             timestamptz,
    archived              boolean NOT NULL,
    CONSTRAINT observed_decision_approval CHECK (CASE approval_state
        WHEN 'approved' THEN num_nulls(approved_by, approved_at, approved_epoch) = 0
        WHEN 'automatic' THEN approved_by IS NULL AND num_nulls(approved_at, approved_epoch) = 0
        ELSE approval_state IN ('none', 'invalidated')
             AND num_nonnulls(approved_by, approved_at, approved_epoch) = 0 END)
);
CREATE UNIQUE INDEX observed_decision_open ON observed_decision (subject_digest)
    WHERE closed_at IS NULL AND NOT archived;
CREATE UNIQUE INDEX observed_decision_number ON observed_decision (number) WHERE NOT archived;
CREATE INDEX observed_decision_unclosed ON observed_decision (number)
    WHERE closed_at IS NULL AND NOT archived;
COMMENT ON TABLE observed_decision IS
    'A decision about one difference. Changes until it has closed, and when it is archived.';
COMMENT ON COLUMN observed_decision.subject_digest IS
    'Of its action, and of the type and the identifier of its vertex.';
COMMENT ON COLUMN observed_decision.name IS
    'Of its vertex. Like action, producer, collection and key it repeats the terms for filters, with a NUL or a backslash escaped.';

CREATE TABLE observed_approval (
    decision_id           dcn_id NOT NULL REFERENCES observed_decision (id),
    revision              bigint NOT NULL,
    material              text NOT NULL,
    approved              boolean NOT NULL,
    self_approval_reasons text[] NOT NULL,
    principal_id          idn_id NOT NULL REFERENCES principal (id),
    role                  role_name NOT NULL CHECK (role = 'approver'),
    epoch                 ep_id NOT NULL REFERENCES recovery_epoch (id),
    act_id                act_id NOT NULL REFERENCES act (id) DEFERRABLE INITIALLY DEFERRED,
    at                    timestamptz NOT NULL,
    PRIMARY KEY (decision_id, revision)
);
COMMENT ON TABLE observed_approval IS
    'That a person approved or rejected a revision of a decision. Never changes.';

CREATE TABLE observed_run (
    id            op_id PRIMARY KEY,
    decision_id   dcn_id NOT NULL REFERENCES observed_decision (id),
    terms         json_text NOT NULL,
    origin        json_text NOT NULL,
    scope_digest  names_digest NOT NULL,
    automatic     boolean NOT NULL,
    runner_id     idn_id NOT NULL REFERENCES principal (id),
    epoch         ep_id NOT NULL REFERENCES recovery_epoch (id),
    taken_at      timestamptz NOT NULL,
    started_at    timestamptz,
    ended_at      timestamptz,
    exit_code     integer,
    overdue       boolean NOT NULL,
    missing       text[] NOT NULL,
    outcome       text CHECK (outcome IN ('converged', 'diverged')),
    proof_read_at bigint,
    proof         transit_ciphertext,
    closed_at     timestamptz
);
ALTER TABLE observed_run ALTER COLUMN proof SET STORAGE EXTERNAL;
CREATE UNIQUE INDEX observed_run_logical_scope ON observed_run (scope_digest)
    WHERE closed_at IS NULL;
CREATE INDEX observed_run_automatic ON observed_run (started_at) WHERE automatic;
COMMENT ON TABLE observed_run IS
    'A run of a decision. One on a machine or a cluster has an operation of the same identifier. Changes until its decision has closed.';
COMMENT ON COLUMN observed_run.scope_digest IS 'Of its logical scope: scope, collection and key.';

ALTER TABLE observed_decision ADD FOREIGN KEY (run_id) REFERENCES observed_run (id)
    DEFERRABLE INITIALLY DEFERRED;

CREATE TABLE observed_read (
    id           ver_id PRIMARY KEY,
    seq          bigint GENERATED ALWAYS AS IDENTITY,
    run_id       op_id NOT NULL REFERENCES observed_run (id),
    principal_id idn_id NOT NULL REFERENCES principal (id),
    epoch        ep_id NOT NULL REFERENCES recovery_epoch (id),
    act_id       act_id NOT NULL REFERENCES act (id) DEFERRABLE INITIALLY DEFERRED,
    at           timestamptz NOT NULL,
    until        timestamptz NOT NULL,
    used         boolean NOT NULL
);
CREATE INDEX observed_read_run ON observed_read (run_id, seq);
COMMENT ON TABLE observed_read IS
    'A verification read of a run. Changes once, when an input comes with it.';

CREATE TABLE observed_unconfirmed (
    subject_digest names_digest PRIMARY KEY,
    subject        json_text NOT NULL,
    material       text NOT NULL,
    read_at        bigint NOT NULL,
    sequence       bigint NOT NULL,
    reads          bigint NOT NULL
);
COMMENT ON TABLE observed_unconfirmed IS
    'How often a difference without a decision has been read. Changes with each read.';
COMMENT ON COLUMN observed_unconfirmed.subject IS
    'The action, and the type and the identifier of the vertex.';

-- 3. Inputs ----------------------------------------------------------------------------

CREATE TABLE observed_producer (
    producer_digest names_digest PRIMARY KEY,
    producer        text NOT NULL,
    last_sequence   bigint NOT NULL,
    retired_read_at bigint,
    recent          timestamptz[] NOT NULL
);
COMMENT ON TABLE observed_producer IS
    'What is counted of a producer''s inputs. Changes with each request for it.';

CREATE TABLE observed_input (
    producer_digest names_digest NOT NULL,
    slot            bigint NOT NULL,
    producer        text COLLATE "C" NOT NULL,
    sequence        bigint NOT NULL,
    submission      text COLLATE "C" NOT NULL,
    fingerprint     sha256_digest NOT NULL,
    fingerprint_key digest_key_ref,
    read_at         bigint NOT NULL,
    collections     json_text NOT NULL,
    modules_id      ocf_id NOT NULL REFERENCES observed_modules (id),
    normalization   text NOT NULL CHECK (normalization IN
                        ('pending', 'applied', 'partial', 'failed', 'late', 'superseded')),
    failures        json_text NOT NULL,
    body_bytes      bigint NOT NULL,
    read_id         ver_id REFERENCES observed_read (id),
    principal_id    idn_id NOT NULL REFERENCES principal (id),
    epoch           ep_id NOT NULL REFERENCES recovery_epoch (id),
    received_at     timestamptz NOT NULL,
    ended_at        timestamptz,
    body            transit_ciphertext,
    PRIMARY KEY (producer_digest, slot),
    CONSTRAINT observed_input_submission UNIQUE (producer_digest, submission),
    CONSTRAINT observed_input_sequence UNIQUE (producer_digest, sequence),
    CONSTRAINT observed_input_body CHECK (
        (body IS NULL) = (body_bytes = 0) AND (body IS NOT NULL OR normalization <> 'pending'))
);
-- A ciphertext does not compress.
ALTER TABLE observed_input ALTER COLUMN body SET STORAGE EXTERNAL;
CREATE INDEX observed_input_with_body ON observed_input (received_at) WHERE body IS NOT NULL;
COMMENT ON TABLE observed_input IS
    'The receipt of an input, and for a while its encrypted body. A later input of its producer takes its slot.';

-- 4. Collections -----------------------------------------------------------------------

CREATE TABLE observed_collection (
    collection_digest   names_digest PRIMARY KEY,
    producer            text COLLATE "C" NOT NULL,
    name                text COLLATE "C" NOT NULL,
    recipe              text,
    latest_read_at      bigint,
    latest_sequence     bigint,
    complete_read_at    bigint,
    complete_sequence   bigint,
    complete_submission text,
    complete_sender     idn_id,
    failure             text,
    floor_read_at       bigint,
    floor_sequence      bigint,
    row_count           bigint NOT NULL,
    authority_epoch     bigint NOT NULL,
    CONSTRAINT observed_collection_places CHECK (
        num_nonnulls(latest_read_at, latest_sequence) IN (0, 2)
        AND num_nonnulls(floor_read_at, floor_sequence) IN (0, 2)
        AND num_nonnulls(complete_read_at, complete_sequence, complete_submission,
                         complete_sender) IN (0, 4))
);
COMMENT ON TABLE observed_collection IS
    'A collection of a producer. Changes with each input that names it; its latest read never moves back.';

CREATE FUNCTION bw_collection_moves_on() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF OLD.latest_read_at IS NOT NULL AND (NEW.latest_read_at IS NULL
       OR (NEW.latest_read_at, NEW.latest_sequence) < (OLD.latest_read_at, OLD.latest_sequence)) THEN
        RAISE EXCEPTION 'the latest read of a collection moved back'
            USING ERRCODE = 'BW004', CONSTRAINT = TG_NAME;
    END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER observed_collection_moves_on BEFORE UPDATE ON observed_collection
    FOR EACH ROW EXECUTE FUNCTION bw_collection_moves_on();

-- The sender is that of an input, whose foreign key has held: a further one would be a further
-- query for each of ten thousand rows.
CREATE TABLE observed_row (
    collection_digest names_digest NOT NULL REFERENCES observed_collection (collection_digest),
    key_digest        names_digest NOT NULL,
    key               text NOT NULL,
    name              text,
    row_values        json_text NOT NULL,
    read_at           bigint NOT NULL,
    sequence          bigint NOT NULL,
    submission        text NOT NULL,
    sender            idn_id NOT NULL,
    gone_at           timestamptz,
    PRIMARY KEY (collection_digest, key_digest)
);
CREATE INDEX observed_row_there ON observed_row (collection_digest) WHERE gone_at IS NULL;
COMMENT ON TABLE observed_row IS
    'A row of a collection, with the read that wrote it. Changes when a read shows it otherwise or not at all.';

DO $$
DECLARE
    t text;
BEGIN
    FOREACH t IN ARRAY ARRAY['observed_modules', 'observed_file', 'observed_approval'] LOOP
        EXECUTE format('CREATE TRIGGER %I BEFORE UPDATE OR DELETE OR TRUNCATE ON %I
            FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change()', t || '_immutable', t);
    END LOOP;
    FOREACH t IN ARRAY ARRAY[
        'observed_state', 'observed_decision', 'observed_run', 'observed_read',
        'observed_unconfirmed', 'observed_producer', 'observed_input', 'observed_collection',
        'observed_row'
    ] LOOP
        EXECUTE format('CREATE TRIGGER %I BEFORE DELETE OR TRUNCATE ON %I
            FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change()', t || '_kept', t);
    END LOOP;
END $$;

-- 5. Operations, acts and timelines ----------------------------------------------------

-- The operation of a run holds its machine and its cluster's rollout as a plan's does. No server
-- carries it out, so it has no owner.
ALTER TABLE operation
    DROP CONSTRAINT operation_kind_check,
    ADD CONSTRAINT operation_kind_check
        CHECK (kind IN ('publish', 'ingest', 'apply-config', 'adopt', 'action')),
    DROP CONSTRAINT operation_state,
    ADD CONSTRAINT operation_state CHECK (CASE kind
        WHEN 'publish' THEN state IN ('queued', 'running', 'succeeded', 'failed')
        WHEN 'ingest'  THEN state IN ('running', 'succeeded', 'failed')
        WHEN 'adopt'   THEN state = 'completed'
        WHEN 'action'  THEN state IN ('committed', 'sending', 'verifying', 'unresolved',
                                      'completed', 'failed', 'cancelled')
        ELSE state IN ('committed', 'sending', 'verifying', 'staged', 'unresolved',
                       'completed', 'rejected', 'failed', 'cancelled') END),
    DROP CONSTRAINT operation_subject,
    ADD CONSTRAINT operation_subject CHECK (CASE kind
        WHEN 'publish' THEN num_nulls(draft_id, draft_revision, created_by, created_role) = 0
             AND num_nonnulls(machine_id, plan_id, claim_id) = 0
        WHEN 'ingest' THEN num_nulls(draft_id, draft_revision, machine_id, claim_id,
                                     created_by, created_role) = 0 AND plan_id IS NULL
        WHEN 'action' THEN num_nulls(created_by, created_role) = 0
             AND num_nonnulls(plan_id, draft_id, draft_revision, claim_id) = 0
        ELSE num_nulls(machine_id, plan_id) = 0
             AND num_nonnulls(draft_id, draft_revision, claim_id) = 0 END),
    DROP CONSTRAINT operation_owner,
    ADD CONSTRAINT operation_owner CHECK (CASE kind
        WHEN 'action' THEN num_nonnulls(owner, owner_epoch, lease_until) = 0
        ELSE num_nonnulls(owner, owner_epoch) IN (0, 2)
             AND (owner IS NULL OR owner_gen > 0)
             AND (state NOT IN ('running', 'committed', 'sending', 'verifying', 'unresolved')
                  OR (owner IS NOT NULL AND lease_until IS NOT NULL)) END);
COMMENT ON TABLE operation IS
    'An operation: a publication, an ingestion, a plan that is carried out, or a run on a machine or a cluster. Changes until it has ended.';

-- Commands on decisions carry a revision in place of an idempotency key.
ALTER TABLE act
    DROP CONSTRAINT act_request,
    ADD CONSTRAINT act_request CHECK (
        num_nonnulls(role, request_id) IN (0, 2)
        AND (idempotency_key IS NULL OR request_id IS NOT NULL));

ALTER TABLE timeline_event DROP CONSTRAINT timeline_event_kind;
ALTER TABLE timeline_event ADD CONSTRAINT timeline_event_kind CHECK (CASE
    WHEN machine_id IS NOT NULL THEN kind IN (
        'plan', 'approval', 'approval-revocation', 'identity-revocation', 'cancellation',
        'observation-started', 'observation', 'use-time-check', 'commitment', 'refusal',
        'attempt', 'response', 'ownership-transition', 'accounting', 'classification',
        'operation-state', 'applied-change', 'drift-opened', 'drift-extended',
        'drift-closed', 'freeze', 'unfreeze', 'adoption-record', 'endpoint-change', 'name-change',
        'recovery-entry', 'scope-state', 'scope-release', 'decommission', 'continuation',
        'decision')
    ELSE operation_id IS NOT NULL AND kind IN (
        'queued', 'claimed', 'started', 'talos-access', 'staged', 'taken-over',
        'resume-failed', 'paused', 'marked', 'mark-refused', 'continued',
        'succeeded', 'failed') END);
