package io.quorate.region.replica.concurrency;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.Wait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets one command at a time work on a key: from reading the key's records until what it wants to
/// write is in the log's tail, is applied, or certainly will not be in this term.
///
/// A command queues up at all its keys in one step and runs when it is first at each, so commands get
/// their turn in the order they came and never wait for each other in a circle.
public final class Latches {
    private final ReentrantLock lock = new ReentrantLock();

    /// Who holds a key. Guarded by `lock`.
    private final Map<ByteSlice, Holding> holders = new HashMap<>();

    /// Who waits for a key, in the order they came; few keys have anybody. Guarded by `lock`.
    private final Map<ByteSlice, Deque<Holding>> waiting = new HashMap<>();

    /// The turn of every command that need not wait.
    private final Promise<Boolean> atOnce = Promise.completed(true);

    /// A command's place in the queues of its keys.
    public final class Holding {
        /// Each once.
        private final List<ByteSlice> keys;

        /// Replaced under `lock` if it has to wait, before it is handed out.
        private Promise<Boolean> turn = atOnce;

        /// Keys at which it is not first yet. Guarded by `lock`.
        private int awaited;

        private boolean released;

        /// The first key at which it had to queue, and how many waited there already. Set before it is handed out.
        private ByteSlice contendedKey = ByteSlice.EMPTY;

        private int queueLength;

        private volatile boolean isBlocking;
        private volatile boolean takesRowLocks;

        private Holding(int keysMax) {
            keys = new ArrayList<>(keysMax);
        }

        /// Whether another command has queued up behind it. Takes no lock.
        public boolean isBlocking() {
            return isBlocking;
        }

        public List<ByteSlice> keys() {
            return keys;
        }

        /// Makes [#awaitLockers] wait for this command.
        public void markAsLocker() {
            takesRowLocks = true;
        }

        /// Gives the keys to the next in line. Only once.
        public void release() {
            leave(this);
        }
    }

    /// Returns whether no command holds a latch or waits for one.
    public boolean areFree() {
        lock.lock();
        try {
            return holders.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /// Waits until the place is first at all its keys; null if that took longer than `timeoutNanos`.
    public @Nullable Holding await(Env env, Holding holding, long timeoutNanos) {
        if (holding.turn.isDone()) {
            return holding;
        }
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        boolean hasTurn = holding.turn.await(env, timeoutNanos) != null;
        trace.endWait(env, mark, Wait.forLatch(holding.contendedKey, holding.queueLength));
        if (!hasTurn) {
            holding.release();
            return null;
        }
        return holding;
    }

    /// Waits until the commands that are [taking row locks][Holding#markAsLocker] now have released
    /// their latches. Returns false if that took longer than `timeoutNanos`.
    public boolean awaitLockers(Env env, long timeoutNanos) {
        Holding behindAll;
        lock.lock();
        try {
            behindAll =
                    enqueue(
                            holders.entrySet().stream()
                                    .filter(held -> held.getValue().takesRowLocks)
                                    .map(Map.Entry::getKey)
                                    .toList());
        } finally {
            lock.unlock();
        }
        if (await(env, behindAll, timeoutNanos) == null) {
            return false;
        }
        behindAll.release();
        return true;
    }

    /// A place at the head of one key's queue, to be awaited or released. It waits for no other key, so it closes no
    /// circle.
    Holding reserve(ByteSlice key) {
        Holding holding = new Holding(1);
        holding.keys.add(key);
        lock.lock();
        try {
            if (holders.putIfAbsent(key, holding) != null) {
                holding.turn = new Promise<>();
                waiting.computeIfAbsent(key, _ -> new ArrayDeque<>()).addFirst(holding);
                holding.awaited = 1;
                holding.contendedKey = key;
            }
        } finally {
            lock.unlock();
        }
        return holding;
    }

    /// The latches of up to `keysMax` of the keys that nobody holds.
    ///
    /// @param wanted asked while nobody can take the key; must not block
    public Holding acquireFree(List<ByteSlice> keys, Predicate<ByteSlice> wanted, int keysMax) {
        lock.lock();
        try {
            List<ByteSlice> free = new ArrayList<>();
            for (int i = 0; i < keys.size() && free.size() < keysMax; i++) {
                if (!holders.containsKey(keys.get(i)) && wanted.test(keys.get(i))) {
                    free.add(keys.get(i));
                }
            }
            return enqueue(free);
        } finally {
            lock.unlock();
        }
    }

    /// The latches of all the keys, if nobody holds any of them; else null.
    public @Nullable Holding tryAcquire(List<ByteSlice> keys) {
        lock.lock();
        try {
            if (!holders.isEmpty() && keys.stream().anyMatch(holders::containsKey)) {
                return null;
            }
            return enqueue(keys);
        } finally {
            lock.unlock();
        }
    }

    /// A place in the queues of all the keys, to be awaited or released.
    public Holding enqueue(List<ByteSlice> keys) {
        Holding holding = new Holding(keys.size());
        lock.lock();
        try {
            for (ByteSlice key : keys) {
                Holding holder = holders.putIfAbsent(key, holding);
                if (holder == holding || holder != null && !queue(key, holding)) {
                    continue; // met before
                }
                if (holder != null) {
                    holder.isBlocking = true;
                }
                holding.keys.add(key);
            }
            if (holding.awaited > 0) {
                holding.turn = new Promise<>();
            }
        } finally {
            lock.unlock();
        }
        return holding;
    }

    /// False where it stands there already.
    private boolean queue(ByteSlice key, Holding holding) {
        Deque<Holding> queue = waiting.computeIfAbsent(key, _ -> new ArrayDeque<>());
        if (queue.peekLast() == holding) {
            return false;
        }
        if (holding.awaited == 0) {
            holding.contendedKey = key;
            holding.queueLength = queue.size();
        }
        queue.add(holding);
        holding.awaited++;
        return true;
    }

    private void leave(Holding holding) {
        lock.lock();
        try {
            Check.that(!holding.released, "latches are released once");
            holding.released = true;
            for (ByteSlice key : holding.keys) {
                Deque<Holding> queue = waiting.isEmpty() ? null : waiting.get(key);
                if (queue == null) {
                    Check.that(
                            holders.remove(key) == holding, "who waits for a key stands in line");
                    continue;
                }
                if (holders.get(key) != holding) {
                    queue.remove(holding);
                } else {
                    Holding next = queue.remove();
                    holders.put(key, next);
                    if (!queue.isEmpty()) {
                        next.isBlocking = true;
                    }
                    if (--next.awaited == 0) {
                        next.turn.complete(true);
                    }
                }
                if (queue.isEmpty()) {
                    waiting.remove(key);
                }
            }
        } finally {
            lock.unlock();
        }
    }
}
