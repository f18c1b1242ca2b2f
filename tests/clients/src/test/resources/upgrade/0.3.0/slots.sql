\connect routines
SELECT slot_name, wal_status, confirmed_flush_lsn FROM pg_replication_slots;
SELECT lsn, encode(CASE get_byte(data, 0) WHEN ascii('B') THEN substr(data, 1, 17) ELSE data END, 'hex') FROM pg_logical_slot_peek_binary_changes('warehouse', NULL, NULL, 'proto_version', '1', 'publication_names', 'stocks,some_parts');
