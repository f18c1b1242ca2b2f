package io.quorate.sql.exec.runtime;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.type.SqlType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Groups by their values, numbered from 0 in the order in which they were met.
///
/// A hash table with open addressing. What belongs to the groups lies side by side in a few arrays: with some
/// objects for each of a million groups the collector of garbage would stop everybody for long.
public final class Groups {
    private static final int FIRST_GROUPS = 16;

    /// Of the fraction of the golden ratio: spreads hashes over the places.
    private static final int SPREAD = 0x9E37_79B9;

    private final SqlType[] types;
    private final int calls;
    private int size;
    private int[] hashes = new int[FIRST_GROUPS];
    private @Nullable Object[] values;
    private @Nullable Accumulator[] accumulators;

    /// For each place the group's number and one; 0 where it is free. Twice as many as groups at least.
    private int[] places = new int[2 * FIRST_GROUPS];

    /// @param types of the values
    /// @param calls how many accumulators a group has
    public Groups(SqlType[] types, int calls) {
        this.types = types;
        this.calls = calls;
        values = new Object[FIRST_GROUPS * types.length];
        accumulators = new Accumulator[FIRST_GROUPS * calls];
    }

    /// What a group takes, without its values and accumulators themselves.
    public static long bytesOf(int values, int calls) {
        return 2L * (Integer.BYTES * (3L + values + calls));
    }

    public int size() {
        return size;
    }

    /// The group with these values; -1 if there is none.
    ///
    /// @param hash as [GroupKey#hash(SqlType[], Object[])] gives it
    public int find(int hash, @Nullable Object[] wanted) {
        return places[placeOf(hash, wanted)] - 1;
    }

    /// Makes a group that is not there yet.
    ///
    /// @return its number
    public int add(int hash, @Nullable Object[] own, Accumulator[] ofCalls) {
        if (size == hashes.length) {
            grow();
        }
        int group = size++;
        hashes[group] = hash;
        System.arraycopy(own, 0, values, group * types.length, types.length);
        System.arraycopy(ofCalls, 0, accumulators, group * calls, calls);
        places[placeOf(hash, own)] = group + 1;
        return group;
    }

    /// The values, with room for more behind them.
    public @Nullable Object[] values(int group, int length) {
        @Nullable Object[] row = new Object[length];
        System.arraycopy(values, group * types.length, row, 0, types.length);
        return row;
    }

    public @Nullable Object value(int group, int position) {
        return values[group * types.length + position];
    }

    public Accumulator accumulator(int group, int call) {
        return accumulators[group * calls + call];
    }

    /// Where the group stands, or would.
    private int placeOf(int hash, @Nullable Object[] wanted) {
        int place = firstPlace(hash);
        for (int group = places[place] - 1; group >= 0; group = places[place] - 1) {
            if (hashes[group] == hash
                    && GroupKey.equal(types, wanted, values, group * types.length)) {
                return place;
            }
            place = place + 1 & places.length - 1;
        }
        return place;
    }

    private int firstPlace(int hash) {
        return hash * SPREAD >>> Integer.numberOfLeadingZeros(places.length - 1);
    }

    private void grow() {
        int room = 2 * size;
        hashes = Arrays.copyOf(hashes, room);
        values = Arrays.copyOf(values, room * types.length);
        accumulators = Arrays.copyOf(accumulators, room * calls);
        places = new int[2 * room];
        for (int group = 0; group < size; group++) {
            int place = firstPlace(hashes[group]);
            while (places[place] != 0) {
                place = place + 1 & places.length - 1;
            }
            places[place] = group + 1;
        }
    }
}
