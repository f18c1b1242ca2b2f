package io.quorate.common.metrics;

import java.util.Locale;

/// The limiters that block a thread. Each reports its [WaitTime] under its own label.
public enum Limiter {
    CPU_SLOTS,
    MAINTENANCE,
    MEMORY,
    BULK_WRITES,
    COMPACTION_BACKLOG,
    DISK_WRITES,
    SNAPSHOT_TRANSFERS,
    LARGE_REPLIES,
    BACKUP_READS,
    STAGE_TASKS,
    VECTOR_WRITES,
    LOGINS;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
