package io.quorate.sql.lock.node;

import io.quorate.common.check.Check;
import io.quorate.common.env.Clock;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.StripedLock;
import io.quorate.common.internal.StripedLock.Stripe;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.node.LocalClaim.Outcome;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.sql.lock.rpc.LockSync.Decision;
import io.quorate.sql.lock.rpc.LockSync.Intent;
import io.quorate.sql.lock.rpc.LockSync.Marks;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The claims of a node's sessions in one space, and what the host knows of them. For any thread; never blocks.
///
/// A weak lock on an unmarked table takes only its session's stripe, and is recorded there. Everything else takes all stripes
/// and first moves those claims to the main table. So a claim either sees a new mark, or is reported to the host with it.
///
/// A *reservation* is an exclusive claim that the host knows as the node's. Sessions take it and put
/// it back without a report. When the host recalls it, an idle one is dropped, and one in use
/// becomes an ordinary claim of its session, so that the deadlock detector sees it. A dead node
/// answers no recall, so an idle reservation is kept only for a moment.
final class NodeClaims {
    /// Bounds the host's memory and the size of a report.
    private static final int REQUESTS_MAX = 100_000;

    private static final int STRIPES = 16;

    private static final int MARK_BUCKETS = 1_024;

    /// The owner of an idle reservation.
    private static final LocalClaim.Owner NOBODY =
            new LocalClaim.Owner() {
                @Override
                public int processId() {
                    return Claim.RESERVED;
                }

                @Override
                public void advisoryLocksLost() {
                    throw Check.unreachable("an advisory lock is never reserved");
                }
            };

    private final LockSpace space;
    private final Clock clock;

    /// Guards all fields below.
    private final StripedLock<FastPath> lock;

    private final Map<LockTag, Map<Long, LocalClaim>> claims = new LinkedHashMap<>();
    private final Map<LockTag, Integer> marks = new HashMap<>();
    private final Set<LockWatch> watches = new LinkedHashSet<>();

    /// Idle or in use. Each is among `claims` too.
    private final Map<LockTag, LocalClaim> reservations = new LinkedHashMap<>();

    /// The tags to include in the next report.
    private final Set<LockTag> dirty = new LinkedHashSet<>();

    /// Locks of commits with an unknown outcome, and the timestamps after which those cannot happen.
    private final Map<LocalClaim, Timestamp> lingering = new LinkedHashMap<>();

    private @Nullable LockLease lease;

    /// Whether the marks cover every lock granted under other leases.
    private boolean hasMarks;

    /// What this node's sessions and the host have told.
    private SchemaHint schema = SchemaHint.NONE;

    /// The latest timestamp that the host has sent.
    private Timestamp hostTime = Timestamp.ZERO;

    private long term;
    private long sequence;
    private long marksSeen;

    private int requests;
    private int undecided;
    private long usedNanos;

    /// Counts what the host has to hear soon; `reported` is how much of it the host has acknowledged.
    private long changes;

    private long reported;

    /// Counts the host's answers that may have passed a lock on to this node. Read without `lock`.
    private final AtomicLong grants = new AtomicLong();

    /// By relation, the last value of `grants` at which it had a mark. Relations share buckets.
    private final long[] lastMarked = new long[MARK_BUCKETS];

    /// A report in flight.
    record Report(LockSync sync, long changes, long sentNanos) {}

    /// The claims that one stripe has granted, and its own series of ids.
    private static final class FastPath {
        final Set<LocalClaim> claims = new LinkedHashSet<>();
        private long lastId;

        FastPath(int stripe) {
            lastId = stripe;
        }

        long nextId() {
            lastId += STRIPES;
            return lastId;
        }
    }

    NodeClaims(LockSpace space, Clock clock) {
        lock = new StripedLock<>(space == LockSpace.TABLES ? STRIPES : 1, FastPath::new);
        this.space = space;
        this.clock = clock;
    }

