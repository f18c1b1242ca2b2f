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
SELECT enumlabel FROM pg_enum ORDER BY enumsortorder;
SELECT oid::regclass::text, obj_description(oid, 'pg_class'), relispopulated FROM pg_class
WHERE oid >= 16384 AND relnamespace <> 'pg_toast'::regnamespace ORDER BY 1;
SELECT format('SELECT t::text FROM %s t ORDER BY 1', oid::regclass) FROM pg_class
WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm') AND relispopulated ORDER BY 1 \gexec
SELECT format('SELECT last_value, is_called FROM %s', oid::regclass) FROM pg_class
WHERE relkind = 'S' ORDER BY 1 \gexec
