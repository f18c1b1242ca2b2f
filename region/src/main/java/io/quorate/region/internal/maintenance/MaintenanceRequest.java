package io.quorate.region.internal.maintenance;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;

/// What a store is asked to do for its upkeep, from cluster version 3 on.
public sealed interface MaintenanceRequest {

    Service<MaintenanceRequest, Reply> SERVICE =
            new Service<>(
                    "region-maintenance",
                    Codecs.versioned(1, MaintenanceRequest.class),
                    Codecs.versioned(1, Reply.class));

    /// The replica is to compute its checksum when it applies the entry with this id.
    ///
    /// @param isPaced whether it rests most of the time, for the sake of clients
    @Tag(1)
    record Expect(RegionId region, @Fixed long id, boolean isPaced) implements MaintenanceRequest {}

    /// The leader is to log that entry.
    @Tag(2)
    record Log(RegionHeader header, @Fixed long id) implements MaintenanceRequest {}

    /// Waits a moment for the checksum. A store gives up one that is not asked for.
    @Tag(3)
    record Collect(@Fixed long id) implements MaintenanceRequest {}

    /// The store is to drop its replica, which its leader then fills again.
    @Tag(4)
    record Rebuild(RegionId region) implements MaintenanceRequest {}

    @Tag(5)
    record Compact(KeyRange range) implements MaintenanceRequest {}

    /// @param checksum empty unless a [Collect] is done
    record Reply(Status status, ByteSlice checksum) {
        /// The order is that of the bytes.
        public enum Status {
            DONE,
            REFUSED,
            /// The replica has not applied the entry yet.
            WAITING,
            COMPUTING,
            DISK_FULL
        }

        public static Reply of(Status status) {
            return new Reply(status, ByteSlice.EMPTY);
        }
    }

    /// A node that does not answer counts as refusing.
    default Reply sendTo(NodeId node, Env env, long timeoutNanos) {
        CallResult<Reply> result = env.network().call(node, SERVICE, this, timeoutNanos);
        return result instanceof CallResult.Answered<Reply>(Reply reply)
                ? reply
                : Reply.of(Reply.Status.REFUSED);
    }
}
