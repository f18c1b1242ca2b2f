package io.quorate.sql.lock.xid;

import io.quorate.common.env.Promise;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The transaction ids that this node's sessions have been given, while they run and for a time after their commits.
/// Writers that have not asked for their id are in [NodeWriters]. For any thread; never blocks.
final class NodeIds {
    static final int COMMITS_MAX = 65_536;

    /// For each id, what completes at its end if it is committing.
    private final NavigableMap<Long, Optional<Promise<Boolean>>> running = new TreeMap<>();

    private final NavigableSet<Commit> commits = new TreeSet<>();

    private final NodeWriters writers = new NodeWriters();

    /// The newest snapshot that was asked about. It counts every lower id that it was not told of as ended.
    private Timestamp fence = Timestamp.ZERO;

    /// The newest commit that is no longer kept.
    private Timestamp forgotten = Timestamp.ZERO;

    /// Lists a writer under a placeholder, and returns that. It is odd and so no id, above all snapshots that have been
    /// answered, and below every timestamp that is yet to be drawn.
    synchronized long addWriter(Timestamp lastSeen) {
        long placeholder = Timestamp.max(fence, lastSeen).value() | 1;
        writers.add(placeholder);
        return placeholder;
    }

    /// Lists a writer under its start instead of its placeholder. False if a snapshot has passed the start.
    synchronized boolean reserve(long placeholder, long start) {
        if (start < fence.value()) {
            return false;
        }
        writers.end(placeholder, Timestamp.ZERO);
        writers.add(start);
        return true;
    }

    /// Makes a [reserved][#reserve] start an id.
    synchronized void registerReserved(long start) {
        writers.end(start, Timestamp.ZERO);
        running.put(start, Optional.empty());
    }

    /// As [#end], for a placeholder or a reserved start.
    synchronized void endWriter(long number, Timestamp latest) {
        writers.end(number, latest);
    }

    /// False if a snapshot has passed the id.
    synchronized boolean register(long id) {
        if (id < fence.value()) {
            return false;
        }
        running.put(id, Optional.empty());
        return true;
    }

    /// Returns a timestamp that the commit must follow, since snapshots up to it count the transaction as running.
    synchronized Timestamp beginCommit(long id, Promise<Boolean> end) {
        running.put(id, Optional.of(end));
        return Timestamp.max(fence, new Timestamp(id));
    }

    /// @param latest the last timestamp at which it can have committed; zero if it has not
    synchronized void end(long id, Timestamp latest) {
        running.remove(id);
        if (latest.isAfter(forgotten)) {
            commits.add(new Commit(latest, id));
            if (commits.size() > COMMITS_MAX) {
                forgotten = commits.removeFirst().latest();
            }
        }
    }

    /// Refuses further ids below a snapshot. Returns the ends of the commits that may still land on either side of it.
    synchronized List<Promise<Boolean>> fence(Timestamp snapshot) {
        fence = Timestamp.max(fence, snapshot);
        return running.headMap(snapshot.value()).values().stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /// The ids below a fenced snapshot that may commit after it; null if that is no longer known.
    synchronized @Nullable List<Long> runningAt(Timestamp snapshot) {
        if (forgotten.isAfter(snapshot) || !writers.knows(snapshot)) {
            return null;
        }
        List<Long> ids = new ArrayList<>(running.headMap(snapshot.value()).keySet());
        for (Commit commit : commits.tailSet(new Commit(snapshot, Long.MAX_VALUE))) {
            if (commit.id() < snapshot.value()) {
                ids.add(commit.id());
            }
        }
        ids.addAll(writers.runningAt(snapshot));
        return ids;
    }
}
