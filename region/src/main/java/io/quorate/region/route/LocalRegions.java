package io.quorate.region.route;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.codec.CommitNotice;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The regions of the router's own node, which it calls without the network in between.
public interface LocalRegions {
    /// Answers a call, giving up after about `timeoutNanos`. It may block for a lock, a quorum or the
    /// disk, so it is called on a virtual thread.
    RegionReply execute(RegionCall call, long timeoutNanos);

    /// Runs calls to several regions, and returns their replies in the same order.
    List<RegionReply> executeAll(List<RegionCall> calls, long timeoutNanos);

    /// Takes the notice of one of this node's commits. It may be ignored, since any notice may be lost.
    void receive(CommitNotice notice);

    /// See [io.quorate.region.api.StorageEngine#readsSlowly].
    boolean readsSlowly();

    /// The replicas here whose regions meet `range`, in key order.
    List<RegionLocation> locate(KeyRange range);

    /// Answers a read from the replica here that holds `key`. Null where the leader has to.
    @Nullable RegionReply readHere(
            ByteSlice key, Function<RegionHeader, RegionRequest> request, long timeoutNanos);

    /// See [io.quorate.region.api.RegionClient#staleSnapshot].
    @Nullable StaleSnapshot staleSnapshot();
}
