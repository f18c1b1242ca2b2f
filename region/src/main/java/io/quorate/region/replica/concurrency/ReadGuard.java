package io.quorate.region.replica.concurrency;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionFaults;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
    /// A commit of so many keys keeps them in its own sorted list, which costs less than adding each to the tree.
    private static final int LARGE_KEYS_MIN = 128;

    private final AtomicLong newestRead;
    private final AtomicLong floor;
    private final Runnable onPublish;
    private final boolean keepsAll;
    private final ReentrantLock lock = new ReentrantLock();

    /// Small commits on their way, by key and in the order of the log. A list is never changed, so
    /// the keys of a commit share one. Guarded by `lock`.
    private final TreeMap<ByteSlice, List<Publication>> published = new TreeMap<>();

    /// Large commits and bulk loads on their way. Guarded by `lock`.
    private final List<Publication> large = new ArrayList<>(0);

    /// How many keys and large publications there are, to spare readers the lock when there are none.
    private volatile int publishedKeys;

    /// @param floor the newest read of the whole store; see [io.quorate.region.closed]
    /// @param onPublish how a reader of the whole store learns of a commit
    public ReadGuard(
            Timestamp newestRead, AtomicLong floor, Runnable onPublish, RegionFaults faults) {
        keepsAll = faults.keeps(RegionFaults.Rule.KEY_KEEPS_ALL_PUBLICATIONS);
        this.floor = floor;
        this.onPublish = onPublish;
        this.newestRead = new AtomicLong(newestRead.value());
    }

    /// A one-phase commit on its way.
    public static final class Publication {
        private final List<ByteSlice> keys;

        /// Null for a small commit. A load lists no keys, and may write any in its range; a large commit lists them in order.
        private final @Nullable KeyRange range;

        private final Promise<Boolean> gone = new Promise<>();
        private volatile long commit;

        private Publication(List<ByteSlice> keys, @Nullable KeyRange range) {
            this.range = range;
            this.keys = keys;
        }

        /// Empty unless it writes exactly one.
        public ByteSlice onlyKey() {
            return keys.size() == 1 ? keys.getFirst() : ByteSlice.EMPTY;
        }

        /// Tells readers before this timestamp that they need not wait.
        public void willCommitAt(Timestamp timestamp) {
            commit = timestamp.value();
        }

        /// Completed once the commit is applied or given up.
        public Promise<Boolean> gone() {
            return gone;
        }

        /// For one that has a range.
        private boolean writes(ByteSlice key) {
            return range != null
                    && range.contains(key)
                    && (keys.isEmpty() || Collections.binarySearch(keys, key) >= 0);
        }

        /// For one that has a range.
        private boolean writesIn(KeyRange read) {
            if (range == null || range.intersect(read).isEmpty()) {
                return false;
            }
            int found = Collections.binarySearch(keys, read.start());
            return keys.isEmpty() || read.contains(keys.get(found >= 0 ? found : -found - 1));
        }

        private boolean mayHideFrom(Timestamp read) {
            return commit == 0 || commit <= read.value();
        }
    }

    /// Someone reads at this timestamp. [Timestamp#MAX] sets no bound on commits.
    public void read(Timestamp timestamp) {
        if (timestamp.value() > newestRead.get() && !timestamp.equals(Timestamp.MAX)) {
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
        if (keys.size() < LARGE_KEYS_MIN) {
            return publish(new Publication(keys, null));
        }
        List<ByteSlice> sorted = new ArrayList<>(keys);
        sorted.sort(null);
        return publish(
                new Publication(
                        sorted, new KeyRange(sorted.getFirst(), sorted.getLast().successor())));
    }

    /// For a load, which may write any key of the range.
    public Publication publish(KeyRange range) {
        return publish(new Publication(List.of(), range));
    }

    private Publication publish(Publication publication) {
        lock.lock();
        try {
            if (publication.range == null) {
                List<Publication> alone = List.of(publication);
                for (ByteSlice key : publication.keys) {
                    List<Publication> earlier = published.put(key, alone);
                    if (earlier != null && keepsAll) {
                        published.put(
                                key, Stream.concat(earlier.stream(), alone.stream()).toList());
                    }
                }
            } else {
                large.add(publication);
            }
            publishedKeys = published.size() + large.size();
        } finally {
            lock.unlock();
        }
        onPublish.run();
        return publication;
    }

    public void withdraw(Publication publication) {
        lock.lock();
        try {
            if (publication.range == null) {
                for (ByteSlice key : publication.keys) {
                    List<Publication> all = published.remove(key);
                    if (all != null && (all.size() > 1 || all.getFirst() != publication)) {
                        List<Publication> rest = new ArrayList<>(all);
                        rest.remove(publication);
                        published.put(key, rest);
                    }
                }
            } else {
                large.remove(publication);
            }
            publishedKeys = published.size() + large.size();
        } finally {
            lock.unlock();
        }
        publication.gone.complete(true);
    }

    /// Returns the commits that are on their way to some keys now, whatever their timestamps. Loads
    /// are left out, since they pass no lock on.
    public List<Publication> publicationsOf(List<ByteSlice> keys) {
        if (publishedKeys == 0) {
            return List.of();
        }
        List<Publication> found = new ArrayList<>(0);
        lock.lock();
        try {
            for (ByteSlice key : keys) {
                found.addAll(published.getOrDefault(key, List.of()));
            }
            for (Publication each : large) {
                if (!each.keys.isEmpty() && keys.stream().anyMatch(each::writes)) {
                    found.add(each);
                }
            }
        } finally {
            lock.unlock();
        }
        return found;
    }

    /// A commit that may become visible at `read` on one of the keys; null if there is none.
    public @Nullable Publication obstacle(List<ByteSlice> keys, Timestamp read) {
        if (publishedKeys == 0 || read.equals(Timestamp.MAX)) {
            return null;
        }
        lock.lock();
        try {
            for (ByteSlice key : keys) {
                Publication publication = lastHiding(published.getOrDefault(key, List.of()), read);
                if (publication != null) {
                    return publication;
                }
            }
            return large.isEmpty()
                    ? null
                    : firstLarge(each -> keys.stream().anyMatch(each::writes), read);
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
            Map<ByteSlice, List<Publication>> inside =
                    range.end() == null
                            ? published.tailMap(range.start(), true)
                            : range.isEmpty()
                                    ? Map.of()
                                    : published.subMap(range.start(), true, range.end(), false);
            for (List<Publication> ofKey : inside.values()) {
                Publication publication = lastHiding(ofKey, read);
                if (publication != null) {
                    return publication;
                }
            }
            return large.isEmpty() ? null : firstLarge(each -> each.writesIn(range), read);
        } finally {
            lock.unlock();
        }
    }

    /// Entries are applied in order, so a reader that waits for the last commit wakes only once.
    private static @Nullable Publication lastHiding(List<Publication> ofKey, Timestamp read) {
        for (int i = ofKey.size() - 1; i >= 0; i--) {
            if (ofKey.get(i).mayHideFrom(read)) {
                return ofKey.get(i);
            }
        }
        return null;
    }

    private @Nullable Publication firstLarge(Predicate<Publication> isRead, Timestamp read) {
        for (Publication each : large) {
            if (each.mayHideFrom(read) && isRead.test(each)) {
                return each;
            }
        }
        return null;
    }
}
