package io.quorate.sql.sequence;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.NodeId;
import org.jspecify.annotations.Nullable;

/// The position of a sequence. As stored, it is exact without an owner and logged ahead with one.
///
/// @param called whether `value` was served, or is the next to be
record Counter(long value, boolean called, @Nullable Owner owner) {
    private static final int UNOWNED = 1;
    private static final int OWNED = 2;

    /// @param epoch a timestamp that identifies one period of ownership
    record Owner(NodeId node, long epoch) {}

    Counter withOwner(@Nullable Owner newOwner) {
        return new Counter(value, called, newOwner);
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter(24);
        out.putByte(owner == null ? UNOWNED : OWNED);
        out.putLong(value);
        out.putBoolean(called);
        if (owner != null) {
            out.putVarInt(owner.node().value());
            out.putLong(owner.epoch());
        }
        return out.toSlice();
    }

    static Counter decode(ByteSlice stored) {
        ByteReader in = new ByteReader(stored);
        int form = in.getByte();
        if (form != UNOWNED && form != OWNED) {
            throw new CorruptBytes("sequence value of version " + form);
        }
        return new Counter(
                in.getLong(),
                in.getBoolean(),
                form == OWNED ? new Owner(new NodeId(in.getVarInt()), in.getLong()) : null);
    }
}