    /// Grants a weak lock on an unmarked table, and queues any other request for the host. Null without a lease that
    /// can be relied on.
    @Nullable LocalClaim add(
            LocalClaim.Owner owner, LockTag tag, TableLockMode mode, Claim.State wanted) {
        long id;
        try (Stripe<FastPath> stripe = lock.lock(owner.processId())) {
            id = stripe.part().nextId();
            LockLease current = isLocal(tag, mode, wanted) ? trustedLease(clock.bootNanos()) : null;
            if (current != null) {
                LocalClaim claim = new LocalClaim(id, owner, tag, mode, Claim.State.HELD, current);
                stripe.part().claims.add(claim);
                return claim;
            }
        }
        lockAll();
        try {
            long nowNanos = clock.bootNanos();
            LockLease current = trustedLease(nowNanos);
            usedNanos = nowNanos;
            if (current == null) {
                return null;
            }
            LocalClaim reserved = idleReservation(tag);
            if (reserved != null) {
                if (reserved.state == Claim.State.HELD
                        && reserved.mode() == mode
                        && wanted != Claim.State.OBSERVING) {
                    reserved.owner = owner;
                    return reserved;
                }
                drop(reserved);
            }
            boolean isLocal = isLocal(tag, mode, wanted);
            if (!isLocal && requests >= REQUESTS_MAX) {
                throw new QuorateException(ErrorCode.OUT_OF_MEMORY, "out of memory for locks")
                        .withDetail("The sessions of a node may hold " + REQUESTS_MAX + " locks.");
            }
            Claim.State state = isLocal ? Claim.State.HELD : wanted;
            LocalClaim claim = new LocalClaim(id, owner, tag, mode, state, current);
            insert(claim);
            if (!isLocal) {
                claim.isShared = true;
                claim.requestedMillis = clock.wallMillis();
                requests++;
                undecided++;
                changed(tag);
            }
            return claim;
        } finally {
            lock.unlockAll();
        }
    }

    /// Lets the next report try to reserve a lock, unless this node has a claim on it.
    void reserve(LockTag.CatalogObject tag) {
        long id;
        try (Stripe<FastPath> stripe = lock.lock(0)) {
            if (claims.containsKey(tag)) {
                return;
            }
            id = stripe.part().nextId();
        }
        run(() -> {
            LockLease current = trustedLease(clock.bootNanos());
            if (current != null && !claims.containsKey(tag)) {
                LocalClaim claim =
                        new LocalClaim(
                                id,
                                NOBODY,
                                tag,
                                TableLockMode.EXCLUSIVE,
                                Claim.State.TRYING,
                                current);
                claim.isShared = true;
                insert(claim);
                reservations.put(tag, claim);
                requests++;
                undecided++;
                dirty.add(tag);
            }
        });
    }

    /// Makes a session's claim an idle reservation again. False if it is an ordinary claim.
    boolean putBack(LocalClaim claim) {
        return get(() -> {
            boolean isReservation = claim.equals(reservations.get(claim.tag()));
            if (isReservation) {
                claim.owner = NOBODY;
                claim.idleSinceNanos = clock.bootNanos();
            }
            return isReservation;
        });
    }

    /// Drops an idle reservation.
    void unreserve(LockTag tag) {
        run(() -> {
            LocalClaim reserved = idleReservation(tag);
            if (reserved != null) {
                drop(reserved);
            }
        });
    }

    boolean hasReservations() {
        return peek(() -> !reservations.isEmpty());
    }

    /// Drops the granted reservations that have been idle for at least this long. Returns whether
    /// any reservation is left.
    boolean expireReservations(long idleNanos) {
        return get(() -> {
            for (LocalClaim reserved : List.copyOf(reservations.values())) {
                if (NOBODY.equals(reserved.owner)
                        && reserved.state == Claim.State.HELD
                        && clock.bootNanos() - reserved.idleSinceNanos >= idleNanos) {
                    drop(reserved);
                }
            }
            return !reservations.isEmpty();
        });
    }

    private @Nullable LocalClaim idleReservation(LockTag tag) {
        LocalClaim reserved = reservations.get(tag);
        return reserved != null && NOBODY.equals(reserved.owner) ? reserved : null;
    }

    /// Ends a reservation for which a request waits at the host.
    private void recall(LockTag tag) {
        LocalClaim idle = idleReservation(tag);
        if (idle != null) {
            drop(idle);
        }
        reservations.remove(tag);
        changed(tag);
    }

    SchemaHint schema() {
        return peek(() -> schema);
    }

    /// Adds to the hint of all later reports.
    void noteSchema(SchemaHint hint) {
        run(() -> schema = schema.merge(hint));
    }

    Timestamp hostTime() {
        return peek(() -> hostTime);
    }

