-- Runs after a restart. An incremental backup follows and the process is killed, so the data directory has these
-- changes only in the Raft log.
\ir ../0.4.0/logged.sql

\connect modern
UPDATE city SET people = 310 WHERE name = 'Newark';
UPDATE passage SET embedding = '[20,20,20]' WHERE id = 500;
DELETE FROM passage WHERE id = 322;

-- This transaction's id differs from its start.
BEGIN;
INSERT INTO outbox VALUES (1);
SELECT txid_current() > 0;
COMMIT;
