package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges sorted runs of entries with a tournament tree. Equal keys come in the order of their runs.
///
/// A run is a sequence of blocks of whole entries. An entry is a key, a value and notes, each after its length.
public final class KeyMerge {
    private final int sharedBytes;
    private final Head[] heads;

    /// The run that lost the match at each inner node, and at 0 the winner.
    private final int[] losers;

    private Head current = new Head(() -> null);
    private boolean isStarted;

    public interface Blocks {
        /// A block that is not empty; null after the last.
        @Nullable ByteSlice next();
    }

    /// @param sharedBytes the length of a prefix that all keys have in common
    public KeyMerge(List<? extends Blocks> runs, int sharedBytes) {
        this.sharedBytes = sharedBytes;
        heads =
                runs.isEmpty()
                        ? new Head[] {current}
                        : runs.stream().map(Head::new).toArray(Head[]::new);
        losers = new int[heads.length];
    }

    static void write(ByteSlice key, ByteSlice value, ByteSlice notes, ByteWriter out) {
        out.putBytes(key);
        out.putBytes(value);
        out.putBytes(notes);
    }

    /// Eight bytes of a key, padded with zeros.
    static long wordAt(ByteSlice key, int offset) {
        int left = key.length() - offset;
        if (left >= Long.BYTES) {
            return key.getLong(offset);
        }
        if (left > 0 && key.length() >= Long.BYTES) {
            return key.getLong(key.length() - Long.BYTES) << (Byte.SIZE * (Long.BYTES - left));
        }
        long word = 0;
        for (int i = 0; i < left; i++) {
            word |= (key.get(offset + i) & 0xffL) << (Byte.SIZE * (Long.BYTES - 1 - i));
        }
        return word;
    }

    /// Moves to the next entry; false at the end.
    public boolean next() {
        if (isStarted) {
            current.advance();
            int winner = losers[0];
            for (int node = (winner + heads.length) / 2; node > 0; node /= 2) {
                int other = losers[node];
                if (isBefore(other, winner)) {
                    losers[node] = winner;
                    winner = other;
                }
            }
            losers[0] = winner;
        } else {
            isStarted = true;
            losers[0] = play(1);
        }
        current = heads[losers[0]];
        return !current.isDone;
    }

    /// A view of its block, as is the value.
    public ByteSlice key() {
        return current.key;
    }

    public ByteSlice value() {
        return current.value;
    }

    ByteSlice notes() {
        return current.notes;
    }

    /// Reads the first entries below a node, and returns the run with the least.
    private int play(int node) {
        if (node >= heads.length) {
            heads[node - heads.length].advance();
            return node - heads.length;
        }
        int left = play(2 * node);
        int right = play(2 * node + 1);
        boolean leftWins = isBefore(left, right);
        losers[node] = leftWins ? right : left;
        return leftWins ? left : right;
    }

    private boolean isBefore(int left, int right) {
        Head one = heads[left];
        Head other = heads[right];
        if (one.high != other.high) {
            return Long.compareUnsigned(one.high, other.high) < 0;
        }
        if (one.low != other.low) {
            return Long.compareUnsigned(one.low, other.low) < 0;
        }
        if (one.isDone || other.isDone) {
            return !one.isDone;
        }
        int order = one.key.compareTo(other.key);
        return order < 0 || (order == 0 && left < right);
    }

    /// The next entry of a run.
    private final class Head {
        private final Blocks blocks;
        private ByteReader in = new ByteReader(ByteSlice.EMPTY);
        private ByteSlice key = ByteSlice.EMPTY;
        private ByteSlice value = ByteSlice.EMPTY;
        private ByteSlice notes = ByteSlice.EMPTY;

        /// With `low`, the 16 bytes after the shared prefix, which decide most comparisons.
        private long high;

        private long low;
        private boolean isDone;

        Head(Blocks blocks) {
            this.blocks = blocks;
        }

        void advance() {
            if (in.remaining() == 0) {
                ByteSlice block = isDone ? null : blocks.next();
                if (block == null) {
                    isDone = true;
                    high = -1;
                    low = -1;
                    return;
                }
                in = new ByteReader(block);
            }
            key = in.getBytes();
            value = in.getBytes();
            notes = in.skipIf(0) ? ByteSlice.EMPTY : in.getBytes();
            high = wordAt(key, sharedBytes);
            low = wordAt(key, sharedBytes + Long.BYTES);
        }
    }
}
