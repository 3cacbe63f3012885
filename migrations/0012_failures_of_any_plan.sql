-- The failure of any plan holds back the rest of its release, whatever the plan's kind.

DROP INDEX operation_ended_badly;
CREATE INDEX operation_ended_badly ON operation (plan_id) WHERE state IN ('failed', 'rejected');
