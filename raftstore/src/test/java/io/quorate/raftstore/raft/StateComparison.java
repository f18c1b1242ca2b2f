package io.quorate.raftstore.raft;

import io.quorate.raftstore.raft.Script.Directive;
import io.quorate.raftstore.raft.membership.ConfState;
import io.quorate.raftstore.raft.progress.Progress;
import io.quorate.raftstore.raft.progress.ProgressTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Replays a scenario file of etcd-io/raft. After each directive, the states and refusals that its expected output
/// mentions are compared with this core's. Wording and messages are not compared.
final class StateComparison implements Script.Handler {
    private final Script.Handler commands;
    private final List<String> differences = new ArrayList<>();
    private Directive directive;
    private int compared;

    StateComparison(Script.Handler commands) {
        this.commands = commands;
    }

    @Override
    public String run(Directive next) {
        directive = next;
        String output = commands.run(next);
        boolean refused = output.startsWith("refused");
        switch (commands) {
            case GroupScript group -> compareGroup(group, refused);
            case ConfChangeScript script -> {
                compare("refusal", !next.expected().startsWith("voters="), refused);
                find("^voters=.*")
                        .forEach(m ->
                                compare(
                                        "members",
                                        members(m.group()),
                                        ConfState.of(script.tracker.members())));
                compareProgress(script.tracker);
            }
            default -> {
                String result = find("(\\d+|∞|Won|Lost|Pending)$").getLast().group();
                compare("result", result.equals("∞") ? Long.MAX_VALUE : result, output);
            }
        }
        return output;
    }

    List<String> differences() {
        return differences;
    }

    int compared() {
        return compared;
    }

    private void compareGroup(GroupScript group, boolean refused) {
        latest("INFO (\\d+) became (\\S+) at term (\\d+)$")
                .forEach((id, m) -> {
                    compare("role", m.group(2).replace('-', '_'), group.node(id).raft.role());
                    compare("term", m.group(3), group.node(id).raft.term());
                });
        latest("INFO (\\d+) switched .* (voters=.*)")
                .forEach((id, m) ->
                        compare("members", members(m.group(2)), group.node(id).raft.confState()));
        latest("^(\\d+): State(\\w+) .* Term:(\\d+) Lead:(\\d+)")
                .forEach((id, m) -> {
                    Raft raft = group.node(id).raft;
                    compare("role", m.group(2), raft.role().name().replace("_", ""));
                    compare("term", m.group(3), raft.term());
                    compare("leader", m.group(4), raft.leader());
                });
        latest("^> (\\d+) .*\\n(?: .*\\n)*? +HardState .*Commit:(\\d+)")
                .forEach((id, m) ->
                        compare("commit", m.group(2), group.node(id).raft.commitIndex()));
        switch (directive.command()) {
            case "propose", "propose-conf-change" ->
                    compare("refusal", !find("dropped|ignoring").isEmpty(), refused);
            case "status" -> compareProgress(group.node(directive.number()).raft.replica().tracker);
            case "raft-log" ->
                    compare(
                            "log",
                            find("^\\d+/\\d+").stream().map(MatchResult::group).toList(),
                            group.node(directive.number()).storedEntries().stream()
                                    .map(entry -> entry.term() + "/" + entry.index())
                                    .toList());
            default -> {}
        }
    }

    private void compareProgress(ProgressTracker tracker) {
        latest("^(\\d+): \\w+ match=(\\d+) next=(\\d+)")
                .forEach((id, m) -> {
                    Progress progress = tracker.of(id);
                    compare(
                            "progress",
                            List.of(m.group(2), m.group(3)),
                            progress == null ? "none" : List.of(progress.match(), progress.next()));
                });
    }

    private void compare(String what, Object expected, Object actual) {
        compared++;
        if (!expected.toString().equalsIgnoreCase(actual.toString())) {
            differences.add(
                    "line %d: %s is %s, expected %s"
                            .formatted(directive.line(), what, actual, expected));
        }
    }

    private static ConfState members(String text) {
        return new ConfState(
                ids(text, "voters="),
                ids(text, "&&"),
                ids(text, "learners="),
                ids(text, "learners_next="),
                text.contains("autoleave"));
    }

    private static List<Long> ids(String text, String label) {
        Matcher matcher = Pattern.compile(label + "\\(([\\d ]+)\\)").matcher(text);
        return matcher.find()
                ? Stream.of(matcher.group(1).split(" ")).map(Long::valueOf).toList()
                : List.of();
    }

    /// The last match for each node, whose id is the first group.
    private Map<Long, MatchResult> latest(String regex) {
        Map<Long, MatchResult> latest = new TreeMap<>();
        find(regex).forEach(match -> latest.put(Long.valueOf(match.group(1)), match));
        return latest;
    }

    private List<MatchResult> find(String regex) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(directive.expected())
                .results()
                .toList();
    }
}
