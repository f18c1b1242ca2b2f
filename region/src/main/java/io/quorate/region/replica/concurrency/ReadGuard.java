package io.quorate.region.replica.concurrency;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps one-phase commits from appearing below a read that did not see them.
///
/// The region computes such a commit's timestamp by itself, so nothing else orders it after readers
/// of the same moment. Both sides first say what they are about to do, and only then look at the
/// other one. A commit: [#publish] its keys, then take [#newestRead] to commit after it. A reader:
/// [#read] at its timestamp, which raises the newest one, then wait for what [#obstacle] gives it,
/// then take its snapshot. Whoever comes second sees the first.
///
/// The newest read is only ever raised to timestamps that the oracle gave out, never to computed ones,
/// so a new leader that asks the oracle is past all of them.
public final class ReadGuard {
    private final AtomicLong newestRead;
    private final AtomicLong floor;
    private final Runnable onPublish;
    private final ReentrantLock lock = new ReentrantLock();

    /// One-phase commits on their way, by key; the latches allow one per key. Guarded by `lock`.
    private final TreeMap<ByteSlice, Publication> published = new TreeMap<>();

    /// Bulk loads on their way. Guarded by `lock`.
    private final List<Publication> loads = new ArrayList<>(0);

    /// How many keys and loads are published, to spare readers the lock when there are none.
    private volatile int publishedKeys;

    /// @param floor the newest read of the whole store; see [io.quorate.region.closed]
    /// @param onPublish how a reader of the whole store learns of a commit
    public ReadGuard(Timestamp newestRead, AtomicLong floor, Runnable onPublish) {
        this.floor = floor;
        this.onPublish = onPublish;
        this.newestRead = new AtomicLong(newestRead.value());
    }

    /// A one-phase commit on its way.
    public static final class Publication {
        private final List<ByteSlice> keys;

        /// Of a load, which lists no keys.
        private final @Nullable KeyRange range;

        private final Promise<Boolean> gone = new Promise<>();
        private volatile long commit;

        private Publication(List<ByteSlice> keys, @Nullable KeyRange range) {
            this.range = range;
            this.keys = keys;
        }

        /// Tells readers before this timestamp that they need not wait.
        public void willCommitAt(Timestamp timestamp) {
            commit = timestamp.value();
        }

        /// Completed once the commit is applied or given up.
        public Promise<Boolean> gone() {
            return gone;
        }

        private boolean mayHideFrom(Timestamp read) {
            return commit == 0 || commit <= read.value();
        }
    }

    /// Someone reads at this timestamp. [Timestamp#MAX] sets no bound on commits.
    public void read(Timestamp timestamp) {
        if (!timestamp.equals(Timestamp.MAX)) {
            newestRead.accumulateAndGet(timestamp.value(), Math::max);
        }
    }

    public Timestamp newestRead() {
        return new Timestamp(Math.max(newestRead.get(), floor.get()));
    }

    public boolean hasPublications() {
        return publishedKeys > 0;
    }

    public Publication publish(List<ByteSlice> keys) {
        return publish(new Publication(keys, null));
    }

    /// For a load, which may write any key of the range.
    public Publication publish(KeyRange range) {
        return publish(new Publication(List.of(), range));
    }

    private Publication publish(Publication publication) {
        lock.lock();
        try {
            publication.keys.forEach(key -> published.put(key, publication));
            if (publication.range != null) {
                loads.add(publication);
            }
            publishedKeys = published.size() + loads.size();
        } finally {
            lock.unlock();
        }
        onPublish.run();
        return publication;
    }

    public void withdraw(Publication publication) {
        lock.lock();
        try {
            publication.keys.forEach(published::remove);
            loads.remove(publication);
            publishedKeys = published.size() + loads.size();
        } finally {
            lock.unlock();
        }
        publication.gone.complete(true);
    }

    /// A commit that may become visible at `read` on one of the keys; null if there is none.
    public @Nullable Publication obstacle(List<ByteSlice> keys, Timestamp read) {
        if (publishedKeys == 0 || read.equals(Timestamp.MAX)) {
            return null;
        }
        lock.lock();
        try {
            for (ByteSlice key : keys) {
                Publication publication = published.get(key);
                if (publication != null && publication.mayHideFrom(read)) {
                    return publication;
                }
            }
            return loads.isEmpty()
                    ? null
                    : load(range -> keys.stream().anyMatch(range::contains), read);
        } finally {
            lock.unlock();
        }
    }

    /// As [#obstacle(List, Timestamp)], for all keys of a range.
    public @Nullable Publication obstacle(KeyRange range, Timestamp read) {
        if (publishedKeys == 0 || read.equals(Timestamp.MAX)) {
            return null;
        }
        lock.lock();
        try {
            Map<ByteSlice, Publication> inside =
                    range.end() == null
                            ? published.tailMap(range.start(), true)
                            : range.isEmpty()
                                    ? Map.of()
                                    : published.subMap(range.start(), true, range.end(), false);
            for (Publication publication : inside.values()) {
                if (publication.mayHideFrom(read)) {
                    return publication;
                }
            }
            return loads.isEmpty()
                    ? null
                    : load(loaded -> !loaded.intersect(range).isEmpty(), read);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Publication load(Predicate<KeyRange> isRead, Timestamp read) {
        for (Publication load : loads) {
            if (load.range != null && load.mayHideFrom(read) && isRead.test(load.range)) {
                return load;
            }
        }
        return null;
    }
}
