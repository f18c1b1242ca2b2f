package io.quorate.sql.lock.host;

import io.quorate.common.env.NodeId;
import io.quorate.sql.lock.host.LockQueue.Entry;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.rpc.LockNews;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.sql.lock.rpc.LockSync.Marks;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The locks of one space during one term of the host. A pure state machine: its owner supplies time, replication and
/// mutual exclusion.
///
/// Invariants:
/// - nothing is granted while a lease's claims are unknown;
/// - a mode that conflicts with a weak one is granted only after every lease has acknowledged the mark;
/// - a lease's locks go only after its removal is replicated, and, unless it left, after its end by both the oracle's
///   time and the host's clock.
final class LockTable {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// The host must itself have been running that long while a lease was silent. Otherwise a pause of the host would
    /// revoke leases whose renewals are waiting in its sockets.
    private static final long SUSPICION_NANOS = 500 * NANOS_PER_MILLI;

    /// An expired lease that is in nobody's way stays that long.
    private static final long ABANDONED_NANOS = 60_000 * NANOS_PER_MILLI;

    private final LockSpace space;
    private final long term;
    private final Map<Long, Member> members = new TreeMap<>();
    private final Map<LockTag, LockQueue> queues = new HashMap<>();
    private final Set<LockQueue> contended = new LinkedHashSet<>();
    private final Map<LockTag, Integer> marks = new LinkedHashMap<>();

    /// The members for which there is news.
    private final Set<Member> toWake = new LinkedHashSet<>();

    private long marksVersion = 1;

    /// The last version that added a mode to a mark.
    private long marksWidened;

    private boolean areMarksComplete;

    /// No transaction commits after this under a lease that is no longer a member.
    private Timestamp endedBy;

    /// The latest timestamp that was drawn for a report.
    private Timestamp latest;

    /// What the nodes have reported in this term.
    private SchemaHint schema = SchemaHint.NONE;

    /// A moment by the oracle and by the host's clock.
    ///
    /// @param slackNanos how much longer a live node may be silent, since its report can wait for a slow write
    record Now(Timestamp time, long nanos, long slackNanos) {}

    /// @param inherited the leases of earlier terms
    /// @param now any moment of this term, so that none of those leases was renewed later
    LockTable(LockSpace space, long term, List<Lease> inherited, Now now) {
        this.space = space;
        this.term = term;
        endedBy = term == 1 ? Timestamp.ZERO : now.time();
        latest = now.time();
        for (Lease lease : inherited) {
            if (lease.space() == space.code()) {
                Member member = new Member(lease);
                renew(member, now);
                members.put(lease.id(), member);
                toWake.add(member);
            }
        }
    }

    long term() {
        return term;
    }

    LockHost.Leases leases() {
        return new LockHost.Leases(
                members.values().stream().map(member -> member.lease).toList(), endedBy);
    }

    /// The nodes whose leases have not run out, so that their locks still bind others.
    List<NodeId> leasedNodes(Now now) {
        return members.values().stream()
                .filter(member ->
                        !member.isEnding && silentNanos(member, now) <= space.leaseNanos())
                .map(member -> member.lease.node())
                .toList();
    }

    private static long silentNanos(Member member, Now now) {
        return now.nanos() - member.renewedNanos - now.slackNanos();
    }

    /// Admits a lease that has been replicated.
    Reply join(Lease lease, LockSync sync, Now now) {
        Member member = new Member(lease);
        member.isKnown = true;
        member.marksSeen = marksVersion;
        members.put(lease.id(), member);
        renew(member, now);
        checkMarksComplete();
        return replyTo(member, 0, sync.schema() != null, now);
    }

