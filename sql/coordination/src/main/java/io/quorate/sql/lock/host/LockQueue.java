package io.quorate.sql.lock.host;

import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.Claim.State;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.rpc.LockSync.Decision;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The holders of one lock and the requests for it, with PostgreSQL's rules. A request waits for conflicting holders
/// and behind conflicting requests. A session that blocks a request goes ahead of it.
final class LockQueue {
    final LockTag tag;

    /// The version of the marks that all nodes must have seen before a weak holder can be ruled out.
    long markedAt;

    private final Set<Entry> holders = new LinkedHashSet<>();
    private final List<Entry> waiters = new ArrayList<>();

    static final class Entry {
        final Member member;
        Claim claim;

        /// The holders that an observer waits for; null until all nodes have reported theirs.
        private @Nullable List<Entry> observed;

        Entry(Member member, Claim claim) {
            this.member = member;
            this.claim = claim;
        }

        TableLockMode mode() {
            return claim.mode();
        }

        /// A restarted node uses its process ids again, so the lease is part of a session's identity.
        private boolean hasSessionOf(Entry other) {
            return member == other.member && claim.session() == other.claim.session();
        }

        private boolean blocks(Entry request) {
            return (request.mode().conflicts() & mode().bit()) != 0 && !hasSessionOf(request);
        }

        boolean isReservation() {
            return claim.session() == Claim.RESERVED;
        }

        private boolean isObserver() {
            return claim.state() == State.OBSERVING;
        }
    }

    LockQueue(LockTag tag) {
        this.tag = tag;
    }

    void addHolder(Entry holder) {
        holders.add(holder);
        // A weak lock is reported late, perhaps after its session's request.
        for (Entry own : waiters.stream().filter(holder::hasSessionOf).toList()) {
            int from = waiters.indexOf(own);
            int to = placeOf(own);
            if (to < from) {
                waiters.add(to, waiters.remove(from));
            }
        }
    }

    void addRequest(Entry request) {
        waiters.add(placeOf(request), request);
    }

    /// As in PostgreSQL 15, a request that must not wait does not go ahead.
    private int placeOf(Entry request) {
        int blocked = 0;
        if (request.claim.state() != State.TRYING) {
            for (Entry holder : holders) {
                blocked |= holder.hasSessionOf(request) ? holder.mode().conflicts() : 0;
            }
        }
        for (int i = 0; blocked != 0 && i < waiters.size(); i++) {
            Entry waiter = waiters.get(i);
            if (!waiter.isObserver() && (waiter.mode().bit() & blocked) != 0) {
                return i;
            }
        }
        return waiters.size();
    }

    void remove(Entry entry) {
        if (!holders.remove(entry)) {
            waiters.remove(entry);
        }
    }

    boolean isEmpty() {
        return holders.isEmpty() && waiters.isEmpty();
    }

    List<Entry> waiters() {
        return waiters;
    }

    /// The member that holds this lock as a reservation; null if none does. A reservation is exclusive.
    @Nullable Member reserver() {
        Entry holder = holders.size() == 1 ? holders.iterator().next() : null;
        return holder != null && holder.isReservation() ? holder.member : null;
    }

    /// The weak modes that nodes must not grant by themselves.
    int markedModes() {
        if (!(tag instanceof LockTag.Relation || tag instanceof LockTag.Copies)) {
            return 0;
        }
        int modes = 0;
        for (Entry holder : holders) {
            modes |= holder.mode().conflicts();
        }
        for (Entry waiter : waiters) {
            modes |= waiter.observed == null ? waiter.mode().conflicts() : 0;
        }
        return modes & TableLockMode.WEAK;
    }

    /// Decides the requests that can be decided now. All holders of strong modes must be known.
    ///
    /// @param knowsWeakHolders whether all nodes have seen the mark
    /// @param decided told of each member that has a new decision
    void decide(boolean knowsWeakHolders, Consumer<Member> decided) {
        List<Entry> remaining = new ArrayList<>();
        int ahead = 0;
        for (Entry request : waiters) {
            int conflicts = request.mode().conflicts();
            boolean isCertain = knowsWeakHolders || (conflicts & TableLockMode.WEAK) == 0;
            Decision decision = decide(request, isCertain, (conflicts & ahead) != 0);
            if (decision != null) {
                request.member.decisions.put(decision.claim(), decision);
                decided.accept(request.member);
            } else {
                remaining.add(request);
                ahead |= request.isObserver() ? 0 : request.mode().bit();
            }
        }
        waiters.clear();
        waiters.addAll(remaining);
    }

    /// Returns null if the request goes on waiting.
    ///
    /// @param isCertain whether all conflicting holders are known
    /// @param isBehind whether a request ahead conflicts with it
    private @Nullable Decision decide(Entry request, boolean isCertain, boolean isBehind) {
        long id = request.claim.id();
        State state = request.claim.state();
        if (state == State.OBSERVING) {
            return isCertain && hasOutlasted(request)
                    ? new Decision(tag, id, true, List.of())
                    : null;
        }
        if ((isBehind && state != State.OVERTAKING) || isHeldAgainst(request)) {
            return state == State.TRYING ? new Decision(tag, id, false, List.of()) : null;
        }
        if (!isCertain) {
            return null;
        }
        holders.add(request);
        return new Decision(tag, id, true, List.of());
    }

    private boolean hasOutlasted(Entry observer) {
        if (observer.observed == null) {
            observer.observed = holdersAgainst(observer);
        }
        return holdersAgainst(observer).isEmpty();
    }

    private boolean isHeldAgainst(Entry request) {
        return holders.stream().anyMatch(holder -> holder.blocks(request));
    }

    /// The holders that a request waits for.
    List<Entry> holdersAgainst(Entry request) {
        List<Entry> observed = request.observed;
        return observed != null
                ? observed.stream().filter(holders::contains).toList()
                : holders.stream().filter(holder -> holder.blocks(request)).toList();
    }

    /// The requests ahead that a request waits for, nearest first.
    ///
    /// @param all otherwise only the nearest in each mode, which waits for all that the others wait for
    List<Entry> requestsAgainst(Entry request, boolean all) {
        List<Entry> found = new ArrayList<>();
        if (request.claim.state() == State.OVERTAKING || request.isObserver()) {
            return found;
        }
        int modes = 0;
        for (Entry other : waiters.subList(0, waiters.indexOf(request)).reversed()) {
            if (!other.isObserver()
                    && other.blocks(request)
                    && (all || (modes & other.mode().bit()) == 0)) {
                found.add(other);
                modes |= other.mode().bit();
            }
        }
        return found;
    }
}
