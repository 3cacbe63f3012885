-- A release takes over the artifacts of machines whose inputs have not changed.

ALTER TABLE release_machine ADD COLUMN inputs_digest sha256_digest;
COMMENT ON COLUMN release_machine.inputs_digest IS
    'Over all that the machine was compiled from, which holds no secret value. A row without one is never taken over.';

-- A ciphertext does not get smaller, and each try at that takes time.
ALTER TABLE release_machine ALTER COLUMN ciphertext SET STORAGE EXTERNAL;
