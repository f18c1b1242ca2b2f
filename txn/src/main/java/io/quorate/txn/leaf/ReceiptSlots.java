package io.quorate.txn.leaf;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// The keys and start timestamps of a gateway's receipts. A key ends in the node and a slot. Slots are used again, so a region
/// has few receipt keys, and garbage collection removes their records.
public final class ReceiptSlots {
    /// A slot rests while this many others are used, so that the lock of its last commit is gone.
    private static final int RESTING = 16;

    private static final int SPARES_MAX = 256;
    private static final long SPARE_MILLIS_MAX = 30_000;

    /// In a slow cluster the last timestamp seen is several slacks old. It tells a spare's age only if spares live far longer.
    private static final int SLACKS_PER_SPARE_LIFE = 32;

    private final Env env;
    private final TimestampOracle oracle;

    // Guarded by this.
    private final Deque<Integer> free = new ArrayDeque<>();
    private final Deque<Timestamp> spares = new ArrayDeque<>();
    private int slots;
    private long spareMillisMax = SPARE_MILLIS_MAX;

    public ReceiptSlots(Env env, TimestampOracle oracle) {
        this.env = env;
        this.oracle = oracle;
    }

    /// Regions refuse a transaction that starts before the versions that they keep.
    public synchronized void stayWithin(long keptMillis) {
        spareMillisMax = Math.min(SPARE_MILLIS_MAX, keptMillis / 4);
    }

    /// Asks the oracle only if no recent answer has left a spare timestamp.
    public Receipt take(ByteSlice prefix) {
        Timestamp spare = takeSpare();
        Timestamp start = spare == null ? oracle.next() : spare;
        ByteWriter key = new ByteWriter(prefix.length() + 2 * Integer.BYTES);
        key.putRaw(prefix);
        key.putInt(env.node().value());
        key.putInt(takeSlot());
        return new Receipt(key.intoSlice(), start);
    }

    /// Not for a receipt of unknown outcome, which keeps its slot.
    public synchronized void giveBack(Receipt receipt, @Nullable Timestamp spare) {
        free.addLast(
                new ByteReader(receipt.key().slice(receipt.key().length() - Integer.BYTES))
                        .getInt());
        if (spare != null) {
            spares.addLast(spare);
        }
        if (spares.size() > SPARES_MAX) {
            spares.removeFirst();
        }
    }

    private synchronized @Nullable Timestamp takeSpare() {
        if (Slack.millis(env) * SLACKS_PER_SPARE_LIFE > spareMillisMax) {
            return null;
        }
        Timestamp newest = spares.pollLast();
        if (newest != null && oracle.lastSeen().millis() - newest.millis() > spareMillisMax) {
            spares.clear();
            return null;
        }
        return newest;
    }

    private synchronized int takeSlot() {
        return free.size() > RESTING ? free.removeFirst() : slots++;
    }
}
