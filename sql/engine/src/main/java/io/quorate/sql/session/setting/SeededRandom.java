package io.quorate.sql.session.setting;

/// The values of `random()` after `setseed`. As in PostgreSQL 15 to 18, the generator is
/// xoroshiro128**, and SplitMix64 makes its state from the seed. A rollback does not rewind it.
public final class SeededRandom {
    private static final int FRACTION_BITS = 52;
    private static final long SPLIT_MIX_STEP = 0x9E3779B97F4A7C15L;

    /// The generator never reaches this state.
    private static final State UNSEEDED = new State(0, 0);

    private State state = UNSEEDED;

    /// A place in the sequence.
    public record State(long first, long second) {}

    SeededRandom() {}

    /// @param fraction from -1 to 1
    void seed(double fraction) {
        long first = (long) (fraction * (Math.scalb(1.0, FRACTION_BITS) - 1)) + SPLIT_MIX_STEP;
        state = new State(mix(first), mix(first + SPLIT_MIX_STEP));
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    boolean isSeeded() {
        return !state.equals(UNSEEDED);
    }

    /// Returns the next value, at least 0 and below 1.
    public double next() {
        long first = state.first();
        long both = first ^ state.second();
        state =
                new State(
                        Long.rotateLeft(first, 24) ^ both ^ (both << 16),
                        Long.rotateLeft(both, 37));
        long bits = Long.rotateLeft(first * 5, 7) * 9;
        return Math.scalb((double) (bits >>> (Long.SIZE - FRACTION_BITS)), -FRACTION_BITS);
    }

    public State state() {
        return state;
    }

    /// Goes back for a statement that runs again, so that it draws the same values.
    public void restore(State earlier) {
        state = earlier;
    }
}