    /// Null if the tag is marked, or there is no lease that can be relied on.
    @Nullable LockWatch watch(LockTag tag, TableLockMode mode, Runnable onRevoke) {
        lockAll();
        try {
            LockLease current = trustedLease(clock.bootNanos());
            if (current == null || isMarked(tag, mode)) {
                return null;
            }
            LockWatch watch = new LockWatch(tag, mode, current, onRevoke);
            watches.add(watch);
            return watch;
        } finally {
            lock.unlockAll();
        }
    }

    void unwatch(LockWatch watch) {
        run(() -> revokeWatches(watch::equals));
    }

    private void revokeWatches(Predicate<LockWatch> which) {
        for (LockWatch watch : watches.stream().filter(which).toList()) {
            watches.remove(watch);
            watch.revoke();
        }
    }

    private boolean isLocal(LockTag tag, TableLockMode mode, Claim.State wanted) {
        return mode.isWeak()
                && tag instanceof LockTag.Relation
                && wanted != Claim.State.OBSERVING
                && !isMarked(tag, mode);
    }

    private @Nullable LockLease trustedLease(long nowNanos) {
        return lease != null && hasMarks && lease.isTrusted(nowNanos) ? lease : null;
    }

    private void insert(LocalClaim claim) {
        claims.computeIfAbsent(claim.tag(), _ -> new LinkedHashMap<>()).put(claim.id, claim);
    }

    /// Releases or withdraws claims. True if the host has to hear of it.
    boolean remove(List<LocalClaim> gone) {
        if (gone.isEmpty() || removeFromStripe(gone)) {
            return false;
        }
        lockAll();
        try {
            long before = changes;
            gone.forEach(this::drop);
            return changes != before;
        } finally {
            lock.unlockAll();
        }
    }

    /// Whether all were still in the stripe of the first.
    private boolean removeFromStripe(List<LocalClaim> gone) {
        try (Stripe<FastPath> stripe = lock.lock(gone.getFirst().owner.processId())) {
            for (LocalClaim claim : gone) {
                if (!stripe.part().claims.remove(claim)) {
                    return false;
                }
            }
            return true;
        }
    }

    /// Releases claims once the oracle has passed a timestamp.
    void removeAfter(List<LocalClaim> gone, Timestamp last) {
        run(() -> gone.forEach(claim -> lingering.put(claim, last)));
    }

    /// Lets a waiting request pass those ahead of it.
    void overtake(LocalClaim claim) {
        run(() -> {
            if (claim.state == Claim.State.WAITING || claim.state == Claim.State.AWAITING_ALL) {
                claim.state = Claim.State.OVERTAKING;
                changed(claim.tag());
            }
        });
    }

    /// A number for [#isReported] that stands for all changes so far.
    long changes() {
        return peek(() -> changes);
    }

    boolean isReported(long change) {
        return peek(() -> reported >= change);
    }

    long grants() {
        return grants.get();
    }

    boolean isContended(LockTag tag, TableLockMode mode) {
        return peek(() -> !hasMarks || isMarked(tag, mode));
    }

    /// Whether the relation may have had a mark at any time since [#grants] had that value.
    boolean wasMarkedSince(long relation, long earlierGrants) {
        return peek(() ->
                !hasMarks
                        || lastMarked[bucketOf(relation)] > earlierGrants
                        || marks.getOrDefault(LockTag.relation(relation), 0) != 0);
    }

    private static int bucketOf(long relation) {
        return Math.floorMod(relation, MARK_BUCKETS);
    }

    @Nullable LockLease lease() {
        return peek(() -> Optional.ofNullable(lease)).orElse(null);
    }

    boolean hasLease() {
        return peek(() -> lease != null);
    }

    boolean isIdleFor(long nanos) {
        return get(() -> claims.isEmpty() && clock.bootNanos() - usedNanos >= nanos);
    }

    List<LockListing.Lock> list() {
        return get(() ->
                claims.values().stream()
                        .flatMap(each -> each.values().stream())
                        .filter(claim -> !NOBODY.equals(claim.owner))
                        .map(NodeClaims::listed)
                        .toList());
    }

    private static LockListing.Lock listed(LocalClaim claim) {
        boolean isHeld = claim.state == Claim.State.HELD;
        return new LockListing.Lock(
                claim.tag(),
                claim.mode(),
                claim.owner.processId(),
                isHeld,
                !claim.isShared,
                isHeld ? 0 : claim.requestedMillis);
    }