    Reply report(LockSync sync, Now now) {
        Member member = members.get(sync.lease());
        if (member == null || member.isEnding) {
            return new Reply.Revoked();
        }
        if (sync.term() != term) {
            return new Reply.NewTerm(term);
        }
        renew(member, now);
        // A report without a hint may release the locks of any commit within its lease.
        SchemaHint reported = sync.schema();
        schema = schema.merge(reported != null ? reported : SchemaHint.uncertain(member.until));
        if (sync.sequence() > member.sequence) {
            member.sequence = sync.sequence();
            boolean unblocksAll = !member.isKnown || member.marksSeen < marksWidened;
            member.isKnown = true;
            member.marksSeen = Math.max(member.marksSeen, sync.marksSeen());
            Set<LockQueue> changed = new LinkedHashSet<>();
            sync.claims().forEach((tag, claims) -> changed.add(replace(member, tag, claims)));
            if (unblocksAll) {
                changed.addAll(contended);
            }
            checkMarksComplete();
            changed.forEach(this::decide);
        }
        return replyTo(member, sync.marksSeen(), reported != null, now);
    }

    /// Marks the leases that should be removed in view of a report, and returns them.
    List<Long> endLeases(LockSync sync, Now now) {
        List<Long> ending = new ArrayList<>();
        for (Member member : members.values()) {
            if (member.lease.id() == sync.lease()) {
                member.isEnding |= sync.intent() == LockSync.Intent.LEAVE;
            } else if (hasExpired(member, now)) {
                member.isEnding |=
                        sync.intent() == LockSync.Intent.PROCEED
                                || now.nanos() - member.renewedNanos > ABANDONED_NANOS;
            }
            if (member.isEnding) {
                ending.add(member.lease.id());
                endedBy = Timestamp.max(endedBy, Timestamp.min(member.until, now.time()));
            }
        }
        return ending;
    }

    private boolean hasExpired(Member member, Now now) {
        long silentNanos = silentNanos(member, now);
        if (!member.isSuspected && silentNanos > space.leaseNanos() / 2) {
            member.isSuspected = true;
            member.suspectedNanos = now.nanos();
        }
        return silentNanos > space.leaseNanos()
                && now.time().isAfter(member.until)
                && now.nanos() - member.suspectedNanos >= SUSPICION_NANOS;
    }

    /// Releases the locks of leases whose removal has been replicated.
    void removed(List<Long> leases) {
        Set<LockQueue> changed = new LinkedHashSet<>(contended);
        for (long lease : leases) {
            Member member = members.remove(lease);
            if (member != null) {
                toWake.remove(member);
                for (LockTag tag : List.copyOf(member.entries.keySet())) {
                    changed.add(replace(member, tag, List.of()));
                }
            }
        }
        checkMarksComplete();
        changed.forEach(this::decide);
    }

    /// Whom a session waits for; empty if it does not wait, or only for nodes to report or to give up a reservation.
    List<Blocker> blockersOf(int session, boolean wholeQueue) {
        Set<Blocker> blockers = new LinkedHashSet<>();
        for (LockQueue queue : contended) {
            for (Entry request : queue.waiters()) {
                if (request.claim.session() == session && !isSuperseded(request.member)) {
                    queue.holdersAgainst(request).stream()
                            .filter(holder -> !isSuperseded(holder.member))
                            .filter(holder -> !holder.isReservation())
                            .forEach(holder ->
                                    blockers.add(new Blocker.Holder(holder.claim.session())));
                    queue.requestsAgainst(request, wholeQueue).stream()
                            .filter(ahead -> !isSuperseded(ahead.member))
                            .forEach(
                                    each -> blockers.add(new Blocker.Queued(each.claim.session())));
                }
            }
        }
        return List.copyOf(blockers);
    }

    /// Returns the news that has arisen since the last call, for the newest lease of each node.
    Map<NodeId, LockNews> takeNews() {
        if (toWake.isEmpty()) {
            return Map.of();
        }
        Map<NodeId, LockNews> news = new TreeMap<>();
        for (Member member : members.values()) {
            if (toWake.contains(member)) {
                news.put(
                        member.lease.node(),
                        new LockNews(space, stateFor(member, member.marksSeen, true, latest)));
            }
        }
        toWake.clear();
        return news;
    }

    private void renew(Member member, Now now) {
        Timestamp until = Timestamp.of(now.time().millis() + space.leaseMillis(), 0);
        member.until = Timestamp.max(member.until, until);
        member.renewedNanos = now.nanos();
        member.isSuspected = false;
        latest = Timestamp.max(latest, now.time());
    }

