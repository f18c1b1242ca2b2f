package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to a region with its options. Routers, the network and stores pass this type. A new
/// option is an `@Added` component.
///
/// @param readsNewest a [RegionRequest.Get] returns the newest versions, whatever their timestamps. As after an ordinary
///     read, no commit appears later at or below its `read`. Leases rely on this: their holder may commit only up to a
///     timestamp, and its request may still be on the wire when the lease passes on
/// @param drawsTimestamp the leader draws a fresh timestamp for a [Prewrite], and the commit lies after it
/// @param readsReceipt a [RegionRequest.Get] returns the values of the LOCK mutations of the transaction that started at its
///     `read`. No other read sees them
/// @param skipsLocked the sender of a [RegionRequest.PessimisticLock] skips locked rows. It is refused at once, even if the
///     holder's commit is already on its way through the log
/// @param renewsWait the wait of a [RegionRequest.PessimisticLock] begins again if the row has passed to another waiter
///     meanwhile, up to [#RENEWED_WAIT_MILLIS_MAX] in all
/// @param newKeys the new keys of a [Prewrite]; null if it has none
/// @param declinesLargeReply a read has no permit for a large reply
/// @param acceptsPending a [RegionRequest.PessimisticLock] may be granted on pending versions,
///     which its reply then names
/// @param dependencies those of a [Prewrite] on its own keys; null if it has none. If one is lost,
///     the answer is [KeyError.PessimisticLockNotFound]
/// @param leaderDecides a store that gets all prewrites of this async commit in one call may decide
///     it. The sender then rolls back only if a key is missing
/// @param allowsFollower a replica that does not lead may answer this read, once it has all that the
///     leader would read
public record RegionCall(
        RegionRequest request,
        boolean readsNewest,
        boolean drawsTimestamp,
        @Added(1) boolean readsReceipt,
        @Added(2) boolean skipsLocked,
        @Added(3) boolean renewsWait,
        @Added(4) @Nullable ByteSlice newKeys,
        @Added(5) boolean declinesLargeReply,
        @Added(6) boolean acceptsPending,
        @Added(7) @Nullable List<Dependency> dependencies,
        @Added(8) boolean leaderDecides,
        @Added(9) boolean allowsFollower) {
    /// Within the timeout of any call and a lock's time to live, so neither has to allow for it.
    public static final long RENEWED_WAIT_MILLIS_MAX = 200;

    public RegionCall(RegionRequest request, boolean readsNewest, boolean drawsTimestamp) {
        this(
                request,
                readsNewest,
                drawsTimestamp,
                false,
                false,
                false,
                null,
                false,
                false,
                null,
                false,
                false);
    }

    public static RegionCall receipt(RegionRequest.Get get) {
        return new RegionCall(
                get, false, false, true, false, false, null, false, false, null, false, false);
    }

    /// A read that any replica may answer. It has no permit for a large reply.
    public static RegionCall onAnyReplica(RegionRequest read) {
        return new RegionCall(
                read, false, false, false, false, false, null, true, false, null, false, true);
    }

    public static RegionCall lock(
            RegionRequest.PessimisticLock lock,
            boolean skipsLocked,
            boolean renewsWait,
            boolean acceptsPending) {
        return new RegionCall(
                lock,
                false,
                false,
                false,
                skipsLocked,
                renewsWait,
                null,
                false,
                acceptsPending,
                null,
                false,
                false);
    }

    public static RegionCall of(RegionRequest request) {
        return new RegionCall(request, false, false);
    }

    public static RegionCall newest(RegionRequest.Get get) {
        return new RegionCall(get, true, false);
    }

    public static RegionCall prewrite(
            Prewrite prewrite,
            boolean drawsTimestamp,
            @Nullable ByteSlice newKeys,
            List<Dependency> dependencies) {
        return new RegionCall(
                prewrite,
                false,
                drawsTimestamp,
                false,
                false,
                false,
                newKeys,
                false,
                false,
                dependencies.isEmpty() ? null : dependencies,
                false,
                false);
    }

    /// The call as it would be if the prewrite's coordinator had drawn the timestamp.
    public RegionCall withDrawn(Timestamp fresh) {
        Prewrite prewrite = (Prewrite) request;
        return with(
                withForUpdate(prewrite, Timestamp.max(fresh, prewrite.forUpdate())),
                readsNewest,
                false);
    }

    /// A copy that keeps the added fields.
    public RegionCall with(RegionRequest other, boolean newest, boolean draws) {
        return new RegionCall(
                other,
                newest,
                draws,
                readsReceipt,
                skipsLocked,
                renewsWait,
                newKeys,
                declinesLargeReply,
                acceptsPending,
                dependencies,
                leaderDecides,
                allowsFollower);
    }

    public RegionCall decliningLargeReply() {
        return new RegionCall(
                request,
                readsNewest,
                drawsTimestamp,
                readsReceipt,
                skipsLocked,
                renewsWait,
                newKeys,
                true,
                acceptsPending,
                dependencies,
                leaderDecides,
                allowsFollower);
    }

    public RegionCall decidedByLeader() {
        return new RegionCall(
                request,
                readsNewest,
                drawsTimestamp,
                readsReceipt,
                skipsLocked,
                renewsWait,
                newKeys,
                declinesLargeReply,
                acceptsPending,
                dependencies,
                true,
                allowsFollower);
    }

    public static Prewrite withForUpdate(Prewrite request, Timestamp forUpdate) {
        return new Prewrite(
                request.header(),
                request.mutations(),
                request.primary(),
                request.start(),
                forUpdate,
                request.ttlMillis(),
                request.onePhase(),
                request.maxCommit(),
                request.protocol(),
                request.secondaries(),
                request.waitMillis());
    }
}
