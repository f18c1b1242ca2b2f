package io.quorate.raftstore.internal.health;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.ReplicaSet;
import io.quorate.raftstore.internal.health.HealthFacts.Member;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import io.quorate.raftstore.internal.health.HealthReport.Loss;
import io.quorate.raftstore.internal.health.HealthReport.Survival;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Judges a cluster's health. Every answer is a pure function of the [HealthFacts].
///
/// A group *can commit* if a majority of its voters run, are up to date, have room on their disks,
/// and are connected with one of them, which can lead. The cluster *survives* the loss of some nodes
/// if every group can commit without them. Groups whose leader has not described them may have their
/// replicas on any nodes, so a loss that stops only some of those choices has an unknown outcome.
public final class HealthJudgement {
    private static final int REPLICAS = PlacementConfig.STANDARD.replicas();

    private final HealthFacts facts;
    private final SortedMap<NodeId, Member> members = new TreeMap<>();
    private final List<ReplicaSet> sets = new ArrayList<>();
    private final boolean knowsAllGroups;

    /// The members that cannot take part in a commit.
    private final Set<NodeId> out = new HashSet<>();

    /// The groups that cannot commit even if no member is out.
    private int stoppedAnyway;

    /// The other sets, under each voter that is up to date. A loss is judged by its nodes' sets
    /// alone, since a large cluster has nearly as many sets as regions.
    private final Map<NodeId, List<ReplicaSet>> setsByVoter = new HashMap<>();

    public HealthJudgement(HealthFacts facts) {
        this.facts = facts;
        for (Member member : facts.members()) {
            members.put(member.id(), member);
            sets.addAll(Objects.requireNonNullElse(member.led(), List.of()));
            if (hasFailed(member) || member.state() == State.STOPPING || member.isDiskFull()) {
                out.add(member.id());
            }
        }
        sets.forEach(this::index);
        // Nobody reports a group whose replicas are all on silent nodes.
        knowsAllGroups =
                !sets.isEmpty()
                        && ids(member -> member.led() == null).isEmpty()
                        && ids(member -> !member.state().isAnswering()).size() < REPLICAS;
    }

    private void index(ReplicaSet set) {
        if (canCommit(set, Set.of())) {
            for (NodeId voter : set.upToDate()) {
                setsByVoter.computeIfAbsent(voter, _ -> new ArrayList<>()).add(set);
            }
        } else {
            stoppedAnyway += set.groups();
        }
    }

    public HealthReport report() {
        List<Loss> nodeLosses = new ArrayList<>();
        Map<Integer, String> stopRisks = new TreeMap<>();
        for (Member member : members.values()) {
            NodeId id = member.id();
            if (member.state().isAnswering()) {
                nodeLosses.add(loss(String.valueOf(id.value()), List.of(id)));
            }
            stopRisks.put(id.value(), Objects.requireNonNullElse(riskOfStopping(id), ""));
        }
        List<Loss> zoneLosses = new ArrayList<>();
        zones().forEach((zone, nodes) -> zoneLosses.add(loss(zone, nodes)));
        return new HealthReport(
                level(),
                "%d of %d members live, %d under-replicated and %d unavailable regions"
                        .formatted(live(), members.size(), underReplicated(), unavailable()),
                reasons(),
                spareNodes(nodeLosses),
                nodeLosses,
                zoneLosses,
                stopRisks,
                facts.copies().stream().map(HealthReport.Progress::of).toList());
    }

    public Level level() {
        if (isUnavailable()) {
            return Level.UNAVAILABLE;
        }
        return underReplicated() > 0 || !reasons().isEmpty() ? Level.DEGRADED : Level.HEALTHY;
    }

    private boolean isUnavailable() {
        return facts.hasCommitFailed() || unavailable() > 0 || lacksMajority();
    }

    /// Whether at least half of the members are stalled or do not answer.
    public boolean lacksMajority() {
        return !members.isEmpty() && 2 * ids(HealthJudgement::hasFailed).size() >= members.size();
    }

    /// Whether no failed node or link can have taken any group's majority. A commit that takes long
    /// is then slow, and will end.
    public boolean keepsMajorities() {
        Set<NodeId> failed = Set.copyOf(ids(HealthJudgement::hasFailed));
        return !isUnavailable() && survivalWithout(failed) == Survival.SURVIVED;
    }

