-- Ten DDL statements for each of ten new tables.

-- setup
CREATE TABLE account (id bigint PRIMARY KEY, profile jsonb NOT NULL);

-- rows account 100
${row} ${json 200 400}

-- prepare
DROP SCHEMA IF EXISTS work_migration_new CASCADE;
CREATE SCHEMA work_migration_new;
SET search_path = work_migration_new, work_migration;

-- run 10 1
CREATE TABLE ${random | format t%d | as t | inline} (
  id bigserial PRIMARY KEY, account_id bigint NOT NULL, code varchar(40), title text, legacy text, created_at timestamptz NOT NULL);
CREATE INDEX ON ${t | inline} (account_id, created_at);
ALTER TABLE ${t | inline} ADD FOREIGN KEY (account_id) REFERENCES account;
ALTER TABLE ${t | inline} ADD COLUMN quantity integer NOT NULL DEFAULT 0;
ALTER TABLE ${t | inline} ADD CHECK (quantity >= 0);
ALTER TABLE ${t | inline} ALTER COLUMN code SET NOT NULL;
CREATE UNIQUE INDEX ON ${t | inline} (code);
ALTER TABLE ${t | inline} RENAME COLUMN title TO name;
ALTER TABLE ${t | inline} DROP COLUMN legacy;
COMMENT ON TABLE ${t | inline} IS ${text 20 80};

-- check
SELECT table_name::text, column_name::text, data_type::text, is_nullable::text, column_default::text
FROM information_schema.columns WHERE table_schema = 'work_migration_new';
SELECT indexdef FROM pg_indexes WHERE schemaname = 'work_migration_new';
SELECT conname, pg_get_constraintdef(oid), obj_description(conrelid, 'pg_class')
FROM pg_constraint WHERE connamespace = 'work_migration_new'::regnamespace;
