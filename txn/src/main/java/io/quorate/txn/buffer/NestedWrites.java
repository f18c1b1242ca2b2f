package io.quorate.txn.buffer;

import java.util.Arrays;
import java.util.BitSet;

/// The parts of the write log that statements inside one statement wrote.
final class NestedWrites {
    /// The first position of each part and the one after its last, ascending. Parts do not touch.
    private int[] bounds = new int[2];

    private int size;

    /// The positions of the writes that the enclosing statement has read by key.
    private final BitSet read = new BitSet(0);

    /// @param from not before the end of the last part
    void add(int from, int to) {
        if (size > 0 && bounds[size - 1] >= from) {
            bounds[size - 1] = to;
            return;
        }
        if (size == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * size);
        }
        bounds[size++] = from;
        bounds[size++] = to;
    }

    boolean contains(int position) {
        int found = Arrays.binarySearch(bounds, 0, size, position);
        return found >= 0 ? found % 2 == 0 : ~found % 2 == 1;
    }

    void markRead(int position) {
        if (contains(position)) {
            read.set(position - bounds[0]);
        }
    }

    boolean isUnread(int position) {
        return contains(position) && !read.get(position - bounds[0]);
    }

    boolean covers(int from, int to) {
        return size == 2 && bounds[0] == from && bounds[1] == to;
    }
}
