package io.quorate.txn.buffer;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The newest write of each key, by the order of the keys: numbers of a [WriteLog] in sorted leaves.
final class KeyOrder {
    private static final int FIRST_LEAF_SIZE = 4;
    private static final int LEAF_SIZE_MAX = 512;

    private final WriteLog log;

    /// None is empty.
    private final List<Leaf> leaves = new ArrayList<>(0);

    private int size;

    /// The last key that was searched or added, until one is removed. Locking and writing a key asks for it many times.
    private @Nullable Place lastPlace;

    private static final class Leaf {
        private int[] writes;
        private int size;

        Leaf(int[] writes, int size) {
            this.writes = writes;
            this.size = size;
        }
    }

    /// @param slot where the key is, or belongs
    private record Place(ByteSlice key, int leaf, int slot, boolean isFound) {}

    KeyOrder(WriteLog log) {
        this.log = log;
    }

    int size() {
        return size;
    }

    /// The write of a key; [WriteLog#NONE] if there is none.
    int get(ByteSlice key) {
        if (size == 0) {
            return WriteLog.NONE;
        }
        Place place = find(key);
        return place.isFound() ? leaves.get(place.leaf()).writes[place.slot()] : WriteLog.NONE;
    }

    /// Returns the write that the key had before; [WriteLog#NONE] if it is new. `write` need not be in the log
    /// yet.
    int put(ByteSlice key, int write) {
        Place place = find(key);
        if (place.isFound()) {
            int[] writes = leaves.get(place.leaf()).writes;
            int before = writes[place.slot()];
            writes[place.slot()] = write;
            return before;
        }
        insert(place, write);
        return WriteLog.NONE;
    }

    private void insert(Place place, int write) {
        size++;
        if (leaves.isEmpty()) {
            leaves.add(new Leaf(new int[FIRST_LEAF_SIZE], 0));
        }
        int number = place.leaf();
        Leaf leaf = leaves.get(number);
        int slot = place.slot();
        if (leaf.size == LEAF_SIZE_MAX) {
            // Rows often come in the order of their keys: then leaves stay full.
            int kept = slot == leaf.size ? leaf.size : leaf.size / 2;
            Leaf next =
                    new Leaf(
                            Arrays.copyOfRange(leaf.writes, kept, kept + LEAF_SIZE_MAX),
                            leaf.size - kept);
            leaves.add(place.leaf() + 1, next);
            leaf.size = kept;
            if (slot > kept || next.size == 0) {
                leaf = next;
                number++;
                slot -= kept;
            }
        } else if (leaf.size == leaf.writes.length) {
            leaf.writes = Arrays.copyOf(leaf.writes, 2 * leaf.size);
        }
        System.arraycopy(leaf.writes, slot, leaf.writes, slot + 1, leaf.size - slot);
        leaf.writes[slot] = write;
        leaf.size++;
        lastPlace = new Place(place.key(), number, slot, true);
    }

    /// Undoes the newest write of a key.
    void takeBack(int write) {
        if (log.replaced(write) == WriteLog.NONE) {
            remove(log.key(write));
        } else {
            put(log.key(write), log.replaced(write));
        }
    }

    private void remove(ByteSlice key) {
        Place place = find(key);
        if (place.isFound()) {
            Leaf leaf = leaves.get(place.leaf());
            int slot = place.slot();
            System.arraycopy(leaf.writes, slot + 1, leaf.writes, slot, leaf.size - slot - 1);
            lastPlace = null;
            leaf.size--;
            size--;
            if (leaf.size == 0) {
                leaves.remove(place.leaf());
            }
        }
    }

    /// How many keys are less.
    int countBelow(ByteSlice key) {
        Place place = find(key);
        int count = place.slot();
        for (int i = 0; i < place.leaf(); i++) {
            count += leaves.get(i).size;
        }
        return count;
    }

    /// The write of the least key that is not less than `key`; [WriteLog#NONE] if all are.
    int ceiling(ByteSlice key) {
        Place place = find(key);
        if (place.leaf() < leaves.size()) {
            Leaf leaf = leaves.get(place.leaf());
            if (place.slot() < leaf.size) {
                return leaf.writes[place.slot()];
            }
        }
        return place.leaf() + 1 < leaves.size()
                ? leaves.get(place.leaf() + 1).writes[0]
                : WriteLog.NONE;
    }

    /// The writes of all keys from the `from`th on, up to the `to`th.
    int[] writes(int from, int to) {
        int[] writes = new int[to - from];
        int at = -from;
        for (Leaf leaf : leaves) {
            int first = Math.max(0, -at);
            int last = Math.min(leaf.size, writes.length - at);
            if (first < last) {
                System.arraycopy(leaf.writes, first, writes, at + first, last - first);
            }
            at += leaf.size;
        }
        return writes;
    }

    @SuppressWarnings("ReferenceEquality")
    private Place find(ByteSlice key) {
        Place place = lastPlace;
        if (place == null || place.key() != key) {
            Place next = place == null ? null : findAfter(place, key);
            place = next != null ? next : search(key);
            lastPlace = place;
        }
        return place;
    }

    /// Looks beside the last key, since keys are often asked for in their order. Returns null if the
    /// key belongs elsewhere.
    private @Nullable Place findAfter(Place last, ByteSlice key) {
        if (last.leaf() >= leaves.size()) {
            return null;
        }
        Leaf leaf = leaves.get(last.leaf());
        int slot = last.isFound() ? last.slot() + 1 : last.slot();
        if (slot == 0 || slot > leaf.size) {
            return null;
        }
        int order;
        if (slot < leaf.size) {
            order = compare(leaf, slot, key);
        } else if (last.leaf() + 1 < leaves.size()) {
            // A key from the next leaf's first on belongs there.
            order = compare(leaves.get(last.leaf() + 1), 0, key) > 0 ? 1 : -1;
        } else {
            order = 1;
        }
        if (order <= 0) {
            return order == 0 ? new Place(key, last.leaf(), slot, true) : null;
        }
        int before = compare(leaf, slot - 1, key);
        return before > 0
                ? null
                : new Place(key, last.leaf(), before == 0 ? slot - 1 : slot, before == 0);
    }

    private Place search(ByteSlice key) {
        int low = 0;
        int high = leaves.size() - 1;
        if (high > 0 && compare(leaves.get(high), 0, key) <= 0) {
            low = high;
        }
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (compare(leaves.get(middle), 0, key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return leaves.isEmpty() ? new Place(key, 0, 0, false) : findIn(low, key);
    }

    private Place findIn(int number, ByteSlice key) {
        Leaf leaf = leaves.get(number);
        if (compare(leaf, leaf.size - 1, key) < 0) {
            return new Place(key, number, leaf.size, false);
        }
        int low = 0;
        int high = leaf.size - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(leaf, middle, key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return new Place(key, number, low, compare(leaf, low, key) == 0);
    }

    private int compare(Leaf leaf, int slot, ByteSlice key) {
        return log.compareKey(leaf.writes[slot], key);
    }
}
