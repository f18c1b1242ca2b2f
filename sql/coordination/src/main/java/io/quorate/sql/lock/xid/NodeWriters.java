package io.quorate.sql.lock.xid;

import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The numbers under which this node's writers are listed until they ask for an id, while they run and after their commits.
/// No client has been given such a number as an id, so listing it for too long is harmless. Guarded by [NodeIds].
final class NodeWriters {
    static final int COMMITS_MAX = 4_096;
    static final int SECONDS_MAX = 16_384;

    /// How many running writers have each number.
    private final NavigableMap<Long, Integer> running = new TreeMap<>();

    private final NavigableSet<Commit> commits = new TreeSet<>();

    /// The older commits of each second as one, with the latest timestamp and the lowest number.
    private final NavigableMap<Long, Commit> seconds = new TreeMap<>();

    /// The newest commit that is no longer kept.
    private Timestamp forgotten = Timestamp.ZERO;

    void add(long number) {
        running.merge(number, 1, Integer::sum);
    }

    /// @param latest the last timestamp at which it can have committed; zero if it has not
    void end(long number, Timestamp latest) {
        running.computeIfPresent(number, (_, count) -> count == 1 ? null : count - 1);
        if (latest.isAfter(forgotten)) {
            commits.add(new Commit(latest, number));
        }
        if (commits.size() > COMMITS_MAX) {
            Commit oldest = commits.removeFirst();
            seconds.merge(secondOf(oldest.latest()), oldest, Commit::covering);
        }
        if (seconds.size() > SECONDS_MAX) {
            forgotten = Timestamp.max(forgotten, seconds.pollFirstEntry().getValue().latest());
        }
    }

    boolean knows(Timestamp snapshot) {
        return !forgotten.isAfter(snapshot);
    }

    /// The numbers below a snapshot that may commit after it. For an old snapshot, one number stands for several higher ones.
    List<Long> runningAt(Timestamp snapshot) {
        List<Long> numbers = new ArrayList<>(running.headMap(snapshot.value()).keySet());
        Stream.concat(
                        commits.tailSet(new Commit(snapshot, Long.MAX_VALUE)).stream(),
                        seconds.tailMap(secondOf(snapshot)).values().stream())
                .filter(commit ->
                        commit.id() < snapshot.value() && commit.latest().isAfter(snapshot))
                .forEach(commit -> numbers.add(commit.id()));
        return numbers;
    }

    private static long secondOf(Timestamp timestamp) {
        return timestamp.millis() / 1_000;
    }
}
