package io.quorate.sql.internal.job;

import java.util.Locale;

/// What a job does, and for whom.
///
/// @param description names the objects; holds no secret
/// @param database its oid; 0 for a job of the whole cluster
/// @param role the oid of the role that started the job; 0 if the cluster did
public record JobSpec(Kind kind, String description, long database, long role) {
    public enum Kind {
        INDEX_BUILD,
        TABLE_REWRITE,
        LOAD,
        ANALYZE,
        BACKUP,
        RESTORE,
        CONVERSION,
        SUBSCRIPTION,
        /// Sent from cluster version 6 on, before which `pg_cron` cannot be installed.
        CRON,
        /// Sent from cluster version 8 on.
        INDEX_DROP;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }
}
