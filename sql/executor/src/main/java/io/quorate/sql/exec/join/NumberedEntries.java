package io.quorate.sql.exec.join;

import io.quorate.common.check.Check;
import io.quorate.sql.exec.runtime.JoinKeys;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Which rows of a join's side have which number as their key: a hash table with open addressing, which costs a
/// fraction of a map from keys to rows. Once it has rows, a lookup ends the adding. If their numbers turn out to lie close
/// together, as serial keys do, a number's place is its distance from the least one, and a lookup reads memory once.
final class NumberedEntries implements JoinKeys.Numbers {
    /// For each row at the most, with the places that are left free.
    static final int BYTES = 3 * Long.BYTES / 2 + 3 * Integer.BYTES;

    private static final int FIRST_ROWS = 64;

    /// The number of each row that was added.
    private long[] numbers = new long[FIRST_ROWS];

    /// For each place the last row of its number and one; 0 where it is free. At least a third is.
    private int[] lasts = new int[2 * FIRST_ROWS];

    private int count;
    private long least = Long.MAX_VALUE;
    private long greatest = Long.MIN_VALUE;
    private boolean isComplete;
    private boolean isDense;

    /// @param row higher than those before
    /// @return the row before it with the same number; -1 if there is none
    int add(long number, int row) {
        Check.that(!isComplete, "rows are added before the first lookup");
        least = Math.min(least, number);
        greatest = Math.max(greatest, number);
        if (row >= numbers.length) {
            numbers = Arrays.copyOf(numbers, Math.max(row + 1, numbers.length / 2 * 3));
        }
        numbers[row] = number;
        int place = placeOf(number);
        int before = lasts[place] - 1;
        lasts[place] = row + 1;
        if (before < 0 && 3 * ++count > 2 * lasts.length) {
            grow();
        }
        return before;
    }

    /// The last row with the number; -1 if there is none.
    int last(long number) {
        if (count == 0) {
            return -1;
        }
        if (!isComplete) {
            complete();
        }
        if (!isDense) {
            return lasts[placeOf(number)] - 1;
        }
        long place = number - least;
        return place >= 0 && place < lasts.length ? lasts[(int) place] - 1 : -1;
    }

    private void complete() {
        isComplete = true;
        isDense = Long.compareUnsigned(greatest - least, lasts.length) < 0;
        if (isDense) {
            int[] hashed = lasts;
            lasts = new int[(int) (greatest - least) + 1];
            for (int last : hashed) {
                if (last != 0) {
                    lasts[(int) (numbers[last - 1] - least)] = last;
                }
            }
        }
    }

    /// Where the number stands, or would.
    private int placeOf(long number) {
        int mask = lasts.length - 1;
        // The top bits of the product spread regular numbers evenly; lower ones let them cluster.
        int place = (int) (number * 0x9E37_79B9_7F4A_7C15L >>> Long.numberOfLeadingZeros(mask));
        while (lasts[place] != 0 && numbers[lasts[place] - 1] != number) {
            place = place + 1 & mask;
        }
        return place;
    }

    private void grow() {
        int[] old = lasts;
        lasts = new int[2 * old.length];
        for (int last : old) {
            if (last != 0) {
                lasts[placeOf(numbers[last - 1])] = last;
            }
        }
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public void forEach(LongConsumer taker) {
        for (int last : lasts) {
            if (last != 0) {
                taker.accept(numbers[last - 1]);
            }
        }
    }
}
