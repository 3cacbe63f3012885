-- What is desired of a machine, in a form that observed state can compare.

ALTER TABLE release_machine ADD COLUMN desired text;
COMMENT ON COLUMN release_machine.desired IS
    'The review as JSON, with a gap for all that redaction touched. Earlier releases have none.';
