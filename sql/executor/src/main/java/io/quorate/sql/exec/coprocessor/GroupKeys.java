package io.quorate.sql.exec.coprocessor;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.vector.Column;
import java.util.Arrays;
import java.util.List;

/// Numbers groups from 0 in the order in which they are met. Values are equal by their types, NULL equals
/// NULL, and of equal values that look different the first is kept.
final class GroupKeys {
    private static final int FIRST_SLOTS = 64;

    /// The keys of each group.
    private final Column[] keys;

    private int size;
    private long valueBytes;

    /// Groups by their hashes, open addressing; 1 more than the group, 0 for none.
    private int[] slots = new int[FIRST_SLOTS];

    private int[] hashes = new int[FIRST_SLOTS];

    GroupKeys(List<SqlType> types) {
        keys = types.stream().map(type -> new Column(type, FIRST_SLOTS)).toArray(Column[]::new);
    }

    int size() {
        return size;
    }

    /// Of the keys that are no numbers.
    long valueBytes() {
        return valueBytes;
    }

    Column[] keys() {
        return keys;
    }

    /// The group of a row.
    int of(Column[] values, int row) {
        int hash = hash(values, row);
        int mask = slots.length - 1;
        int slot = hash & mask;
        while (slots[slot] != 0) {
            int group = slots[slot] - 1;
            if (hashes[group] == hash && isEqual(values, row, group)) {
                return group;
            }
            slot = slot + 1 & mask;
        }
        slots[slot] = size + 1;
        return add(values, row, hash);
    }

    private int add(Column[] values, int row, int hash) {
        int group = size++;
        if (group == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * group);
        }
        hashes[group] = hash;
        for (int i = 0; i < keys.length; i++) {
            keys[i].reserve(size);
            keys[i].copy(group, values[i], row);
            valueBytes += keys[i].isNumber() ? 0 : ValueSize.estimate(keys[i].get(group));
        }
        if (2 * size > slots.length) {
            slots = new int[2 * slots.length];
            int mask = slots.length - 1;
            for (int i = 0; i < size; i++) {
                int slot = hashes[i] & mask;
                while (slots[slot] != 0) {
                    slot = slot + 1 & mask;
                }
                slots[slot] = i + 1;
            }
        }
        return group;
    }

    private static int hash(Column[] values, int row) {
        long hash = 1;
        for (Column value : values) {
            long part;
            if (value.isNull(row)) {
                part = 0x5bd1e995;
            } else if (value.isNumber()) {
                part = value.number(row);
            } else {
                part = Datums.hash(value.type(), present(value, row));
            }
            hash = (hash ^ part) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 32;
        }
        return (int) hash;
    }

    private boolean isEqual(Column[] values, int row, int group) {
        for (int i = 0; i < keys.length; i++) {
            Column key = keys[i];
            Column value = values[i];
            if (key.isNull(group) || value.isNull(row)) {
                if (key.isNull(group) != value.isNull(row)) {
                    return false;
                }
            } else if (key.isNumber()) {
                if (key.number(group) != value.number(row)) {
                    return false;
                }
            } else if (!Datums.equal(key.type(), present(key, group), present(value, row))) {
                return false;
            }
        }
        return true;
    }

    private static Object present(Column column, int row) {
        Object value = column.get(row);
        if (value == null) {
            throw new IllegalStateException("nulls are looked at before");
        }
        return value;
    }
}
