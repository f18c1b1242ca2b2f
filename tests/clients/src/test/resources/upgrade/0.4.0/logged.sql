-- Runs after a restart. An incremental backup follows and the process is killed, so the data directory has these
-- changes only in the Raft log.
\ir ../0.3.0/logged.sql

\connect sales
SELECT lo_put(7001, 2040, 'across two pages');

\connect english
UPDATE wide SET revision = 2, body = upper(body) WHERE id IN (10, 600, 4000, 20000);
DELETE FROM wide WHERE id = 30000;
INSERT INTO invoice VALUES (1, 2), (200, 2);
UPDATE reading SET level = -level WHERE id > 18;
INSERT INTO source VALUES (3);
SELECT FROM pg_logical_emit_message(true, 'outbox', 'stored');
CREATE SCHEMA lost;
CREATE TABLE lost.item AS SELECT 1 AS id;
DROP SCHEMA lost CASCADE;