    public int live() {
        return ids(member -> member.state() == State.LIVE).size();
    }

    public int underReplicated() {
        return members.values().stream().mapToInt(Member::underReplicated).sum();
    }

    public int unavailable() {
        return members.values().stream().mapToInt(Member::unavailable).sum();
    }

    /// Counts the zones that the cluster cannot lose although it has members outside them.
    public long criticalZones() {
        return zones().values().stream()
                .filter(nodes -> nodes.size() < members.size())
                .filter(nodes -> survivalOfLosing(nodes) == Survival.NOT_SURVIVED)
                .count();
    }

    private List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        for (State state : State.values()) {
            List<NodeId> nodes = ids(member -> member.state() == state);
            if (state != State.LIVE && !nodes.isEmpty()) {
                reasons.add(
                        nodesAre(nodes)
                                + (state == State.UNREACHABLE ? "not answering" : state.label()));
            }
        }
        members.values().forEach(member -> reasons.addAll(member.problems()));
        Set<NodeId> outWithRoom = new HashSet<>(out);
        ids(Member::isDiskFull).forEach(outWithRoom::remove);
        int withoutRoom = stoppedWithout(out) - stoppedWithout(outWithRoom);
        if (withoutRoom > 0) {
            reasons.add("full disks stop the writes to " + regions(withoutRoom));
        }
        if (members.size() < REPLICAS && underReplicated() > 0) {
            reasons.add("three replicas need three nodes: add nodes with `quorate node --join`");
        }
        return reasons.stream().distinct().toList();
    }

    /// A planned stop asks for more than survival: the other members must be whole, so that two
    /// drains never overlap. The only member may stop, since no wait would make that safer.
    private @Nullable String riskOfStopping(NodeId node) {
        for (Member other : members.values()) {
            if (!other.id().equals(node) && other.state() != State.LIVE) {
                return "node " + other.id().value() + " is " + other.state().label();
            }
        }
        String brokenLink = brokenLinkWithout(Set.of(node));
        if (brokenLink != null) {
            return brokenLink;
        }
        if (members.size() == 2) {
            return "the other node alone is no majority";
        }
        int lacking = underReplicated() + unavailable();
        if (lacking > 0) {
            return "regions lack replicas that are up to date (" + lacking + ")";
        }
        // Writes that full disks have already stopped are no reason to keep a node running.
        Set<NodeId> gone = outAnd(List.of(node));
        boolean stopsMore =
                stoppedWithout(gone) > stoppedWithout(out)
                        || (!out.contains(node)
                                && undescribedWithout(gone) != Survival.SURVIVED
                                && undescribedWithout(out) != Survival.NOT_SURVIVED);
        return stopsMore && members.size() > 1 ? consequenceOfLosing(List.of(node)) : null;
    }

    private Loss loss(String subject, List<NodeId> lost) {
        Survival survival = survivalOfLosing(lost);
        return new Loss(
                subject,
                survival,
                survival == Survival.SURVIVED ? null : consequenceOfLosing(lost));
    }

    private Survival survivalOfLosing(List<NodeId> lost) {
        return isUnavailable() ? Survival.NOT_SURVIVED : survivalWithout(outAnd(lost));
    }

    private String consequenceOfLosing(List<NodeId> lost) {
        if (isUnavailable()) {
            return "the cluster is already unavailable";
        }
        Set<NodeId> gone = outAnd(lost);
        String consequence;
        if (undescribedWithout(gone) == Survival.NOT_SURVIVED) {
            consequence = "no region could commit";
        } else if (stoppedWithout(gone) > 0) {
            consequence = regions(stoppedWithout(gone)) + " could not commit";
        } else {
            consequence = "regions whose replicas are not known might not commit";
        }
        List<NodeId> full = ids(member -> member.isDiskFull() && !lost.contains(member.id()));
        return full.isEmpty()
                ? consequence
                : consequence
                        + ", because the disk of node "
                        + full.getFirst().value()
                        + " is full";
    }

    private int spareNodes(List<Loss> nodeLosses) {
        if (nodeLosses.isEmpty()
                || nodeLosses.stream().anyMatch(loss -> loss.survival() != Survival.SURVIVED)) {
            return 0;
        }
        // Counting voters would overlook the links, so only the single losses above are certain.
        if (!knowsAllGroups || brokenLinkWithout(out) != null) {
            return 1;
        }
        return sets.stream()
                .mapToInt(set -> working(set, out).size() - majorityOf(set.voters().size()))
                .min()
                .orElse(1);
    }

    private Survival survivalWithout(Set<NodeId> gone) {
        return stoppedWithout(gone) > 0 ? Survival.NOT_SURVIVED : undescribedWithout(gone);
    }

    /// Counts the described groups that cannot commit without these nodes.
    private int stoppedWithout(Set<NodeId> gone) {
        int stopped = stoppedAnyway;
        Set<NodeId> counted = new HashSet<>();
        for (NodeId node : gone) {
            for (ReplicaSet set : setsByVoter.getOrDefault(node, List.of())) {
                if (Collections.disjoint(counted, set.upToDate()) && !canCommit(set, gone)) {
                    stopped += set.groups();
                }
            }
            counted.add(node);
        }
        return stopped;
    }

    private boolean canCommit(ReplicaSet set, Set<NodeId> gone) {
        List<Member> working = working(set, gone);
        for (Member leader : working) {
            long reached =
                    working.stream()
                            .filter(each -> !leader.disconnected().contains(each.id()))
                            .count();
            if (reached >= majorityOf(set.voters().size())) {
                return true;
            }
        }
        return false;
    }

    private List<Member> working(ReplicaSet set, Set<NodeId> gone) {
        List<Member> working = new ArrayList<>();
        for (NodeId id : set.upToDate()) {
            Member member = members.get(id);
            if (member != null && !gone.contains(id)) {
                working.add(member);
            }
        }
        return working;
    }

    /// Judges the groups that no leader has described, whichever members hold their replicas.
    private Survival undescribedWithout(Set<NodeId> gone) {
        if (knowsAllGroups) {
            return Survival.SURVIVED;
        }
        int replicas = Math.min(REPLICAS, members.size());
        if (members.size() - gone.size() < majorityOf(replicas)) {
            return Survival.NOT_SURVIVED;
        }
        boolean isCertain =
                gone.size() <= replicas - majorityOf(replicas)
                        && underReplicated() == 0
                        && brokenLinkWithout(gone) == null;
        return isCertain ? Survival.SURVIVED : Survival.UNKNOWN;
    }

    /// Describes a broken link between two nodes that are not among these; null if there is none.
    private @Nullable String brokenLinkWithout(Set<NodeId> gone) {
        for (Member member : members.values()) {
            for (NodeId peer : member.disconnected()) {
                if (!gone.contains(member.id()) && !gone.contains(peer)) {
                    return "the link between nodes %d and %d is broken"
                            .formatted(member.id().value(), peer.value());
                }
            }
        }
        return null;
    }

    /// Returns the members of each zone. A node in `eu/a` is also in `eu`.
    private SortedMap<String, List<NodeId>> zones() {
        SortedMap<String, List<NodeId>> zones = new TreeMap<>();
        for (Member member : members.values()) {
            String zone = member.zone();
            for (int end = zone.length(); end > 0; end = zone.lastIndexOf('/', end - 1)) {
                zones.computeIfAbsent(zone.substring(0, end), _ -> new ArrayList<>())
                        .add(member.id());
            }
        }
        return zones;
    }

    private Set<NodeId> outAnd(Collection<NodeId> lost) {
        Set<NodeId> gone = new HashSet<>(out);
        gone.addAll(lost);
        return gone;
    }

    private List<NodeId> ids(Predicate<Member> which) {
        return members.values().stream().filter(which).map(Member::id).toList();
    }

    private static boolean hasFailed(Member member) {
        return !member.state().isAnswering() || member.state() == State.STALLED;
    }

    private static int majorityOf(int voters) {
        return voters / 2 + 1;
    }

    private static String regions(int count) {
        return count == 1 ? "1 region" : count + " regions";
    }

    private static String nodesAre(List<NodeId> nodes) {
        List<String> ids = nodes.stream().map(id -> String.valueOf(id.value())).toList();
        if (ids.size() == 1) {
            return "node " + ids.getFirst() + " is ";
        }
        String allButLast = String.join(", ", ids.subList(0, ids.size() - 1));
        return "nodes " + allButLast + " and " + ids.getLast() + " are ";
    }
}
