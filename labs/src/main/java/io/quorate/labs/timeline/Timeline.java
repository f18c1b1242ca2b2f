package io.quorate.labs.timeline;

import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Step.Action;
import io.quorate.labs.timeline.Step.Kind;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Records the steps of a lab, each with its simulated time and the state of the nodes, and the lab's checks.
public final class Timeline {
    /// A node has acted on a message by then, and its answer cannot have arrived yet.
    private static final Duration REACTION = Duration.ofNanos(40_000);

    /// A message that is younger than this may still arrive.
    private static final long IN_FLIGHT_NANOS = 1_000_000;

    private final SimWorld world;
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, Boolean> checks = new LinkedHashMap<>();
    private Supplier<List<NodeState>> nodes = List::of;
    private boolean recordsMessages;

    public Timeline(SimWorld world) {
        this.world = world;
    }

    public void readStateFrom(Supplier<List<NodeState>> source) {
        nodes = source;
    }

    /// Begins a part, whose time counts from zero, and records messages from now on.
    public void part(String heading) {
        recordsMessages = true;
        add(Kind.PART, "", "", heading);
    }

    /// Records no messages until the next part.
    public void skipMessages() {
        recordsMessages = false;
        steps.removeIf(step -> step.isLost() && world.nowNanos() - step.nanos() < IN_FLIGHT_NANOS);
    }

    public boolean recordsMessages() {
        return recordsMessages;
    }

    public void explain(String paragraph) {
        add(Kind.EXPLANATION, "", "", paragraph.strip().replace('\n', ' '));
    }

    public void logs(String caption) {
        add(Kind.LOGS, "", "", caption);
    }

    public void event(Object actor, String what) {
        add(Kind.EVENT, actor, actor, what);
    }

    public void fault(Object node, String what) {
        add(Kind.FAULT, node, node, what);
    }

    public void statement(String client, NodeId gateway, String sql) {
        add(Kind.STATEMENT, client, gateway, sql);
    }

    public void result(NodeId gateway, String client, String result) {
        add(Kind.RESULT, gateway, client, result);
    }

    /// The message counts as lost until it has [#arrived].
    public void sent(Action message) {
        add(message, world.nowNanos(), true);
    }

    /// Ignores a message that was sent while none were recorded.
    public void arrived(Action message) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            if (steps.get(i).isLost() && steps.get(i).action().equals(message)) {
                Step arrival = add(message, steps.remove(i).nanos(), false);
                world.after(REACTION, () -> readStateAgain(arrival));
                return;
            }
        }
    }

    public void check(String claim, boolean holds) {
        checks.merge(claim, holds, Boolean::logicalAnd);
        if (!holds) {
            add(Kind.FAILED_CHECK, "", "", claim);
        }
    }

    public Map<String, Boolean> checks() {
        return checks;
    }

    /// Ends the recording, and folds retries. Until something new happens, a message appears once if it is lost, and else twice.
    public List<Step> finish() {
        skipMessages();
        record Message(Action action, boolean isLost) {}
        Map<Message, List<Integer>> shown = new HashMap<>();
        Set<Message> seen = new HashSet<>();
        List<Step> folded = new ArrayList<>();
        for (Step step : steps) {
            Message message = new Message(step.action(), step.isLost());
            if (!step.action().kind().isMessage()) {
                shown.clear();
                seen.clear();
            } else if (seen.add(message) && !step.isLost() && !step.action().isDetail()) {
                shown.clear();
            }
            List<Integer> places = shown.computeIfAbsent(message, _ -> new ArrayList<>());
            if (places.size() < (step.isLost() ? 1 : 2)) {
                places.add(folded.size());
                folded.add(step);
            } else {
                folded.set(places.getLast(), folded.get(places.getLast()).repeated());
            }
        }
        return folded;
    }

    /// Shows the effect of a message at its own step, unless a later step shows it already.
    private void readStateAgain(Step arrival) {
        List<Step> since = steps.subList(steps.lastIndexOf(arrival), steps.size());
        if (since.stream().skip(1).allMatch(Step::isLost)) {
            List<NodeState> now = nodes.get();
            since.replaceAll(step -> step.with(now));
        }
    }

    private void add(Kind kind, Object from, Object to, String text) {
        add(new Action(kind, from.toString(), to.toString(), text, false), world.nowNanos(), false);
    }

    private Step add(Action action, long sentNanos, boolean isLost) {
        steps.add(new Step(action, sentNanos, world.nowNanos(), isLost, 0, nodes.get()));
        return steps.getLast();
    }
}
