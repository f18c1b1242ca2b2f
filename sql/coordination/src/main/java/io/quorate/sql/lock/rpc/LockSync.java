package io.quorate.sql.lock.rpc;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node's report to the host, which also renews its lease. A node has one in flight at most for each space.
///
/// @param lease [#NO_LEASE] asks for one
/// @param term of the host that the report is meant for; the first one for a term lists all claims
/// @param sequence rises with each report, so that a delayed one is ignored
/// @param marksSeen the version of the marks whose holders this report and the earlier ones include
/// @param claims for each tag that changed, all claims that the host has to know
/// @param schema what the node knows of schema versions; null before cluster version 6
public record LockSync(
        LockSpace space,
        @Fixed long lease,
        long term,
        long sequence,
        long marksSeen,
        Intent intent,
        Map<LockTag, List<Claim>> claims,
        @Added(1) @Nullable SchemaHint schema) {
    public static final long NO_LEASE = 0;

    /// The ordinals are sent between nodes.
    public enum Intent {
        RENEW,
        /// A session of the node is waiting, so expired leases should be revoked.
        PROCEED,
        /// The node holds nothing and gives its lease up.
        LEAVE
    }

    public sealed interface Reply {
        /// @param now the oracle's time of the renewal
        /// @param marks null if the node has seen this version
        /// @param wantsReport whether a request waits for the node's next report
        /// @param schema null if the report had none
        /// @param recalled the node's reservations for which a request waits; null if there is none
        @Tag(1)
        record Renewed(
                @Fixed long lease,
                long term,
                Timestamp now,
                Timestamp until,
                @Nullable Marks marks,
                boolean wantsReport,
                List<Decision> decisions,
                @Added(1) @Nullable SchemaHint schema,
                @Added(2) @Nullable List<LockTag> recalled)
                implements Reply {}

        /// The host is new and needs all claims.
        @Tag(2)
        record NewTerm(long term) implements Reply {}

        /// The lease is over, and its locks may have been granted to others.
        @Tag(3)
        record Revoked() implements Reply {}

        @Tag(4)
        record NotHost() implements Reply {}
    }

    /// For each marked table, the weak modes that only the host may grant.
    ///
    /// @param isComplete false while a new host has not heard from all nodes: older marks stay in force
    public record Marks(long version, boolean isComplete, Map<LockTag, Integer> modes) {}

    /// Repeated until the node reports the claim as held or no longer reports it.
    ///
    /// @param blockers always empty from this host. An older host lists sessions, which no node uses
    ///     unless it has asked for [Claim.State#DEFERRING]
    public record Decision(
            LockTag tag, long claim, boolean isGranted, List<@Fixed Integer> blockers) {}
}
