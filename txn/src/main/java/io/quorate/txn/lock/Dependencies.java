package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionRequest;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.RegionCalls.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The pending versions that a transaction has seen, and does not yet know to be committed. To
/// *settle* is to wait for their outcomes. For the transaction's own thread.
///
/// Invariant: the transaction commits only if each of these versions commits. A value outlives its
/// lock, for example in a routine's variable, so a dependency stays when its lock is released. It
/// ends only when it is settled, or when a prewrite that names it has committed.
public final class Dependencies {
    /// The most dependencies that a transaction gathers by its own requests. Further locks wait for
    /// durable versions.
    private static final int COUNT_MAX = 64;

    private static final long PAUSE_FIRST_NANOS = 2_000_000;
    private static final long PAUSE_MAX_NANOS = 200_000_000;

    private final RegionCalls calls;
    private final LockResolver resolver;
    private final List<Dependency> open = new ArrayList<>(0);

    private boolean isAccepting;
    private boolean isLost;

    /// The error of a commit whose outcome is unknown; null otherwise.
    private @Nullable QuorateException unknownOutcome;

    public Dependencies(RegionCalls calls, LockResolver resolver) {
        this.calls = calls;
        this.resolver = resolver;
    }

    public void setAccepting(boolean accepts) {
        isAccepting = accepts;
    }

    /// Whether a request for this many keys may be granted on pending versions.
    boolean accepts(int keyCount) {
        Env env = calls.env();
        return isAccepting
                && open.size() + keyCount <= COUNT_MAX
                && ClusterFeature.PENDING_VERSIONS.isActive(env)
                && env.allows(Shortcut.PENDING_VERSION);
    }

    public void addAll(List<Dependency> dependencies) {
        for (Dependency dependency : dependencies) {
            if (!open.contains(dependency)) {
                open.add(dependency);
            }
        }
    }

    public List<Dependency> all() {
        return open.isEmpty() ? List.of() : List.copyOf(open);
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /// Whether settling has found that a version was lost.
    public boolean isLost() {
        return isLost;
    }

    /// Forgets the dependencies on some keys without waiting for them.
    public void forget(Predicate<ByteSlice> isForgotten) {
        open.removeIf(dependency -> isForgotten.test(dependency.key()));
    }

    /// Makes settling repeat the error of a commit whose outcome is unknown. That commit may have
    /// replaced the versions, so a missing record would no longer prove a loss.
    public void noteUnknownOutcome(QuorateException error) {
        unknownOutcome = open.isEmpty() ? null : error;
    }

    /// Settles all dependencies. Throws SERIALIZATION_FAILURE if one is lost, now and on each later
    /// call.
    public void settle() {
        settleExcept(_ -> false);
    }

    /// As [#settle], but leaves the dependencies on some keys open.
    public void settleExcept(Predicate<ByteSlice> isLeftOpen) {
        if (unknownOutcome != null) {
            throw unknownOutcome;
        }
        for (int i = open.size() - 1; i >= 0 && !isLost; i--) {
            if (!isLeftOpen.test(open.get(i).key())) {
                isLost = !commits(open.get(i));
                if (!isLost) {
                    open.remove(i);
                }
            }
        }
        if (isLost) {
            throw Conflicts.rolledBack("a row's previous change was lost with its leader", false);
        }
    }

    /// Waits for a version's outcome. Throws if its region does not answer.
    private boolean commits(Dependency dependency) {
        List<ByteSlice> keys = List.of(dependency.key());
        Backoff backoff =
                new Backoff(
                        calls.env(), PAUSE_FIRST_NANOS, PAUSE_MAX_NANOS, RegionCalls.TIMEOUT_NANOS);
        while (!backoff.hasTimedOut()) {
            switch (calls.deliver(
                    keys,
                    RegionCalls.TIMEOUT_NANOS,
                    (header, _) -> new RegionRequest.CheckDependency(header, dependency))) {
                case Delivery.Done() -> {
                    return true;
                }
                case Delivery.Refused(KeyError.Locked(LockInfo lock)) -> {
                    if (!(resolver.resolvePredecessor(lock) instanceof Resolution.Cleared)) {
                        backoff.pause();
                    }
                }
                case Delivery.Refused _ -> {
                    return false;
                }
                case Delivery.Unanswered(String why) ->
                        throw RegionCalls.unavailable(dependency.key(), why);
            }
        }
        throw RegionCalls.unavailable(
                dependency.key(), "a row's previous change is still undecided");
    }
}
