\ir ../0.4.0/slots.sql
\connect follower
SELECT state, unfollowed FROM quorate_internal.subscriptions ORDER BY 2;
\connect modern
SELECT lsn, xid, encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('partial', NULL, NULL, 'proto_version', '1', 'publication_names', 'outgoing');
SELECT sum(lock_waits) > 0 FROM quorate_metric_history(now() - interval '1 hour', now());
SELECT query, calls, rows FROM quorate_statement_history(now() - interval '1 hour', now()) WHERE query ILIKE 'select pg_sleep%' AND database = 'modern';
SELECT query, runs FROM quorate_slow_statement_history(now() - interval '1 hour', now()) WHERE query ILIKE 'delete from tally%';
SELECT inserts FROM quorate_table_history(now() - interval '1 hour', now()) WHERE table_name = 'passage' AND index_name IS NULL;
SELECT key, waits FROM quorate_contention_history(now() - interval '1 hour', now()) WHERE table_name = 'tally';
SELECT count(*) > 0 FROM quorate_key_range_history(now() - interval '1 hour', now() - interval '15 seconds');
