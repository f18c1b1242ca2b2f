-- Runs after a restart. An incremental backup follows and the process is killed, so the data directory has these
-- changes only in the Raft log.
\ir ../0.5.0/logged.sql

\connect latest
UPDATE term SET word = 'Thé' WHERE id = 2;
UPDATE seat SET no = 3 - no WHERE no < 3;
UPDATE parcel SET id = 200, state = 'moved' WHERE id = 2;
INSERT INTO parcel VALUES (3, 'new');
