package io.quorate.txn.lock;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Tells a row that is only locked from one that its holder has changed. An insert of its key waits only for the latter.
///
/// A region cannot tell, since writes stay on the gateway until the commit. So the insert asks all nodes for the holder.
/// Without an answer it waits.
public final class LockHolders {
    private static final long CALL_NANOS = 200_000_000L;
    private static final Service<Question, Boolean> SERVICE =
            new Service<>("lock-holder", Codecs.of(Question.class), Codecs.of(Boolean.class));

    record Question(Timestamp holder, ByteSlice key) {}

    private final Env env;
    private final Predicate<ByteSlice> exists;

    /// For each transaction of this node that takes locks, the keys that it may have written. Looked up by key only.
    private final Map<Timestamp, Predicate<ByteSlice>> writers = new ConcurrentHashMap<>();

    private volatile Supplier<List<NodeId>> members = List::of;

    /// @param exists whether a key is known to have a committed value now
    public LockHolders(Env env, Predicate<ByteSlice> exists) {
        this.env = env;
        this.exists = exists;
        env.network().serve(SERVICE, (_, question) -> isUnwrittenHere(question));
    }

    public void setMembers(Supplier<List<NodeId>> nodes) {
        members = nodes;
    }

    /// @param mayHaveWritten called by other threads
    public void register(Timestamp start, Predicate<ByteSlice> mayHaveWritten) {
        writers.put(start, mayHaveWritten);
    }

    public void unregister(Timestamp start) {
        writers.remove(start);
    }

    /// Whether the lock is on a committed row that its holder has not changed.
    public boolean isOnlyLocked(LockInfo lock) {
        if (lock.kind() != LockKind.PESSIMISTIC || !exists.test(lock.key())) {
            return false;
        }
        Question question = new Question(lock.start(), lock.key());
        return lock.mode().isShared()
                || (writers.containsKey(lock.start())
                        ? isUnwrittenHere(question)
                        : isUnwrittenElsewhere(question));
    }

    private boolean isUnwrittenHere(Question question) {
        Predicate<ByteSlice> mayHaveWritten = writers.get(question.holder());
        return mayHaveWritten != null && !mayHaveWritten.test(question.key());
    }

    private boolean isUnwrittenElsewhere(Question question) {
        return new Broadcast<>(env, SERVICE, CALL_NANOS, this::isUnwrittenHere)
                .askUntil(members.get(), question, isUnwritten -> isUnwritten)
                .containsValue(true);
    }
}
