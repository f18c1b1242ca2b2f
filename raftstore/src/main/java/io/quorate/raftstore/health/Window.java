package io.quorate.raftstore.health;

import java.util.Arrays;

/// The latest samples of a measure.
final class Window {
    private final long[] samples;
    private long added;

    Window(int size) {
        samples = new long[size];
    }

    void add(long sample) {
        samples[(int) (added++ % samples.length)] = sample;
    }

    /// The lower median; 0 without samples.
    long median() {
        long[] sorted = Arrays.copyOf(samples, (int) Math.min(added, samples.length));
        Arrays.sort(sorted);
        return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
    }

    /// The mean without the largest sample. Missing samples count as 0.
    long trimmedMean() {
        long sum = 0;
        long largest = 0;
        for (long sample : samples) {
            sum += sample;
            largest = Math.max(largest, sample);
        }
        return (sum - largest) / (samples.length - 1);
    }
}
