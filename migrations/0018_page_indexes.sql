-- A page of a list reads about as many rows as it shows. Each filter has an index in the order of
-- time. In the order of identifiers a rare value is found by that index too, and a common one by
-- the primary key.

DROP INDEX operation_machine, plan_machine, plan_release, release_cluster, act_at;

CREATE INDEX operation_machine ON operation (machine_id, created_at, id);
CREATE INDEX operation_state ON operation (state, created_at, id);
CREATE INDEX operation_kind ON operation (kind, created_at, id);
CREATE INDEX plan_machine ON plan (machine_id, created_at, id);
CREATE INDEX plan_release ON plan (release_id, created_at, id);
CREATE INDEX plan_state_state ON plan_state (state);
CREATE INDEX draft_created ON draft (created_at, id);
CREATE INDEX draft_cluster ON draft (cluster_id, created_at, id);
CREATE INDEX release_published ON release (published_at, id);
CREATE INDEX release_cluster ON release (cluster_id, published_at, id);
CREATE INDEX staging_claim_machine ON staging_claim (machine_id, created_at, id);
CREATE INDEX dependency_alert_dependency ON dependency_alert (dependency_id, seq);

CREATE INDEX act_principal_action ON act (principal_id, action, seq);
-- Finds the first block of numbers that has an act since some time, with one probe a block. An
-- index of times alone would do only for a clock that has never gone back.
CREATE INDEX act_block_at ON act ((seq / 4096), at);

-- A person who has done much, and an action that others have done often, may have no act together.
CREATE STATISTICS act_who_did_what (mcv) ON principal_id, action FROM act;
