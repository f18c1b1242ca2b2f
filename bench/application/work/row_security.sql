-- Requests of 100 tenants, which a policy keeps apart. Loading creates the role work_tenant.

-- setup
DO $$ BEGIN IF to_regrole('work_tenant') IS NULL THEN CREATE ROLE work_tenant; END IF; END $$;
CREATE TABLE note (id bigint PRIMARY KEY, tenant_id integer NOT NULL, title text NOT NULL, body text NOT NULL, views integer NOT NULL);
CREATE INDEX ON note (tenant_id, id);
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON note USING (tenant_id = current_setting('app.tenant')::integer);
GRANT USAGE ON SCHEMA work_row_security TO work_tenant;
GRANT SELECT, UPDATE ON note TO work_tenant;

-- rows note 5000
${row} ${row | plus 49 | div 50} ${text 20 60} ${text 250 800} ${int 0 0}

-- run 300 6
BEGIN;
SET LOCAL ROLE work_tenant;
SELECT set_config('app.tenant', ${any note | as note | plus 49 | div 50 | format %d}, true);
SELECT id, title FROM note ORDER BY id DESC LIMIT 20;
UPDATE note SET views = views + 1 WHERE id = ${note} RETURNING id, body, views;
COMMIT;

-- check
SELECT * FROM note;
