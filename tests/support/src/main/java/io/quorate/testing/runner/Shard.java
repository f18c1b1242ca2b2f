package io.quorate.testing.runner;

import java.util.List;
import java.util.stream.IntStream;

/// One of `count` parts of a run, numbered from 1. Every suite is in exactly one part.
record Shard(int number, int count) {
    static final Shard WHOLE = new Shard(1, 1);

    /// Parses `K/N`.
    static Shard parse(String text) {
        if (text.matches("[1-9]\\d{0,3}/[1-9]\\d{0,3}")) {
            String[] parts = text.split("/", 2);
            Shard shard = new Shard(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
            if (shard.number <= shard.count) {
                return shard;
            }
        }
        throw new IllegalArgumentException(
                "--shard needs K/N with K from 1 to N, such as 2/4, but got '" + text + "'");
    }

    /// Deals the suites out in turn, so that each shard gets an equal part of every module.
    ///
    /// @param suites in an order that is the same on every machine
    List<Suite> select(List<Suite> suites) {
        return IntStream.range(0, suites.size())
                .filter(index -> index % count == number - 1)
                .mapToObj(suites::get)
                .toList();
    }
}
