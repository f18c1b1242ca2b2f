\ir ../0.5.0/slots.sql
\connect latest
SELECT analyze_count FROM pg_stat_user_tables WHERE relname = 'term';
