package io.quorate.raftstore.placement.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.Unpinned;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.StoreReport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The next step for one group.
///
/// Members are `1 2 3 learner 4`, or `1 2 4 from 1 2 3` while they change; the first voter leads. Nodes are `1 2? 3!`:
/// the second unreachable, the third dead. `4-` is decommissioning, `5#` has no room, and `6a` is in zone a.
class SchedulerTest {
    private static final GroupId GROUP = new GroupId(2);
    private static final KeySpan ALL = new KeySpan(ByteSlice.EMPTY, null);

    @ParameterizedTest(name = "{0} on {1}: {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 2 3              | 1 2 3            | nothing
                    1 2 3              | 1 2 3 4          | nothing
                    1                  | 1                | nothing
                    # A missing voter is added as a learner, then promoted.
                    1 2                | 1 2 3            | learner 3
                    1 2 learner 3      | 1 2 3            | voter 3
                    1 2                | 1 2 3?           | nothing
                    1 2                | 1 2 3!           | nothing
                    1                  | 1 2 3            | learner 2
                    1 2                | 1 2 3# 4         | learner 4
                    1 2                | 1 2 3- 4         | learner 4
                    # A dead voter leaves only in the change that brings its successor.
                    1 2 3              | 1 2 3!           | nothing
                    1 2 3              | 1 2 3! 4         | learner 4
                    1 2 3              | 1 2 3? 4         | nothing
                    1 2 3 learner 4    | 1 2 3! 4         | replace 3 4
                    1 2 3              | 1 2 4            | learner 4
                    1 2 3 learner 4    | 1 2 4            | replace 3 4
                    1 2 3 learner 4    | 1 2 3? 4         | replace 3 4
                    1 2 learner 4      | 1 2! 3! 4        | voter 4
                    # A learner that does not come leaves, unless there is no other.
                    1 2 learner 4      | 1 2 3 4!         | remove 4
                    1 2 learner 4      | 1 2 3 4?         | remove 4
                    1 2 learner 3      | 1 2 3?           | nothing
                    1 2 3 learner 4    | 1 2 3 4?         | remove 4
                    1 2 3 learner 4    | 1 2 3 4-         | remove 4
                    # One change at a time.
                    1 2 4 from 1 2 3   | 1 2 3! 4         | nothing
                    # Surplus voters leave, the unhealthy first, and never the majority of the live ones.
                    1 2 3 4 5          | 1 2 3 4? 5       | remove 4
                    1 2 3 4 5          | 1 2 3- 4? 5?     | nothing
                    # Decommissioning: a leader hands over first, if anybody can take over.
                    1 2 3              | 1 2 3- 4         | learner 4
                    1 2 3              | 1 2 3-           | nothing
                    1 2 3              | 1- 2- 3 4 5      | leader 3
                    1 2 3              | 1- 2- 3- 4 5 6   | learner 4
                    1 2 3 learner 4    | 1- 2- 3- 4 5 6   | replace 2 4
                    1 2 3 learner 4    | 1 2- 3! 4        | replace 3 4
                    # Zones.
                    1 2                | 1a 2b 3a 4c      | learner 4
                    1 2                | 1a 2b 3a 4c?     | learner 3
                    1 2 3              | 1a 2b 3a 4c      | learner 4
                    1 2 3 learner 4    | 1a 2b 3a 4c      | replace 3 4
                    1 2 3              | 1a 2b 3a 4b      | nothing
                    1 2 3              | 1a 2b 3c! 4a 5c  | learner 5
                    1 2 3 learner 4    | 1a 2b 3c 4a      | remove 4
                    # Zones are spread level by level.
                    1 2                | 1a/x 2b/x 3a/y 4c/x | learner 4
                    1 2                | 1a/x 2b/x 3a/x 4a/y | learner 4
                    1 2 3              | 1a/x 2a/y 3b/x 4c/x | learner 4
                    1 2 3 learner 4    | 1a/x 2a/y 3b/x 4c/x | replace 2 4
                    1 2                | 1a 2b 3a/x 4ab   | learner 4
                    """)
    void nextStep(String members, String nodes, String expected) {
        assertThat(describe(stateUnder(PlacementRules.NONE, nodes, report(members))))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} on {1}: {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 2 3           | 1e/x 2e/x 3e/y 4u         | nothing
                    1 2 3           | 1e/x 2e/y 3u 4e/x         | learner 4
                    1 2 3 learner 4 | 1e/x 2e/y 3u 4e/x         | replace 3 4
                    1 2 3 learner 4 | 1e/x 2e/x 3e/y 4u         | remove 4
                    1 2 3           | 1e 2e 3e! 4u 5e           | learner 5
                    # A node in the zone that is expected back is waited for.
                    1 2 3           | 1e 2e 3e! 4u 5e?          | nothing
                    1 2             | 1e 2e 3e? 4u              | nothing
                    # A rule that cannot be met removes no voter, and adds none outside.
                    1 2 3           | 1e 2e 3u                  | nothing
                    1 2             | 1e 2e 3u                  | nothing
                    1 2 learner 3   | 1e 2e 3u                  | remove 3
                    1 2 3           | 1e 2e 3e! 4u              | nothing
                    1 2 3           | 1e 2e 3e# 4u              | nothing
                    1 2 3           | 1e 2e 3e! 4u 5e#          | nothing
                    1 2 3           | 1a 2a 3a 4b 5c            | nothing
                    1 2 3           | 1a 2a 3a! 4a 5c           | nothing
                    """)
    void nextStepOfAGroupConfinedToZoneE(String members, String nodes, String expected) {
        PlacementRule rule = new PlacementRule(0, List.of("e"), null);
        PlacementRules rules = new PlacementRules(List.of(), rule, Map.of(), List.of());
        assertThat(describe(stateUnder(rules, nodes, report(members)))).isEqualTo(expected);
    }

