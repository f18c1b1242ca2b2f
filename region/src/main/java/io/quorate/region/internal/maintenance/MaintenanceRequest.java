package io.quorate.region.internal.maintenance;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionedFields;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.codec.RegionCodecs;

/// What a store is asked to do for its upkeep, from cluster version 3 on. The bytes are described in
/// `docs/internals/rpc.md`.
public sealed interface MaintenanceRequest {

    Service<MaintenanceRequest, Reply> SERVICE =
            new Service<>(
                    "region-maintenance",
                    new VersionedFields<>(
                            "a maintenance request",
                            1,
                            MaintenanceRequest::write,
                            MaintenanceRequest::read),
                    new VersionedFields<>("a maintenance reply", 1, Reply::write, Reply::read));

    /// The replica is to compute its checksum when it applies the entry with this id.
    ///
    /// @param isPaced whether it rests most of the time, for the sake of clients
    record Expect(RegionId region, long id, boolean isPaced) implements MaintenanceRequest {}

    /// The leader is to log that entry.
    record Log(RegionHeader header, long id) implements MaintenanceRequest {}

    /// Waits a moment for the checksum. A store gives up one that is not asked for.
    record Collect(long id) implements MaintenanceRequest {}

    /// The store is to drop its replica, which its leader then fills again.
    record Rebuild(RegionId region) implements MaintenanceRequest {}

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

        private void write(ByteWriter out) {
            out.putByte(status.ordinal());
            out.putBytes(checksum);
        }

        private static Reply read(ByteReader in) {
            int status = in.getByte();
            if (status >= Status.values().length) {
                throw new CorruptBytes("a maintenance reply of status " + status);
            }
            return new Reply(Status.values()[status], in.getBytes());
        }
    }

    /// A node that does not answer counts as refusing.
    default Reply sendTo(NodeId node, Env env, long timeoutNanos) {
        CallResult<Reply> result = env.network().call(node, SERVICE, this, timeoutNanos);
        return result instanceof CallResult.Answered<Reply>(Reply reply)
                ? reply
                : Reply.of(Reply.Status.REFUSED);
    }

    private static void write(MaintenanceRequest request, ByteWriter out) {
        switch (request) {
            case Expect(RegionId region, long id, boolean isPaced) -> {
                out.putByte(1);
                out.putVarLong(region.value());
                out.putLong(id);
                out.putBoolean(isPaced);
            }
            case Log(RegionHeader header, long id) -> {
                out.putByte(2);
                out.putVarLong(header.region().value());
                out.putVarLong(header.epoch().version());
                out.putVarLong(header.epoch().confVersion());
                out.putLong(id);
            }
            case Collect(long id) -> {
                out.putByte(3);
                out.putLong(id);
            }
            case Rebuild(RegionId region) -> {
                out.putByte(4);
                out.putVarLong(region.value());
            }
            case Compact(KeyRange range) -> {
                out.putByte(5);
                RegionCodecs.RANGE.write(range, out);
            }
        }
    }

    private static MaintenanceRequest read(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 -> new Expect(new RegionId(in.getVarLong()), in.getLong(), in.getBoolean());
            case 2 ->
                    new Log(
                            new RegionHeader(
                                    new RegionId(in.getVarLong()),
                                    new RegionEpoch(in.getVarLong(), in.getVarLong())),
                            in.getLong());
            case 3 -> new Collect(in.getLong());
            case 4 -> new Rebuild(new RegionId(in.getVarLong()));
            case 5 -> new Compact(RegionCodecs.RANGE.read(in));
            default -> throw new CorruptBytes("a maintenance request of kind " + kind);
        };
    }
}
