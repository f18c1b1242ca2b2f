package io.quorate.region.merge;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.codec.RegionCodecs;
import io.quorate.tso.api.Timestamp;

/// A log entry of the merge protocol. A `source` is the descriptor from before the freeze, and names the attempt.
public sealed interface MergeStep {
    record Begin(RegionDescriptor source) implements MergeStep {}

    /// @param targetVersion the only version at which the target can commit this attempt
    record Freeze(RegionId target, long targetVersion) implements MergeStep {}

    /// @param newestRead drawn from the oracle after all replicas froze, so after every read that the source served
    record Commit(RegionDescriptor source, Timestamp newestRead) implements MergeStep {}

    record Abort(RegionDescriptor source) implements MergeStep {}

    /// Undoes the [Freeze] that was made for the same epoch, or voids it if it is still on its way.
    record Thaw(RegionId target) implements MergeStep {}

    record End(RegionDescriptor source) implements MergeStep {}

    /// The region's first key becomes a [manual boundary][MergeState#isManual].
    record KeepBoundary() implements MergeStep {}

    /// Whether it raises the region's version by one, which voids the entries and requests made before it.
    default boolean raisesVersion() {
        return this instanceof Freeze || this instanceof Thaw || this instanceof KeepBoundary;
    }

    default void write(ByteWriter out) {
        switch (this) {
            case Begin(RegionDescriptor source) -> write(1, source, out);
            case Freeze(RegionId target, long targetVersion) -> {
                out.putByte(2);
                out.putVarLong(target.value());
                out.putVarLong(targetVersion);
            }
            case Commit(RegionDescriptor source, Timestamp newestRead) -> {
                write(3, source, out);
                out.putLong(newestRead.value());
            }
            case Abort(RegionDescriptor source) -> write(4, source, out);
            case Thaw(RegionId target) -> {
                out.putByte(5);
                out.putVarLong(target.value());
            }
            case End(RegionDescriptor source) -> write(6, source, out);
            case KeepBoundary() -> out.putByte(7);
        }
    }

    static MergeStep read(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 -> new Begin(RegionCodecs.DESCRIPTOR.read(in));
            case 2 -> new Freeze(new RegionId(in.getVarLong()), in.getVarLong());
            case 3 -> new Commit(RegionCodecs.DESCRIPTOR.read(in), new Timestamp(in.getLong()));
            case 4 -> new Abort(RegionCodecs.DESCRIPTOR.read(in));
            case 5 -> new Thaw(new RegionId(in.getVarLong()));
            case 6 -> new End(RegionCodecs.DESCRIPTOR.read(in));
            case 7 -> new KeepBoundary();
            default -> throw new CorruptBytes("merge step of kind " + kind);
        };
    }

    private static void write(int kind, RegionDescriptor source, ByteWriter out) {
        out.putByte(kind);
        RegionCodecs.DESCRIPTOR.write(source, out);
    }
}
