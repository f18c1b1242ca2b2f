package io.quorate.txn.buffer;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The row locks of a transaction by key, packed as its writes are, and in a log, so that those since a mark can be
/// taken back. Used by one thread.
public final class LockLog {
    private static final List<RowLock> MODES = List.of(RowLock.values());
    private static final List<ByteSlice> CODES =
            IntStream.range(0, MODES.size()).mapToObj(ByteSlice::of).toList();

    private final WriteLog log = new WriteLog(null);
    private final KeyOrder order = new KeyOrder(log);

    public record Entry(ByteSlice key, HeldLock lock) {}

    public boolean isEmpty() {
        return order.size() == 0;
    }

    public @Nullable HeldLock get(ByteSlice key) {
        int entry = order.get(key);
        return entry == WriteLog.NONE ? null : lockAt(entry);
    }

    /// Whether an entry of the key, the last or one that it replaced, has at least that mode and is not after that timestamp.
    public boolean covers(ByteSlice key, RowLock mode, Timestamp since) {
        for (int entry = order.get(key); entry != WriteLog.NONE; entry = log.replaced(entry)) {
            HeldLock lock = lockAt(entry);
            if (lock.mode().covers(mode) && !lock.since().isAfter(since)) {
                return true;
            }
        }
        return false;
    }

    /// The entry at a position before the [mark][#mark].
    public Entry entryAt(int position) {
        return new Entry(log.key(position), lockAt(position));
    }

    /// Of the last entry of a key that has one.
    public int positionOf(ByteSlice key) {
        return order.get(key);
    }

    private HeldLock lockAt(int entry) {
        ByteSlice code = Check.present(log.value(entry), "a lock has a mode");
        return new HeldLock(MODES.get(code.get(0)), log.floor(entry));
    }

    public void put(ByteSlice key, HeldLock lock) {
        int replaced = order.put(key, log.size());
        log.add(key, CODES.get(MODES.indexOf(lock.mode())), null, lock.since(), replaced);
    }

    /// All keys in their order, as they are now. Valid until something is taken back.
    public List<ByteSlice> keys() {
        return log.keys(order.writes(0, order.size()));
    }

    public boolean hasKeysIn(KeyRange range) {
        int first = order.ceiling(range.start());
        return first != WriteLog.NONE && range.contains(log.key(first));
    }

    public int mark() {
        return log.size();
    }

    /// Takes back what was put since the mark. Returns the keys concerned.
    public SortedSet<ByteSlice> rollbackTo(int mark) {
        SortedSet<ByteSlice> keys = new TreeSet<>();
        for (int entry = log.size() - 1; entry >= mark; entry--) {
            keys.add(log.key(entry));
            order.takeBack(entry);
        }
        log.cut(mark);
        return keys;
    }
}
