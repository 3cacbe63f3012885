-- Apps, their hosts and their moves.
--
-- Conventions, beside those of the first file
--   * Every write is made under one advisory lock. No foreign key leads to a machine, whose lock
--     comes before that one.
--   * Who may run an app is said by the control bucket. What is here of that is a copy, which a
--     restore sets back. A row that was then found there again has no author, and keeps its
--     name although another has taken it.

CREATE DOMAIN hst_id AS text CHECK (VALUE ~ '^hst_[a-z2-7]{25}[aeimquy4]$');
CREATE DOMAIN app_id AS text CHECK (VALUE ~ '^app_[a-z2-7]{25}[aeimquy4]$');
CREATE DOMAIN ast_id AS text CHECK (VALUE ~ '^ast_[a-z2-7]{25}[aeimquy4]$');
CREATE DOMAIN mov_id AS text CHECK (VALUE ~ '^mov_[a-z2-7]{25}[aeimquy4]$');
CREATE DOMAIN ins_id AS text CHECK (VALUE ~ '^ins_[a-z2-7]{25}[aeimquy4]$');

CREATE TABLE host (
    id           hst_id PRIMARY KEY,
    name         text NOT NULL,
    region       text NOT NULL,
    machine_id   mch_id,
    principal_id idn_id REFERENCES principal (id),
    role         role_name,
    at           timestamptz NOT NULL,
    card         json_text,
    lost_at      timestamptz,
    CONSTRAINT host_author CHECK (num_nulls(principal_id, role) IN (0, 2))
);
CREATE UNIQUE INDEX host_name ON host (name) WHERE lost_at IS NULL AND principal_id IS NOT NULL;
CREATE INDEX host_at ON host (at, id);
COMMENT ON TABLE host IS
    'A machine with an agent. Changes with its card, and when its machine is proved off.';

CREATE TABLE app (
    id           app_id PRIMARY KEY,
    name         text NOT NULL,
    kind         text NOT NULL,
    host_id      hst_id,
    host_since   timestamptz,
    settings_id  ast_id NOT NULL,
    found        boolean NOT NULL,
    principal_id idn_id REFERENCES principal (id),
    role         role_name,
    at           timestamptz NOT NULL,
    custody      json_text,
    revision     bigint NOT NULL CHECK (revision >= 0),
    losses       bigint NOT NULL,
    CONSTRAINT app_author CHECK (num_nulls(principal_id, role) IN (0, 2)),
    CONSTRAINT app_copy CHECK ((custody IS NULL) = (revision = 0))
);
CREATE UNIQUE INDEX app_name ON app (name) WHERE kind <> 'gone' AND NOT found;
CREATE INDEX app_at ON app (at, id);
COMMENT ON TABLE app IS
    'An app, with the highest revision of its custody that was read. Changes with each further one.';
COMMENT ON COLUMN app.host_id IS 'Its custodian; before it has a custody, the host that was asked for.';
COMMENT ON COLUMN app.losses IS 'How many its custody names.';

CREATE TABLE app_settings (
    id           ast_id PRIMARY KEY,
    app_id       app_id NOT NULL REFERENCES app (id),
    settings     json_text NOT NULL,
    principal_id idn_id REFERENCES principal (id),
    role         role_name,
    at           timestamptz NOT NULL,
    CONSTRAINT app_settings_author CHECK (num_nulls(principal_id, role) IN (0, 2))
);
COMMENT ON TABLE app_settings IS
    'How an app''s program is run. Its secrets are encrypted to a key that only agents have. Never changes.';

CREATE TABLE app_move (
    id            mov_id PRIMARY KEY,
    app_id        app_id NOT NULL REFERENCES app (id),
    from_host     hst_id NOT NULL,
    to_host       hst_id NOT NULL,
    cutover       text,
    window_s      bigint CHECK (window_s >= 0),
    principal_id  idn_id REFERENCES principal (id),
    role          role_name,
    at            timestamptz NOT NULL,
    state         text NOT NULL,
    record        json_text,
    self_approval boolean NOT NULL,
    ended_at      timestamptz,
    offline_ms    bigint,
    refusal       text,
    say           text,
    needs_s       bigint,
    CONSTRAINT app_move_author CHECK (num_nulls(principal_id, role) IN (0, 2)),
    CONSTRAINT app_move_end CHECK ((ended_at IS NOT NULL) = (state IN (
        'moved', 'returned', 'reopened', 'aborted', 'stranded', 'refused')))
);
CREATE UNIQUE INDEX app_move_open ON app_move (app_id) WHERE ended_at IS NULL;
CREATE INDEX app_move_at ON app_move (at, id);
CREATE INDEX app_move_app ON app_move (app_id, at);
COMMENT ON TABLE app_move IS 'A move of an app to another host. Changes until it has ended.';
COMMENT ON COLUMN app_move.record IS 'What the custody held of it when it was last read there.';

