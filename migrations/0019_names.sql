-- A table and a column get the words that code and documents have for them.

ALTER TABLE staging_claim RENAME TO ingestion;
ALTER TRIGGER staging_claim_kept ON ingestion RENAME TO ingestion_kept;

-- Constraints first: one that has an index takes it along.
DO $$
DECLARE
    was text;
BEGIN
    FOR was IN SELECT conname FROM pg_constraint
        WHERE conrelid = 'ingestion'::regclass AND starts_with(conname, 'staging_claim_')
    LOOP
        EXECUTE format('ALTER TABLE ingestion RENAME CONSTRAINT %I TO %I',
            was, replace(was, 'staging_claim', 'ingestion'));
    END LOOP;
    FOR was IN SELECT relname FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid
        WHERE indrelid = 'ingestion'::regclass AND starts_with(relname, 'staging_claim_')
    LOOP
        EXECUTE format('ALTER INDEX %I RENAME TO %I',
            was, replace(was, 'staging_claim', 'ingestion'));
    END LOOP;
END $$;

ALTER TABLE plan RENAME COLUMN operation TO kind;
ALTER TABLE plan RENAME CONSTRAINT plan_operation_check TO plan_kind_check;
ALTER TABLE plan RENAME CONSTRAINT plan_operation TO plan_terms;

-- Only PostgreSQL 18 and later give NOT NULL a name.
DO $$
BEGIN
    IF EXISTS (SELECT FROM pg_constraint
        WHERE conrelid = 'plan'::regclass AND conname = 'plan_operation_not_null')
    THEN
        ALTER TABLE plan RENAME CONSTRAINT plan_operation_not_null TO plan_kind_not_null;
    END IF;
END $$;
