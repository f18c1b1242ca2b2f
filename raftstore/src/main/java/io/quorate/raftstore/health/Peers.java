package io.quorate.raftstore.health;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.health.HeartbeatWire.Relayed;
import io.quorate.raftstore.health.Report.Contact;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.Roster.Sight;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What heartbeats have told a node of the others. Has no clock or network. Safe for several threads.
///
/// A peer is *reached* while it answers this node, and *up* while it answers this node or one that is reached.
final class Peers {
    /// Requests avoid a peer that has missed so many heartbeats. A wrong guess costs only a redirect.
    private static final int UNRESPONSIVE_MISSES = 2;

    private final NodeId self;
    private final PlacementConfig config;
    private final SortedMap<NodeId, Peer> peers = new TreeMap<>();

    /// Every write asks for it, so it is read without the monitor.
    private volatile boolean knowsFullDisk;

    Peers(NodeId self, PlacementConfig config) {
        this.self = self;
        this.config = config;
    }

    synchronized void beginRound(ClusterMap map, long nowNanos) {
        peers.keySet().removeIf(map::isRemoved);
        for (NodeId node : map.members()) {
            if (!node.equals(self)) {
                Peer peer = peer(node);
                peer.beginRound();
                boolean isLost = peer.misses() > 0 && !isReachedByOthers(node, peer, nowNanos);
                peer.lostRounds = isLost ? peer.lostRounds + 1 : 0;
            }
        }
        findFullDisk();
    }

    /// Takes a peer's heartbeat.
    synchronized void heard(NodeId node, Greeting greeting) {
        take(node, greeting).heard();
    }

    /// Takes a peer's answer.
    synchronized void answered(NodeId node, Greeting greeting, long roundTripMicros) {
        take(node, greeting).answered(roundTripMicros);
    }

    /// Takes a report that left its node at that time, unless a later one is known.
    synchronized void learn(NodeId node, Report report, long atNanos) {
        Peer peer = peer(node);
        if (peer.report == null || atNanos - peer.reportNanos >= 0) {
            peer.report = report;
            peer.reportNanos = atNanos;
        }
    }

    /// The recent reports of those nodes, for a peer that does not reach them.
    synchronized List<Relayed> relay(List<NodeId> wanted, long nowNanos) {
        List<Relayed> relayed = new ArrayList<>();
        for (NodeId node : wanted) {
            Peer peer = peers.get(node);
            if (peer != null && peer.report != null && isFresh(peer, nowNanos)) {
                relayed.add(
                        new Relayed(node, Math.max(0, nowNanos - peer.reportNanos), peer.report));
            }
        }
        return relayed;
    }

    synchronized long revisionOf(NodeId node) {
        return peer(node).revision;
    }

    boolean knowsFullDisk() {
        return knowsFullDisk;
    }

    /// Those that missed the last heartbeat.
    Set<NodeId> missing() {
        return select(peer -> peer.misses() > 0);
    }

    Set<NodeId> reached() {
        return select(Peer::isReached);
    }

    Set<NodeId> unresponsive() {
        return select(peer ->
                peer.misses() >= UNRESPONSIVE_MISSES
                        || verdictOf(peer).handicap() == Fault.STALLED_DISK);
    }

    /// Returns the peers within a round trip of this length that answer, have no handicap and are
    /// not stopping.
    Set<NodeId> healthyWithin(long roundTripMicros) {
        return select(peer ->
                peer.isWithin(roundTripMicros)
                        && peer.misses() < UNRESPONSIVE_MISSES
                        && verdictOf(peer).handicap() == null
                        && !peer.stats.isStopping());
    }

    synchronized SortedMap<NodeId, Contact> contacts() {
        SortedMap<NodeId, Contact> contacts = new TreeMap<>();
        peers.forEach((node, peer) -> {
            Contact contact = peer.contact();
            if (contact != null) {
                contacts.put(node, contact);
            }
        });
        return Collections.unmodifiableSortedMap(contacts);
    }

    /// Of the peers that are up.
    synchronized SortedMap<NodeId, Report> reports(long nowNanos) {
        SortedMap<NodeId, Report> reports = new TreeMap<>();
        peers.forEach((node, peer) -> {
            Report report = peer.report;
            if (report != null && (peer.isReached() || isReachedByOthers(node, peer, nowNanos))) {
                reports.put(node, report);
            }
        });
        return reports;
    }

