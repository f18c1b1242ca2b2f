\ir ../0.3.0/reads.sql
\connect sales
SELECT oid, lomowner::regrole, lomacl, md5(lo_get(oid)), obj_description(oid, 'pg_largeobject') FROM pg_largeobject_metadata ORDER BY 1;
SELECT * FROM kept_pair;
SELECT * FROM venue WHERE path OPERATOR(sales.<@) 'eu';
SELECT *, shade::int, code !~~ '5%' FROM swatches WHERE span @> 1.75::float8;
SELECT oprname, oprcode, oprcanhash FROM pg_operator WHERE oid >= 16384 ORDER BY 1;
SELECT castsource::regtype, casttarget::regtype, castcontext, castmethod FROM pg_cast WHERE 'shade'::regtype IN (castsource, casttarget) ORDER BY 3;
SELECT largest(code) FROM swatches;
\connect english
SELECT datcollate, datctype, current_setting('leader_zone') FROM pg_database WHERE datname = 'english';
SELECT shobj_description('keeper'::regrole, 'pg_authid'), pg_has_role('deputy', 'keeper', 'USAGE'), pg_has_role('deputy', 'keeper', 'SET'), pg_has_role('consumer', 'pg_maintain', 'USAGE');
SELECT has_table_privilege('keeper', 'word', 'MAINTAIN WITH GRANT OPTION');
SELECT extowner::regrole FROM pg_extension WHERE extname = 'hstore';
SELECT * FROM word ORDER BY 1;
SELECT * FROM word WHERE spelling LIKE 'ap%';
SELECT * FROM word WHERE length(spelling) = 6 AND spelling ~ '^\w+$';
SELECT * FROM login WHERE name = 'ADA';
SELECT (ROW('ä')::swedish).name > 'z';
SELECT id, xmin, revision, md5(body) FROM wide ORDER BY id;
SELECT relname, reloptions FROM pg_class WHERE relname IN ('tenant', 'visit') ORDER BY 1;
SELECT colocation_group, table_name, index_name FROM quorate_internal.colocation_groups WHERE colocation_group = 'shop' ORDER BY 2, 3;
SELECT * FROM invoice ORDER BY 1, 2;
SELECT * FROM reading WHERE id = 7;
SELECT * FROM reading WHERE level < 30 ORDER BY level;
SELECT indexdef FROM pg_indexes WHERE tablename IN ('word', 'reading') ORDER BY indexname;
SELECT * FROM walk;
\connect standby
SELECT subname, subenabled, subdisableonerr, subpublications FROM pg_subscription;
SELECT * FROM source ORDER BY id;
