-- What must be equal after a dump between major versions, whose descriptions differ in their wording.
SELECT format('SELECT t::text FROM %s t ORDER BY 1', oid::regclass) FROM pg_class
WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm') AND relispopulated ORDER BY 1 \gexec
SELECT format('SELECT last_value, is_called FROM %s', oid::regclass) FROM pg_class WHERE relkind = 'S' ORDER BY 1 \gexec
SELECT oid::regclass::text, relkind, relowner::regrole, obj_description(oid, 'pg_class') FROM pg_class
WHERE oid >= 16384 AND relnamespace <> 'pg_toast'::regnamespace ORDER BY 1;
SELECT oid::regclass::text, item::text FROM pg_class, unnest(relacl) item WHERE oid >= 16384 AND item::text ~ '^dump_(made|reader)' ORDER BY 1, 2;
SELECT attrelid::regclass::text, attname FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
WHERE attrelid >= 16384 AND attnum > 0 AND attnotnull AND relname <> 'recent' AND attgenerated = '' ORDER BY 1, 2;
SELECT oid::regprocedure::text FROM pg_proc WHERE oid >= 16384 AND prolang <> 13 ORDER BY 1;
SELECT pg_get_indexdef('newer.item_like'::regclass);
