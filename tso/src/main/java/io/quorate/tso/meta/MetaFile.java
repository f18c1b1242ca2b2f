package io.quorate.tso.meta;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.WholeFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.Membership;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The state as of one entry, in a [WholeFile]. Described in `docs/internals/storage-format.md`.
final class MetaFile {
    /// "QTSO".
    private static final int MAGIC = 0x5154_534f;

    /// A file's version is one more than the layout of its state.
    private static final int VERSION = MetaState.NEWEST_LAYOUT + 1;

    private static final int OLDEST_VERSION = 2;

    private final WholeFile file;

    MetaFile(Disk disk) {
        file = new WholeFile(disk, "tso", "state");
    }

    /// The state after the entry at `index`; members where some entry changed them.
    record Saved(long index, long term, @Nullable Membership members, MetaState state) {}

    void save(Saved saved) throws IOException {
        write(encode(saved));
    }

    void write(ByteWriter encoded) throws IOException {
        file.replace(encoded);
    }

    static ByteWriter encode(Saved saved) {
        ByteWriter out = new ByteWriter(256);
        out.putInt(MAGIC);
        out.putByte(saved.state().layout() + 1);
        out.putLong(saved.index());
        out.putLong(saved.term());
        Membership members = saved.members();
        out.putBoolean(members != null);
        if (members != null) {
            Membership.CODEC.write(members, out);
        }
        saved.state().write(out);
        return out;
    }

    void delete() throws IOException {
        file.delete();
    }

    /// Null where none was ever saved. Throws [CorruptBytes] if the file is damaged: what it said
    /// cannot be made up, so the node must not start.
    @Nullable Saved load() throws IOException {
        ByteSlice content = file.read();
        if (content == null) {
            return null;
        }
        ByteReader in = new ByteReader(content);
        if (in.getInt() != MAGIC) {
            throw new CorruptBytes("the file is no state of the oracle");
        }
        int version = in.getByte();
        if (version < OLDEST_VERSION || version > VERSION) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the oracle's state has format version %d, this release reads %d to %d"
                                    .formatted(version, OLDEST_VERSION, VERSION))
                    .withHint("Start the release that wrote it, or a newer one.");
        }
        long index = in.getLong();
        long term = in.getLong();
        Membership members = in.getBoolean() ? Membership.CODEC.read(in) : null;
        Saved saved = new Saved(index, term, members, MetaState.read(in, version - 1));
        in.expectEnd();
        return saved;
    }
}
