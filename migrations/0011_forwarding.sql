-- Machines can be called through their cluster's control planes. Those that are recorded already go
-- on being dialled directly.

ALTER TABLE cluster ADD COLUMN talos_endpoints text[] NOT NULL DEFAULT '{}';
COMMENT ON COLUMN cluster.talos_endpoints IS
    'Who forwards calls to its machines. Empty: the endpoints of its talosconfig.';
COMMENT ON TABLE cluster IS
    'A cluster. Its Talos endpoints may change, its contract may rise, and its Talos cluster id may change until a machine was imported.';

ALTER TABLE machine DROP CONSTRAINT machine_talos_endpoint_check;
ALTER TABLE machine ADD CONSTRAINT machine_talos_endpoint_check
    CHECK (talos_endpoint ~ '^([0-9.]+|\[[0-9a-f:.]+\]):[0-9]{1,5}( forwarded)?$');

-- The reading that proved a machine's Applied is found without going through all that came after.
CREATE INDEX timeline_event_applied ON timeline_event (machine_id, number)
    WHERE kind = 'applied-change';
