\ir ../0.5.0/reads.sql
\connect latest
SELECT current_setting('server_version_num'), current_setting('postgres_values'), 'é' ~ '\w';
SELECT extname FROM pg_extension ORDER BY 1;
SELECT provolatile, has_function_privilege('auditor', oid, 'EXECUTE') FROM pg_proc WHERE oid = 'unaccent(text)'::regprocedure;
SELECT conrelid::regclass::text, conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid IN ('seat'::regclass, 'plant'::regclass) ORDER BY 1, 2;
SELECT * FROM seat ORDER BY no;
SELECT reloptions FROM pg_class WHERE relname = 'parcel_near';
SELECT tableoid::regclass, * FROM parcel ORDER BY id;
SELECT jobname, schedule, active FROM cron.job;
SELECT jobid, status FROM cron.job_run_details ORDER BY runid LIMIT 1;
SELECT set_config('enable_seqscan', 'off', false);
SELECT id FROM term WHERE plain(word) = 'the';
SELECT word FROM echo WHERE array_fill(repeat(word, 1000), ARRAY[17000]) @> ARRAY[repeat('a', 1000)];
SELECT has_table_privilege('auditor', 'pg_authid', 'SELECT'), rolconfig FROM pg_roles WHERE rolname = 'auditor';
SELECT current_setting('lock_timeout'), current_setting('statement_timeout');
