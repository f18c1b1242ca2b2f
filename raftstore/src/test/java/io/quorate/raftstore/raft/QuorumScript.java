package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.Script.Directive;
import io.quorate.raftstore.raft.quorum.JointQuorum;
import io.quorate.raftstore.raft.quorum.Majority;
import io.quorate.raftstore.raft.quorum.Tally;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The commands of the quorum scripts: `committed cfg=(..) [cfgj=(..)|zero] idx=(..)` and `vote
/// cfg=(..) [cfgj=..] votes=(y,n,_)`. Indexes and votes belong to the voters of both configurations
/// in the order in which these were first named; `_` is unknown.
final class QuorumScript implements Script.Handler {
    @Override
    public String run(Directive directive) {
        List<Long> incoming = directive.ids("cfg");
        List<Long> outgoing =
                directive.values("cfgj").contains("zero") ? List.of() : directive.ids("cfgj");
        JointQuorum quorum = new JointQuorum(Majority.of(incoming), Majority.of(outgoing));
        List<Long> voters = Stream.concat(incoming.stream(), outgoing.stream()).distinct().toList();
        return switch (directive.command()) {
            case "committed" -> {
                Map<Long, String> indexes = byVoter(voters, directive.values("idx"));
                yield String.valueOf(
                        quorum.committedIndex(
                                voter -> Long.parseLong(indexes.getOrDefault(voter, "0"))));
            }
            case "vote" -> {
                Tally tally = new Tally();
                byVoter(voters, directive.values("votes"))
                        .forEach((voter, vote) -> tally.record(voter, vote.equals("y")));
                yield tally.result(quorum).name();
            }
            default -> throw new IllegalArgumentException("no command " + directive.command());
        };
    }

    private static Map<Long, String> byVoter(List<Long> voters, List<String> values) {
        Check.that(values.size() == voters.size(), "one value for each of %s", voters);
        Map<Long, String> byVoter = new TreeMap<>();
        voters.forEach(voter -> byVoter.put(voter, values.get(byVoter.size())));
        byVoter.values().removeIf("_"::equals);
        return byVoter;
    }
}
