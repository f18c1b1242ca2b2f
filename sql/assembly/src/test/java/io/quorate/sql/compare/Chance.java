package io.quorate.sql.compare;

import java.util.List;
import java.util.SplittableRandom;

/// The choices of one generated statement: a seed and a number give the same ones again.
public final class Chance {
    private final SplittableRandom random;

    public Chance(long seed, long number) {
        random = new SplittableRandom(seed * 1_000_000_007L + number);
    }

    /// True so many times out of a hundred.
    public boolean in100(int times) {
        return random.nextInt(100) < times;
    }

    /// From 0 to below `bound`.
    public int below(int bound) {
        return random.nextInt(bound);
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