    /// Adds the figures of this node's links to its vitals.
    ///
    /// @param reports as [#reports] gives them
    /// @param isPreferred whether this node is in a preferred zone
    synchronized Figures figures(
            Vitals vitals, SortedMap<NodeId, Report> reports, ClusterMap map, boolean isPreferred) {
        List<NodeId> members = map.members();
        List<Long> roundTrips = new ArrayList<>();
        long delayMicros = 0;
        int broken = 0;
        int unserved = 0;
        for (NodeId node : members) {
            Contact contact = node.equals(self) ? null : peer(node).contact();
            if (contact == null) {
                continue;
            }
            Long micros = contact.roundTripMicros();
            if (micros != null) {
                roundTrips.add(micros);
            }
            Report report = reports.get(node);
            if (report != null && micros != null) {
                boolean isNear = zoneOf(map, node).equals(zoneOf(map, self));
                long distanceMicros = isNear ? 0 : peer(node).distanceMicros(isPreferred);
                delayMicros = Math.max(delayMicros, blamedMicros(micros, report) - distanceMicros);
            }
            if (report != null && (micros == null || report.misses(self))) {
                broken++;
                unserved += report.reachesMajorityOf(members.size()) ? 1 : 0;
            }
        }
        return new Figures(
                vitals, toMajority(roundTrips, members.size()), delayMicros, broken, unserved);
    }

    /// The round trip that both ends of a link have measured; 0 if the peer is about as slow to reach any majority.
    private long blamedMicros(long ownMicros, Report peer) {
        long micros = Math.min(ownMicros, peer.roundTripMicros(self));
        return Judge.WORSE_FACTOR * peer.verdict().figures().majorityMicros() <= micros
                ? micros
                : 0;
    }

    /// The time in which enough peers answer for a majority, or else all that do.
    private static long toMajority(List<Long> roundTrips, int members) {
        return roundTrips.stream().sorted().limit(members / 2).reduce(0L, Math::max);
    }

    synchronized Roster roster(ClusterMap map, Greeting.Stats ownStats, Verdict own) {
        TreeMap<NodeId, Sight> nodes = new TreeMap<>();
        for (NodeRecord node : map.nodes().values()) {
            if (node.isMember()) {
                nodes.put(
                        node.id(),
                        node.id().equals(self)
                                ? new Sight(
                                        node,
                                        Liveness.LIVE,
                                        !own.isOnProbation(),
                                        ownStats,
                                        own.handicap())
                                : sightOf(node));
            }
        }
        return new Roster(nodes);
    }

    private Sight sightOf(NodeRecord node) {
        Peer peer = peer(node.id());
        Verdict verdict = verdictOf(peer);
        Liveness liveness =
                peer.lostRounds * config.lookMillis() >= config.goneMillis()
                        ? Liveness.DEAD
                        : peer.isReached() ? Liveness.LIVE : Liveness.UNREACHABLE;
        return new Sight(
                node,
                liveness,
                peer.isSteady() && !verdict.isOnProbation(),
                peer.stats,
                verdict.handicap());
    }

    /// The others take some rounds to miss a node that has died, so its own report must be recent too.
    private boolean isReachedByOthers(NodeId node, Peer peer, long nowNanos) {
        return isFresh(peer, nowNanos)
                && peers.values().stream()
                        .anyMatch(other ->
                                other.isReached()
                                        && other.report != null
                                        && other.report.reaches(node));
    }

    private boolean isFresh(Peer peer, long nowNanos) {
        return peer.report != null
                && nowNanos - peer.reportNanos < Peer.MISSES_MAX * 1_000_000L * config.lookMillis();
    }

    private Peer take(NodeId node, Greeting greeting) {
        Peer peer = peer(node);
        boolean hadRoom = peer.stats.hasRoom();
        peer.stats = greeting.stats();
        peer.revision = greeting.revision();
        if (hadRoom != peer.stats.hasRoom()) {
            findFullDisk();
        }
        return peer;
    }

    private void findFullDisk() {
        knowsFullDisk = !select(peer -> !peer.stats.hasRoom()).isEmpty();
    }

    private synchronized Set<NodeId> select(Predicate<Peer> condition) {
        Set<NodeId> nodes = new TreeSet<>();
        peers.forEach((node, peer) -> {
            if (condition.test(peer)) {
                nodes.add(node);
            }
        });
        return nodes;
    }

    private Peer peer(NodeId node) {
        return peers.computeIfAbsent(node, _ -> new Peer());
    }

    private static Verdict verdictOf(Peer peer) {
        return peer.report == null ? Verdict.NONE : peer.report.verdict();
    }

    private static String zoneOf(ClusterMap map, NodeId node) {
        @Nullable NodeRecord known = map.nodes().get(node);
        return known == null ? "" : known.zone();
    }
}
