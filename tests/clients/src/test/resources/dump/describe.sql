-- What must be equal before and after a dump: psql's descriptions, all rows, and the sequences.
\d+ public.*
\d+ sales.*
\d+ "Odd Name".*
\dt public.*
\dt sales.*
\dv public.*
\dD+ public.*
\dD+ sales.*
\dp public.*
\dp sales.*
\dd sales.*
\dd public.*
\dO+ sales.*
\dn+ sales
\dx
\df public.(feeling_like|tickets|rename_customer|longer)
\da public.*
\sf sales.taxed
\sf feeling_like
SELECT oid::regprocedure::text, proowner::regrole, proacl, obj_description(oid, 'pg_proc') FROM pg_proc
WHERE oid >= 16384 AND prolang <> 13 ORDER BY 1;
SELECT oid::regtype::text, typowner::regrole, typacl, obj_description(oid, 'pg_type') FROM pg_type
WHERE typtype IN ('e', 'd') AND oid >= 16384 ORDER BY 1;
SELECT enumlabel FROM pg_enum ORDER BY enumtypid::regtype::text COLLATE "C", enumsortorder;
SELECT oid::regclass::text, obj_description(oid, 'pg_class'), relispopulated FROM pg_class
WHERE oid >= 16384 AND relnamespace <> 'pg_toast'::regnamespace ORDER BY 1;
SELECT format('SELECT t::text FROM %s t ORDER BY 1', oid::regclass) FROM pg_class
WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm') AND relispopulated ORDER BY 1 \gexec
SELECT format('SELECT last_value, is_called FROM %s', oid::regclass) FROM pg_class
WHERE relkind = 'S' ORDER BY 1 \gexec
\sf sales.log
SELECT tgrelid::regclass::text, tgname, tgenabled, tgparentid <> 0, obj_description(oid, 'pg_trigger') FROM pg_trigger
WHERE NOT tgisinternal ORDER BY 1, 2;
SELECT polname, obj_description(oid, 'pg_policy') FROM pg_policy ORDER BY 1;
SELECT rolname FROM pg_roles WHERE rolbypassrls AND rolname LIKE 'dump%';

\do+ public.* integer text
\dC+ shade
\dT floatrange|letter*
SELECT oid::regoperator::text, oprcom::regoper, oprnegate::regoper, oprrest, oprjoin, oprcanhash FROM pg_operator WHERE oprname IN ('===', '!==') OR oprcode::text LIKE '%digits' ORDER BY oprname;
SELECT *, 'dark'::varchar::shade::int FROM swatches WHERE code NOT LIKE '5%';

-- Triggers, policies and constraints also act alike. Nothing of this is kept.
BEGIN;
UPDATE note SET pages = pages + 2;
INSERT INTO short_note VALUES (3, 'new');
UPDATE shard SET name = name || '!' WHERE id < 5;
INSERT INTO note (id, body, tag) VALUES (4, 'no tag', NULL), (5, NULL, 5), (6, NULL, 6) ON CONFLICT DO NOTHING RETURNING id, pages;
SET CONSTRAINTS ALL IMMEDIATE;
SET LOCAL session_replication_role = replica;
UPDATE note SET pages = 8 WHERE id = 1;
DO $$ BEGIN PERFORM 1001::int::even; EXCEPTION WHEN check_violation THEN INSERT INTO fired VALUES (SQLERRM); END $$;
SELECT what, count(*) FROM fired GROUP BY 1 ORDER BY what COLLATE "C";
SET LOCAL ROLE dump_reader;
SELECT (SELECT array_agg(id ORDER BY id) FROM note), count(*) FROM shard;
SET LOCAL ROLE dump_owner;
SELECT (SELECT array_agg(id ORDER BY id) FROM note), count(*) FROM shard;
SET LOCAL ROLE dump_auditor;
SELECT (SELECT array_agg(id ORDER BY id) FROM note), count(*) FROM shard;
ROLLBACK;
\dl+
SELECT oid, md5(lo_get(oid)) FROM pg_largeobject_metadata ORDER BY 1;
