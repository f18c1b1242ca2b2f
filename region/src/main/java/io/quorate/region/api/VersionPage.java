package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Versions of keys as bytes: keys ascending, the versions of one key from the newest to the oldest. Backup files hold
/// this form; it is described in `docs/internals/backup-format.md`.
public record VersionPage(ByteSlice bytes) {
    public static final VersionPage EMPTY = new VersionPage(ByteSlice.EMPTY);

    public boolean isEmpty() {
        return bytes.isEmpty();
    }

    public Cursor cursor() {
        return new Cursor(bytes);
    }

    /// Makes pages, one after the other. For one thread.
    public static final class Builder {
        private ByteWriter out = new ByteWriter();
        private ByteSlice last = ByteSlice.EMPTY;

        /// @param value null for a deletion
        public void add(ByteSlice key, Timestamp commit, @Nullable ByteSlice value) {
            int shared = 0;
            int sharedMax = Math.min(key.length(), last.length());
            while (shared < sharedMax && key.get(shared) == last.get(shared)) {
                shared++;
            }
            out.putVarInt(shared);
            out.putBytes(key.slice(shared));
            out.putVarLong(commit.value());
            out.putVarInt(value == null ? 0 : value.length() + 1);
            if (value != null) {
                out.putRaw(value);
            }
            last = key;
        }

        public int bytes() {
            return out.length();
        }

        /// What was added since the last page was taken.
        public VersionPage take() {
            VersionPage page = new VersionPage(out.intoSlice());
            out = new ByteWriter();
            last = ByteSlice.EMPTY;
            return page;
        }
    }

    /// Begins before the first version, and stays on the last one at the end.
    public static final class Cursor {
        private final ByteReader in;
        private ByteSlice key = ByteSlice.EMPTY;
        private Timestamp commit = Timestamp.ZERO;
        private @Nullable ByteSlice value;

        private Cursor(ByteSlice bytes) {
            in = new ByteReader(bytes);
        }

        /// False at the end. Throws [CorruptBytes] if the page is malformed.
        public boolean next() {
            if (in.remaining() == 0) {
                return false;
            }
            int shared = in.getVarInt();
            if (shared < 0 || shared > key.length()) {
                throw new CorruptBytes(
                        "a key shares " + shared + " bytes with one of " + key.length());
            }
            key = key.slice(0, shared).concat(in.getBytes());
            commit = new Timestamp(in.getVarLong());
            int length = in.getVarInt();
            value = length == 0 ? null : in.getRaw(length - 1);
            return true;
        }

        public ByteSlice key() {
            return key;
        }

        /// Zero for a [base value][VersionQuery#withBase].
        public Timestamp commit() {
            return commit;
        }

        /// Null for a deletion.
        public @Nullable ByteSlice value() {
            return value;
        }
    }
}
