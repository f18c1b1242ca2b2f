-- Runs after a restart. An incremental backup follows and the process is killed, so the data directory has these
-- changes only in the Raft log.
\ir ../f66b74d9/logged.sql

\connect routines
CREATE FUNCTION total_stock() RETURNS bigint BEGIN ATOMIC SELECT sum(amount) FROM stock; END;
CALL lib.put_part(4, 'Axle');
UPDATE stock SET amount = 11, remark = 'logged' WHERE id = 1;
DELETE FROM stock WHERE id = 2;
