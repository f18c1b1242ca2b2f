package io.quorate.common.codec;

/// The cluster versions at which a node can run, both ends included.
///
/// A cluster version names a set of messages and replicated formats. A release that adds one raises `newest`, reads
/// it at once, and writes it only when the cluster has activated that version. See
/// `docs/internals/rpc.md`.
public record VersionRange(int oldest, int newest) {
    /// Of this release. Older versions are retired: their data still opens, but no node runs at them.
    public static final VersionRange SUPPORTED = new VersionRange(7, 8);

    public boolean contains(int version) {
        return oldest <= version && version <= newest;
    }

    public boolean overlaps(VersionRange other) {
        return Math.max(oldest, other.oldest) <= Math.min(newest, other.newest);
    }

    public void write(ByteWriter out) {
        out.putVarInt(oldest);
        out.putVarInt(newest);
    }

    public static VersionRange read(ByteReader in) {
        return new VersionRange(in.getVarInt(), in.getVarInt());
    }

    @Override
    public String toString() {
        return oldest == newest ? String.valueOf(oldest) : oldest + " to " + newest;
    }
}
