\ir ../0.4.0/reads.sql
\connect modern
SELECT current_setting('server_version_num'), current_setting('hnsw.ef_search');
SELECT extname FROM pg_extension ORDER BY 1;
SELECT conrelid::regclass::text, conname, conislocal, obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE contype = 'n' AND conrelid >= 16384 ORDER BY 1, 2;
SELECT reloptions FROM pg_class WHERE relname = 'city';
SELECT * FROM city ORDER BY name;
SELECT name FROM city ORDER BY name COLLATE spanish;
SELECT people FROM city WHERE name = 'St. John''s';
SELECT indexdef FROM pg_indexes WHERE tablename IN ('passage', 'document') ORDER BY indexname;
SELECT * FROM passage WHERE half = '[123,9]';
SELECT set_config('enable_seqscan', 'off', false);
SELECT id FROM passage ORDER BY embedding <-> '[1.4,2.2,3.1]' LIMIT 3;
SELECT id FROM passage ORDER BY embedding <-> '[19,19,19]' LIMIT 1;
SELECT id FROM passage WHERE id < 20 ORDER BY half <=> '[1,1]' LIMIT 1;
SELECT id FROM passage WHERE id < 20 ORDER BY signs <~> B'0000000101' LIMIT 1;
SELECT id, lo_get(scan) FROM document WHERE tags @> ARRAY[repeat('long', 5000)];
SELECT id FROM document WHERE JSON_VALUE(body, '$.title') = 'Été';
SELECT * FROM page ORDER BY n;
SELECT xmin, * FROM tally ORDER BY id;
SELECT xmin, * FROM outbox;
\connect follower
SELECT subname, subenabled, subconninfo ~ 'keepalives_idle' FROM pg_subscription ORDER BY 1;