    private Reply replyTo(Member member, long marksSeen, boolean withHint, Now now) {
        toWake.remove(member);
        return stateFor(member, marksSeen, withHint, now.time());
    }

    /// The hint also covers the commits under leases that were revoked, or of an earlier term.
    private Reply.Renewed stateFor(Member member, long marksSeen, boolean withHint, Timestamp now) {
        List<LockTag> recalled =
                contended.stream()
                        .filter(queue -> member.equals(queue.reserver()))
                        .map(queue -> queue.tag)
                        .toList();
        return new Reply.Renewed(
                member.lease.id(),
                term,
                now,
                member.until,
                marksSeen == marksVersion
                        ? null
                        : new Marks(
                                marksVersion,
                                areMarksComplete,
                                Collections.unmodifiableMap(new LinkedHashMap<>(marks))),
                !member.isKnown || member.marksSeen < marksWidened,
                List.copyOf(member.decisions.values()),
                withHint ? schema.merge(SchemaHint.uncertain(endedBy)) : null,
                recalled.isEmpty() ? null : recalled);
    }

    /// Makes `claims` all that a member has on a tag.
    private LockQueue replace(Member member, LockTag tag, List<Claim> claims) {
        LockQueue queue = queues.computeIfAbsent(tag, LockQueue::new);
        Map<Long, Entry> before = member.entries.getOrDefault(tag, new LinkedHashMap<>());
        Map<Long, Entry> after = new LinkedHashMap<>();
        List<Entry> added = new ArrayList<>();
        for (Claim claim : claims) {
            Entry entry = before.remove(claim.id());
            if (entry == null) {
                entry = new Entry(member, claim);
                added.add(entry);
            } else if (claim.state() == Claim.State.HELD) {
                member.decisions.remove(claim.id());
            }
            entry.claim = claim;
            after.put(claim.id(), entry);
        }
        before.forEach((id, gone) -> {
            queue.remove(gone);
            member.decisions.remove(id);
        });
        for (Entry entry : added) {
            if (entry.claim.state() == Claim.State.HELD) {
                queue.addHolder(entry);
            } else {
                queue.addRequest(entry);
            }
        }
        if (after.isEmpty()) {
            member.entries.remove(tag);
        } else {
            member.entries.put(tag, after);
        }
        return queue;
    }

    private void decide(LockQueue queue) {
        updateMark(queue);
        if (members.values().stream().allMatch(member -> member.isKnown)) {
            boolean isMarkSeen =
                    members.values().stream().allMatch(each -> each.marksSeen >= queue.markedAt);
            queue.decide(isMarkSeen, toWake::add);
            updateMark(queue);
        }
        if (queue.waiters().isEmpty()) {
            contended.remove(queue);
        } else {
            contended.add(queue);
            Member reserver = queue.reserver();
            if (reserver != null) {
                toWake.add(reserver);
            }
        }
        if (queue.isEmpty()) {
            queues.remove(queue.tag);
        }
    }

    private void updateMark(LockQueue queue) {
        int modes = queue.markedModes();
        int before = marks.getOrDefault(queue.tag, 0);
        if (modes == before) {
            return;
        }
        marksVersion++;
        if (modes == 0) {
            marks.remove(queue.tag);
        } else {
            marks.put(queue.tag, modes);
        }
        if ((modes & ~before) != 0) {
            marksWidened = marksVersion;
            queue.markedAt = marksVersion;
            wakeAll();
        }
    }

    /// The sessions of a superseded lease are gone, so its unknown locks need not keep statements waiting. Strong
    /// locks still wait for its end, since its last commits may be under way.
    private void checkMarksComplete() {
        if (!areMarksComplete
                && members.values().stream().allMatch(each -> each.isKnown || isSuperseded(each))) {
            areMarksComplete = true;
            marksVersion++;
            wakeAll();
        }
    }

    /// Whether its node has reported under a later lease.
    private boolean isSuperseded(Member member) {
        return members.values().stream()
                .anyMatch(other ->
                        other.sequence > 0
                                && other.lease.id() > member.lease.id()
                                && other.lease.node().equals(member.lease.node()));
    }

    private void wakeAll() {
        toWake.addAll(members.values());
    }
}