    @Test
    void aGroupStaysInItsZonesWhileTheRulesAreUnknown() {
        assertThat(describe(stateUnder(null, "1e 2e 3e 4u", report("1 2 3")))).isEqualTo("nothing");
        assertThat(describe(stateUnder(null, "1e 2e 3e! 4u 5e", report("1 2 3"))))
                .isEqualTo("learner 5");
    }

    @Test
    void aPolicyAddsVotersAndAnUnknownOneRemovesNone() {
        PlacementRules five =
                new PlacementRules(
                        List.of(),
                        PlacementRule.DEFAULT,
                        Map.of(
                                ByteSlice.utf8("t1"),
                                PlacementRule.DEFAULT.withReplicas(5),
                                ByteSlice.utf8("t2"),
                                PlacementRule.DEFAULT),
                        List.of());
        assertThat(plan("1 2 3 4 5", five, report("1 2 3"))).isEqualTo("learner 4");
        assertThat(plan("1 2 3 4 5", five, report("1 2 3 4 5"))).isEqualTo("nothing");
        assertThat(plan("1 2 3 4 5", null, report("1 2 3 4 5"))).isEqualTo("nothing");
        assertThat(five.ruleOf(new KeySpan(ByteSlice.EMPTY, ByteSlice.utf8("t1"))).replicas())
                .isZero();
        assertThat(five.ruleOf(new KeySpan(ByteSlice.utf8("t2"), null)).replicas()).isZero();
    }

    @Test
    void aFreshPinBringsAReplicaToItsTarget() {
        assertThat(plan("1 2 3 4", null, report("1 2 3"), pin(4, 1_000))).isEqualTo("learner 4");
        assertThat(plan("1 2 3 4", null, report("1 2 3"), pin(4, 90_000))).isEqualTo("nothing");
        assertThat(plan("1 2 3 4", null, report("1 2 3"), pin(4, 9_000), pin(1, 1_000)))
                .isEqualTo("nothing");
    }

