package io.quorate.tests.sim;

/// Chooses the runs of a simulation that use reference tables.
public final class ReferenceSeeds {
    private ReferenceSeeds() {}

    /// True for two seeds of five. Lost notices and moving slices have other periods, so every combination occurs.
    public static boolean includes(long seed) {
        return seed % 5 == 2 || seed % 5 == 3;
    }
}
