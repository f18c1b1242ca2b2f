package io.quorate.raftstore.raft.quorum;

import io.quorate.common.check.Check;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A set of voters of which more than half decide. Immutable.
///
/// The empty set agrees to everything, which lets a plain configuration be a joint one whose other
/// half is empty.
public final class Majority {
    public static final Majority EMPTY = new Majority(new long[0]);

    private final long[] voters;

    private Majority(long[] voters) {
        this.voters = voters;
    }

    public static Majority of(Collection<Long> voters) {
        return new Majority(
                voters.stream().mapToLong(Long::longValue).sorted().distinct().toArray());
    }

    public boolean isEmpty() {
        return voters.length == 0;
    }

    public int size() {
        return voters.length;
    }

    public boolean contains(long peer) {
        return Arrays.binarySearch(voters, peer) >= 0;
    }

    /// The voters, ascending.
    public long[] voters() {
        return voters.clone();
    }

    /// The highest index that more than half acknowledged; [Long#MAX_VALUE] for no voters.
    ///
    /// @param acknowledged the highest index a voter acknowledged, zero for none
    public long committedIndex(LongUnaryOperator acknowledged) {
        long[] reached = new long[voters.length];
        Arrays.setAll(reached, i -> acknowledged.applyAsLong(voters[i]));
        long highest = isEmpty() ? Long.MAX_VALUE : 0;
        for (long candidate : reached) {
            Check.that(candidate >= 0, "an acknowledged index is not negative");
            int copies = 0;
            for (long index : reached) {
                copies += index >= candidate ? 1 : 0;
            }
            if (suffice(copies)) {
                highest = Math.max(highest, candidate);
            }
        }
        return highest;
    }

    /// Whether the voters that satisfy `agrees` are a majority.
    public boolean isMetBy(LongPredicate agrees) {
        return suffice(count(agrees));
    }

    /// Whether the sets differ by at most one voter, so that any two of their majorities intersect (thesis, 4.1).
    public boolean isAdjacentTo(Majority other) {
        return size() + other.size() - 2 * count(other::contains) <= 1;
    }

    private boolean suffice(int count) {
        return 2 * count > size() || isEmpty();
    }

    private int count(LongPredicate test) {
        int count = 0;
        for (long voter : voters) {
            count += test.test(voter) ? 1 : 0;
        }
        return count;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Majority that && Arrays.equals(voters, that.voters);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(voters);
    }

    @Override
    public String toString() {
        return Arrays.toString(voters);
    }
}
