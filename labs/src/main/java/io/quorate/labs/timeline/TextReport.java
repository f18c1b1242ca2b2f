package io.quorate.labs.timeline;

import io.quorate.labs.timeline.Step.Action;
import io.quorate.labs.timeline.Step.Kind;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Prints a recording for a terminal.
public final class TextReport {
    private static final String INDENT = " ".repeat(12);
    private static final Pattern PROSE_LINE = Pattern.compile("(.{1,88})(?: |$)");
    private static final int ACTOR_WIDTH_MIN = 8;

    private final PrintWriter out;
    private final int actorWidth;
    private long partNanos;

    private TextReport(PrintWriter out, List<Step> steps) {
        this.out = out;
        this.actorWidth =
                steps.stream()
                        .map(Step::action)
                        .filter(action -> action.kind().isMessage())
                        .mapToInt(action -> route(action).length())
                        .reduce(ACTOR_WIDTH_MIN, Math::max);
    }

    public static void print(Recording recording, PrintWriter out) {
        out.printf("%s, seed %d%n", recording.title(), recording.seed());
        if (recording.isModel()) {
            out.println(
                    "A small model on the simulator's network. Quorate does not use this protocol.");
        }
        if (recording.rule() != null) {
            out.printf(
                    "%s: %s%n",
                    recording.isRuleOff() ? "Rule TURNED OFF" : "Rule", recording.rule());
        }
        new TextReport(out, recording.steps())
                .printSteps(
                        recording.steps().stream()
                                .filter(step -> !step.action().isDetail())
                                .toList());
        out.println();
        recording
                .checks()
                .forEach((claim, holds) -> out.printf("%-7s%s%n", holds ? "ok" : "FAILED", claim));
        out.flush();
    }

    /// A statement shares its line with a result that follows it directly.
    private void printSteps(List<Step> steps) {
        for (int i = 0; i < steps.size(); i++) {
            Action action = steps.get(i).action();
            Action next = steps.get(Math.min(i + 1, steps.size() - 1)).action();
            if (action.kind() == Kind.STATEMENT
                    && next.kind() == Kind.RESULT
                    && next.to().equals(action.from())) {
                i++;
                printLine(steps.get(i), action.from(), action.text() + " -> " + next.text());
            } else {
                printStep(steps.get(i));
            }
        }
    }

    private void printStep(Step step) {
        Action action = step.action();
        switch (action.kind()) {
            case PART -> {
                out.printf("%n%s%n", action.text());
                partNanos = step.nanos();
            }
            case EXPLANATION ->
                    PROSE_LINE
                            .matcher(action.text())
                            .results()
                            .forEach(line -> out.println(INDENT + "# " + line.group(1)));
            case LOGS -> printLogs(step);
            case EVENT, FAULT, STATEMENT -> printLine(step, action.from(), action.text());
            case RESULT -> printLine(step, action.to(), "-> " + action.text());
            case FAILED_CHECK -> printLine(step, "FAILED", action.text());
            case REQUEST, REPLY, RAFT ->
                    printLine(
                            step,
                            route(action),
                            action.text()
                                    + (step.isLost() ? "; LOST" : "")
                                    + (step.repeats() > 0
                                            ? " (and " + step.repeats() + " more)"
                                            : ""));
        }
    }

    private static String route(Action message) {
        return message.from() + ">" + message.to();
    }

    private void printLogs(Step step) {
        out.println(INDENT + step.action().text());
        for (NodeState node : step.nodes()) {
            for (NodeState.Replica replica : node.replicas()) {
                out.printf(
                        "%s%-8s %s  %s in term %d, commit %d%n",
                        INDENT,
                        node.node(),
                        replica.log().stream()
                                .map(Object::toString)
                                .collect(Collectors.joining(" ")),
                        replica.role(),
                        replica.term(),
                        replica.commitIndex());
            }
        }
    }

    private void printLine(Step step, String actor, String text) {
        String padded = actor + " ".repeat(Math.max(0, actorWidth - actor.length()));
        out.printf(Locale.ROOT, "%8.3f s  %s %s%n", (step.nanos() - partNanos) / 1e9, padded, text);
    }
}
