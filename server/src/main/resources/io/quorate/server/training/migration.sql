-- The statements of a migration. It refers to the tables of load-tables.sql, and can be repeated.
DROP TABLE IF EXISTS invoice;
CREATE TABLE invoice (
    id bigserial PRIMARY KEY, branch int NOT NULL, code varchar(40), title text, legacy text, at timestamptz NOT NULL);
CREATE INDEX ON invoice (branch, at);
ALTER TABLE invoice ADD FOREIGN KEY (branch) REFERENCES branch;
ALTER TABLE invoice ADD COLUMN quantity integer NOT NULL DEFAULT 0;
ALTER TABLE invoice ADD CHECK (quantity >= 0);
BEGIN;
ALTER TABLE invoice ALTER COLUMN code SET NOT NULL;
CREATE UNIQUE INDEX ON invoice (code);
ALTER TABLE invoice RENAME COLUMN title TO name;
ALTER TABLE invoice DROP COLUMN legacy;
COMMENT ON TABLE invoice IS 'Sent to customers';
COMMIT;
TRUNCATE invoice;