    /// Begins the next report. [#finish] must follow before another begins.
    ///
    /// @param isAwaited whether a session needs the lease
    Report begin(boolean isAwaited) {
        return get(() -> {
            LockLease current = lease;
            Map<LockTag, List<Claim>> changed = new LinkedHashMap<>();
            dirty.forEach(tag -> changed.put(tag, share(tag)));
            dirty.clear();
            LockSync sync =
                    new LockSync(
                            space,
                            current == null ? LockSync.NO_LEASE : current.id,
                            term,
                            ++sequence,
                            marksSeen,
                            (isAwaited && !hasMarks) || undecided > 0
                                    ? Intent.PROCEED
                                    : Intent.RENEW,
                            Collections.unmodifiableMap(changed),
                            schema);
            return new Report(sync, changes, clock.bootNanos());
        });
    }

    /// Gives the lease up, and returns what tells the host. Null if it has none, or has claims.
    @Nullable LockSync leave() {
        lockAll();
        try {
            List.copyOf(reservations.keySet()).forEach(this::recall);
            LockLease current = lease;
            if (current == null || !claims.isEmpty()) {
                return null;
            }
            loseLease();
            return new LockSync(
                    space, current.id, term, ++sequence, 0, Intent.LEAVE, Map.of(), null);
        } finally {
            lock.unlockAll();
        }
    }

    /// The claims on a tag that the host has to know.
    private List<Claim> share(LockTag tag) {
        List<Claim> shared = new ArrayList<>();
        for (LocalClaim claim : claims.getOrDefault(tag, Map.of()).values()) {
            claim.isShared |= isMarked(tag, claim.mode());
            if (claim.isShared) {
                shared.add(claim.reported(claim.equals(reservations.get(tag))));
            }
        }
        return Collections.unmodifiableList(shared);
    }

    /// Takes the host's answer. False if there was none.
    boolean finish(Report report, Reply reply) {
        expireAdvisoryLease();
        return get(() -> {
            LockLease current = lease;
            if (report.sync().lease() != (current == null ? LockSync.NO_LEASE : current.id)) {
                return false;
            }
            switch (reply) {
                case Reply.Renewed renewed -> renew(report, renewed);
                case Reply.NewTerm(long newTerm) -> {
                    term = newTerm;
                    marksSeen = 0;
                    dirty.addAll(report.sync().claims().keySet());
                    dirty.addAll(claims.keySet());
                    changes++;
                }
                case Reply.Revoked() -> loseLease();
                case Reply.NotHost() -> dirty.addAll(report.sync().claims().keySet());
            }
            return !(reply instanceof Reply.NotHost);
        });
    }

    /// Takes what the host has sent unasked. False if only a report can bring the node up to date.
    boolean receive(Reply.Renewed news) {
        return get(() -> {
            LockLease current = trustedLease(clock.bootNanos());
            boolean isUsable = current != null && current.id == news.lease() && term == news.term();
            if (isUsable) {
                apply(news);
            }
            return isUsable;
        });
    }

    /// Ends an advisory lease that was not renewed in time, before the host can. One without claims has nothing to lose, and
    /// on slow disks a new lease is already that old.
    void expireAdvisoryLease() {
        if (space == LockSpace.ADVISORY) {
            run(() -> {
                if (lease != null && !claims.isEmpty() && !lease.isTrusted(clock.bootNanos())) {
                    loseLease();
                }
            });
        }
    }

    private void renew(Report report, Reply.Renewed renewed) {
        boolean isNew = lease == null;
        LockLease current = lease != null ? lease : new LockLease(renewed.lease());
        lease = current;
        term = renewed.term();
        current.until = Timestamp.max(current.until, renewed.until());
        current.trustedUntilNanos = report.sentNanos() + space.trustedNanos();
        reported = Math.max(reported, report.changes());
        apply(renewed);
        if (isNew && !hasMarks) {
            changes++;
        }
        List.copyOf(lingering.keySet()).stream()
                .filter(claim ->
                        renewed.now().isAfter(lingering.getOrDefault(claim, Timestamp.MAX)))
                .forEach(this::drop);
    }

    /// Replies and news may arrive in any order, so nothing here goes back to an earlier state.
    private void apply(Reply.Renewed state) {
        SchemaHint hint = state.schema();
        schema = schema.merge(hint != null ? hint : SchemaHint.uncertain(state.until()));
        hostTime = Timestamp.max(hostTime, state.now());
        Marks newMarks = state.marks();
        if (newMarks != null || !state.decisions().isEmpty()) {
            grants.incrementAndGet();
        }
        if (newMarks != null && newMarks.version() > marksSeen) {
            adopt(newMarks);
        }
        if (state.wantsReport()) {
            changes++;
        }
        state.decisions().forEach(this::decide);
        if (state.recalled() != null) {
            state.recalled().forEach(this::recall);
        }
    }

