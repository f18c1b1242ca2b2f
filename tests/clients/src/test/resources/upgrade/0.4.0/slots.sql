\ir ../0.3.0/slots.sql
\connect english
SELECT lsn, encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('mirror', NULL, NULL, 'proto_version', '1', 'publication_names', 'sources', 'messages', 'true') WHERE get_byte(data, 0) <> ascii('B');
SELECT n_tup_ins, n_tup_upd, n_tup_del FROM pg_stat_user_tables WHERE relname = 'wide';
\connect standby
SELECT subslotname, srrelid::regclass, srsubstate, srsublsn FROM pg_subscription, pg_subscription_rel;
SELECT state, tables_ready, error_message FROM quorate_internal.subscriptions;
