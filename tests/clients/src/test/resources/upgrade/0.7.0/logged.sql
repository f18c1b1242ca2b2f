-- Runs after a restart. An incremental backup follows and the process is killed, so the data directory has these
-- changes only in the Raft log.
\ir ../0.6.0/logged.sql

\connect library
UPDATE article SET views = views + 1 WHERE id < 4;
UPDATE article SET body = body || '!' WHERE id = 1;
DELETE FROM article WHERE id = 5;

-- Two rows leave the key 2.
BEGIN;
UPDATE article SET id = 20 WHERE id = 2;
UPDATE article SET id = 2 WHERE id = 3;
UPDATE article SET id = 30 WHERE id = 2;
COMMIT;
