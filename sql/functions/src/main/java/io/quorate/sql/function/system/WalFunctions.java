package io.quorate.sql.function.system;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Registry;
import java.util.Collections;
import java.util.List;

/// The functions on PostgreSQL's write-ahead log and logical replication. No node is a standby or has WAL files.
final class WalFunctions {
    private static final List<String> ANSWERED_BY_SESSION =
            List.of(
                    "pg_create_logical_replication_slot",
                    "pg_current_wal_lsn",
                    "pg_drop_replication_slot",
                    "pg_get_publication_tables",
                    "pg_get_replica_identity_index",
                    "pg_logical_emit_message",
                    "pg_logical_slot_get_binary_changes",
                    "pg_logical_slot_get_changes",
                    "pg_logical_slot_peek_binary_changes",
                    "pg_logical_slot_peek_changes",
                    "pg_replication_slot_advance");

    private WalFunctions() {}

    static void register(Registry registry) {
        registry.function(
                "pg_is_wal_replay_paused",
                (c, a) -> {
                    throw new QuorateException(
                                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                    "recovery is not in progress")
                            .withHint(
                                    "Recovery control functions can only be executed during recovery.");
                });
        registry.function("pg_is_in_recovery", (c, a) -> false);
        registry.function("last_replayed", (c, a) -> null);
        registry.function("pg_ls_waldir", (c, a) -> Collections.emptyIterator());
        for (String name : ANSWERED_BY_SESSION) {
            registry.function(name, (c, a) -> c.catalog().describe(name, a));
        }
    }
}