    @ParameterizedTest(name = "{0} on {1}: {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 2 3           | 1 2 3 4 5 6  | nothing
                    2 3 4           | 1 2 3 4 5 6  | learner 1
                    2 3 4 learner 1 | 1 2 3 4 5 6  | replace 4 1
                    4 2 3           | 1 2 3 4 5 6  | leader 2
                    4 5 6           | 1 2 3 4 5 6  | learner 1
                    4 5 6 learner 1 | 1 2 3 4 5 6  | replace 5 1
                    4 5 6           | 1 2 3? 4 5 6 | nothing
                    """)
    void aPartnerMovesToTheNodesOfItsNeighbour(String partner, String nodes, String expected) {
        NodeId one = new NodeId(1);
        GroupReport anchor =
                new GroupReport(
                        new GroupId(GROUP.value() + 1),
                        one,
                        1,
                        members("1 2 3"),
                        ALL,
                        0,
                        true,
                        GROUP);
        StoreReport ofAnchor =
                new StoreReport(one, List.of(anchor), List.of(), List.of(), List.of(), sizes(1));
        assertThat(plan(nodes, PlacementRules.NONE, ofAnchor, report(partner))).isEqualTo(expected);
    }

    @Test
    void aPinThatItsTargetReportsBringsTheLeaderBackUnlessItWasReleased() {
        StoreReport held = pin(2, 86_400_000);
        assertThat(plan("1 2 3", null, report("1 2 3"), held)).isEqualTo("leader 2");
        assertThat(plan("1 2- 3", null, report("1 2 3"), held)).isEqualTo("nothing");
        assertThat(plan("1 2 3", null, report("1 2 3"), pin(3, 90_000))).isEqualTo("nothing");
        assertThat(
                        plan(
                                "1 2 3",
                                null,
                                report("1 2 3"),
                                held,
                                pin(Unpinned.ANYWHERE.value(), 1_000)))
                .isEqualTo("nothing");
    }

    @Test
    void aReplicaThatMissedItsRemovalIsEvicted() {
        StoreReport stale =
                new StoreReport(
                        new NodeId(4),
                        List.of(),
                        List.of(GROUP),
                        List.of(),
                        ids("1 2 4"),
                        sizes(0));
        assertThat(plan("1 2 3 4", null, report("1 2 3"), stale)).isEqualTo("evict 4");
    }

    @Test
    void aNodeIsDrainedOnlyWhenEveryKeyHasALeaderWithoutIt() {
        StoreReport lagging =
                new StoreReport(
                        new NodeId(2),
                        List.of(),
                        List.of(GROUP),
                        List.of(),
                        ids("1 2 4"),
                        sizes(0));
        StoreReport firstHalf = report("1 2 3", new KeySpan(ByteSlice.EMPTY, ByteSlice.utf8("m")));
        StoreReport secondHalf = report("2 1 3", new KeySpan(ByteSlice.utf8("m"), null));
        assertThat(state("1 2 3 4-", null, firstHalf, secondHalf).drained()).isEqualTo(ids("4"));
        assertThat(state("1 2 3 4-", null, firstHalf).drained()).isEmpty();
        assertThat(state("1 2 3 4-", null, secondHalf).drained()).isEmpty();
        assertThat(state("1 2 3 4-", null, report("1 2 3 learner 4")).drained()).isEmpty();
        assertThat(state("1 2 3 4-", null, report("1 2 3"), lagging).drained()).isEmpty();
    }

    @ParameterizedTest(name = "{0} on {1}: {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 2 3              | 1# 2 3        | 2 3
                    1 2 3 learner 4    | 1# 2 3 4      | 2 3
                    1 2 3              | 1# 2? 3       | 3
                    1 2 3              | 1# 2# 3       | 3
                    1 2 3              | 1# 2- 3       | 3
                    1 2 3              | 1# 2- 3!      | 2
                    1 2 3              | 1# 2# 3!      | nobody
                    """)
    void groupsOfNodeOneAreInheritedBy(String members, String nodes, String expected) {
        String heirs =
                IntStream.range(0, 4)
                        .mapToObj(
                                group -> roster(nodes).heir(members(members), new NodeId(1), group))
                        .map(heir -> heir == null ? "nobody" : String.valueOf(heir.value()))
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(" "));
        assertThat(heirs).isEqualTo(expected);
    }

    private static String plan(
            String nodes, @Nullable PlacementRules rules, StoreReport... reports) {
        return describe(state(nodes, rules, reports));
    }

    private static String describe(ClusterState state) {
        List<Operator> operators = Scheduler.plan(state);
        return operators.isEmpty()
                ? "nothing"
                : operators.stream().map(SchedulerTest::describe).collect(Collectors.joining(", "));
    }

    private static ClusterState state(
            String nodes, @Nullable PlacementRules rules, StoreReport... reports) {
        return stateUnder(rules, nodes, reports);
    }

    private static ClusterState stateUnder(
            @Nullable PlacementRules rules, String nodes, StoreReport... reports) {
        return new ClusterState(
                roster(nodes),
                Set.of(),
                List.of(reports),
                PlacementConfig.STANDARD,
                rules,
                PlacedRegions.Limits.NONE,
                null,
                true,
                false);
    }

    private static StoreReport report(String members) {
        return report(members, ALL);
    }

    private static StoreReport report(String text, KeySpan keys) {
        NodeId leader = ids(text.substring(0, 1)).getFirst();
        Membership members = members(text);
        GroupReport group = new GroupReport(GROUP, leader, 1, members, keys, 0, true, null);
        return new StoreReport(
                leader, List.of(group), List.of(), List.of(), members.all(), sizes(1));
    }

    private static StoreReport.Sizes sizes(int groups) {
        return new StoreReport.Sizes(
                0, Collections.nCopies(groups, new StoreReport.Measure(0, 0, List.of())));
    }

    private static StoreReport pin(int target, long ageMillis) {
        StoreReport.Pin pin = new StoreReport.Pin(GROUP, new NodeId(target), ageMillis);
        return new StoreReport(
                new NodeId(2), List.of(), List.of(), List.of(pin), List.of(), sizes(0));
    }

    private static Membership members(String text) {
        String[] joint = text.split(" from ", -1);
        String[] parts = joint[0].split(" learner ", -1);
        return new Membership(
                ids(parts[0]),
                joint.length > 1 ? ids(joint[1]) : List.of(),
                parts.length > 1 ? ids(parts[1]) : List.of(),
                List.of(),
                true);
    }

    private static List<NodeId> ids(String text) {
        return Stream.of(text.split(" ")).map(id -> new NodeId(Integer.parseInt(id))).toList();
    }

    private static Roster roster(String text) {
        TreeMap<NodeId, Roster.Sight> nodes = new TreeMap<>();
        for (String node : text.split(" ", -1)) {
            NodeId id = ids(node.substring(0, 1)).getFirst();
            NodeRecord record = NodeRecord.of(id, "", node.replaceAll("[^a-z/]", ""));
            Liveness liveness =
                    node.contains("!")
                            ? Liveness.DEAD
                            : node.contains("?") ? Liveness.UNREACHABLE : Liveness.LIVE;
            nodes.put(
                    id,
                    new Roster.Sight(
                            node.contains("-")
                                    ? record.withState(NodeRecord.State.DECOMMISSIONING)
                                    : record,
                            liveness,
                            true,
                            new Greeting.Stats(
                                    0,
                                    0,
                                    0,
                                    false,
                                    !node.contains("#"),
                                    true,
                                    false,
                                    0,
                                    null,
                                    false)));
        }
        return new Roster(nodes);
    }

    private static String describe(Operator operator) {
        return switch (operator.step()) {
            case Operator.Split split -> "split " + split.keys();
            case Operator.PermitMerge permit -> "merge " + permit.partner();
            case Operator.TransferLeader(NodeId target, _) -> "leader " + target.value();
            case Operator.Evict(NodeId node) -> "evict " + node.value();
            case Operator.ChangeMembers(MemberChange(List<MemberChange.Part> parts)) -> {
                int first = parts.getFirst().node().value();
                yield parts.size() == 2
                        ? "replace " + parts.getLast().node().value() + " " + first
                        : switch (parts.getFirst().kind()) {
                            case ADD_LEARNER -> "learner " + first;
                            case ADD_VOTER -> "voter " + first;
                            case REMOVE -> "remove " + first;
                        };
            }
        };
    }
}