CREATE TABLE app_instruction (
    id           ins_id PRIMARY KEY,
    number       bigint GENERATED ALWAYS AS IDENTITY UNIQUE,
    app_id       app_id REFERENCES app (id),
    host_id      hst_id REFERENCES host (id),
    move_id      mov_id REFERENCES app_move (id),
    settings_id  ast_id REFERENCES app_settings (id),
    kind         text NOT NULL,
    words        text,
    stakes       text[] NOT NULL,
    principal_id idn_id NOT NULL REFERENCES principal (id),
    role         role_name NOT NULL,
    epoch        ep_id NOT NULL REFERENCES recovery_epoch (id),
    act_id       act_id NOT NULL REFERENCES act (id) DEFERRABLE INITIALLY DEFERRED,
    at           timestamptz NOT NULL,
    state        text NOT NULL CHECK (state IN ('open', 'done', 'refused')),
    refusal      text,
    say          text,
    CONSTRAINT app_instruction_subject CHECK ((app_id IS NULL) = (kind = 'lost')),
    CONSTRAINT app_instruction_end CHECK ((refusal IS NOT NULL) = (state = 'refused'))
);
CREATE INDEX app_instruction_open ON app_instruction (number) WHERE state = 'open';
CREATE INDEX app_instruction_app ON app_instruction (app_id, number);
CREATE INDEX app_instruction_host ON app_instruction (host_id, number) WHERE app_id IS NULL;
COMMENT ON TABLE app_instruction IS
    'What a person asked of an app or a host. Changes once, when the steward has carried it out or refused it.';
COMMENT ON COLUMN app_instruction.words IS 'The inputs of an approval, or the reason of an abort.';
COMMENT ON COLUMN app_instruction.stakes IS 'The apps with which a host was reported lost.';

CREATE TABLE app_entry (
    app_id    app_id NOT NULL REFERENCES app (id),
    revision  bigint NOT NULL CHECK (revision > 0),
    at        timestamptz NOT NULL,
    author    text NOT NULL,
    what      text NOT NULL,
    from_kind text NOT NULL,
    to_kind   text NOT NULL,
    move_id   mov_id,
    took_ms   bigint CHECK (took_ms >= 0),
    PRIMARY KEY (app_id, revision)
);
CREATE INDEX app_entry_move ON app_entry (move_id) WHERE move_id IS NOT NULL;
COMMENT ON TABLE app_entry IS 'One write of a custody, or all of a gap in what was read. Never changes.';
COMMENT ON COLUMN app_entry.took_ms IS 'Since the write before it, where that was read.';

CREATE TABLE app_alert (
    app_id app_id NOT NULL,
    alert  text NOT NULL,
    about  text NOT NULL,
    say    text NOT NULL,
    since  timestamptz NOT NULL,
    stands boolean NOT NULL,
    PRIMARY KEY (app_id, alert, about)
);
CREATE INDEX app_alert_stands ON app_alert (app_id) WHERE stands;
COMMENT ON TABLE app_alert IS
    'An alert that was told, also of an app whose custody was never readable. Changes when it ends or begins again.';

DO $$
DECLARE
    t text;
BEGIN
    FOREACH t IN ARRAY ARRAY['app_settings', 'app_entry'] LOOP
        EXECUTE format('CREATE TRIGGER %I BEFORE UPDATE OR DELETE OR TRUNCATE ON %I
            FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change()', t || '_immutable', t);
    END LOOP;
    FOREACH t IN ARRAY ARRAY['host', 'app', 'app_move', 'app_instruction', 'app_alert'] LOOP
        EXECUTE format('CREATE TRIGGER %I BEFORE DELETE OR TRUNCATE ON %I
            FOR EACH STATEMENT EXECUTE FUNCTION bw_refuse_change()', t || '_kept', t);
    END LOOP;
END $$;