    private void adopt(Marks newMarks) {
        if (!hasMarks) {
            Arrays.fill(lastMarked, grants.get());
        }
        marks.forEach((tag, modes) -> {
            if (modes != 0 && tag instanceof LockTag.Relation(long relation)) {
                lastMarked[bucketOf(relation)] = grants.get();
            }
        });
        if (newMarks.isComplete()) {
            marks.keySet().retainAll(newMarks.modes().keySet());
            hasMarks = true;
        }
        newMarks.modes()
                .forEach((tag, modes) -> {
                    int before = marks.getOrDefault(tag, 0);
                    marks.put(tag, newMarks.isComplete() ? modes : before | modes);
                    if ((modes & ~before) != 0 && claims.containsKey(tag)) {
                        dirty.add(tag);
                    }
                });
        revokeWatches(watch -> isMarked(watch.tag, watch.mode));
        marksSeen = newMarks.version();
    }

    private void decide(Decision decision) {
        LocalClaim claim = claims.getOrDefault(decision.tag(), Map.of()).get(decision.claim());
        if (claim == null || claim.state == Claim.State.HELD) {
            return;
        }
        if (decision.isGranted() && claim.state != Claim.State.OBSERVING) {
            claim.state = Claim.State.HELD;
            claim.idleSinceNanos = clock.bootNanos();
            undecided--;
            dirty.add(claim.tag());
        } else {
            // It is in nobody's way at the host, so the next report is soon enough.
            dropQuietly(claim);
        }
        claim.outcome().complete(decision.isGranted() ? Outcome.GRANTED : Outcome.REFUSED);
    }

    /// Drops a claim without causing a report.
    private void dropQuietly(LocalClaim claim) {
        long before = changes;
        drop(claim);
        changes = before;
    }

    private void drop(LocalClaim claim) {
        Map<Long, LocalClaim> onTag = claims.get(claim.tag());
        if (onTag == null || onTag.remove(claim.id) == null) {
            return;
        }
        if (onTag.isEmpty()) {
            claims.remove(claim.tag());
        }
        reservations.remove(claim.tag(), claim);
        if (!lingering.isEmpty()) {
            lingering.remove(claim);
        }
        requests -= claim.isLocal() ? 0 : 1;
        undecided -= claim.state == Claim.State.HELD ? 0 : 1;
        if (claim.isShared) {
            usedNanos = clock.bootNanos();
            changed(claim.tag());
        }
    }

    private void loseLease() {
        if (lease != null) {
            lease.isLost = true;
        }
        for (Map<Long, LocalClaim> onTag : claims.values()) {
            for (LocalClaim claim : onTag.values()) {
                if (claim.state != Claim.State.HELD) {
                    claim.outcome().complete(Outcome.LOST);
                } else if (space == LockSpace.ADVISORY) {
                    claim.owner.advisoryLocksLost();
                }
            }
        }
        revokeWatches(_ -> true);
        lease = null;
        claims.clear();
        reservations.clear();
        marks.clear();
        dirty.clear();
        lingering.clear();
        hasMarks = false;
        marksSeen = 0;
        requests = 0;
        undecided = 0;
        reported = changes;
    }

    private boolean isMarked(LockTag tag, TableLockMode mode) {
        return !marks.isEmpty() && (marks.getOrDefault(tag, 0) & mode.bit()) != 0;
    }

    private void changed(LockTag tag) {
        dirty.add(tag);
        changes++;
    }

    private void lockAll() {
        lock.lockAll();
        lock.forEach(stripe -> {
            if (!stripe.claims.isEmpty()) {
                stripe.claims.forEach(this::insert);
                stripe.claims.clear();
            }
        });
    }

    /// Reads anything but the claims.
    private <T> T peek(Supplier<T> read) {
        try (Stripe<FastPath> _ = lock.lock(Thread.currentThread().threadId())) {
            return read.get();
        }
    }

    private <T> T get(Supplier<T> read) {
        lockAll();
        try {
            return read.get();
        } finally {
            lock.unlockAll();
        }
    }

    private void run(Runnable change) {
        lockAll();
        try {
            change.run();
        } finally {
            lock.unlockAll();
        }
    }
}
