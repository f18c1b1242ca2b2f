package io.quorate.raftstore.raft;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.raft.Script.Argument;
import io.quorate.raftstore.raft.Script.Directive;
import io.quorate.raftstore.raft.membership.ConfChange;
import io.quorate.raftstore.raft.membership.ConfChange.Transition;
import io.quorate.raftstore.raft.membership.ConfState;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.raft.ready.RaftRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/// Runs a group of replicas, numbered from 1, in which nothing moves unless a command says so. The output has one event
/// a line; `log-level none` hides all but refusals.
///
/// The commands are those of etcd-io/raft's interaction tests, plus `read-index NODE CONTEXT` and `restart NODE`.
final class GroupScript implements Script.Handler {
    private static final int ELECTION_TICKS = 3;

    /// One round of `stabilize`: every node goes through a phase before any starts the next.
    private static final List<Predicate<ScenarioNode>> PHASES =
            List.of(
                    ScenarioNode::takeReady,
                    node -> node.receive(_ -> true),
                    node -> repeat(node, ScenarioNode::writeNext),
                    node -> repeat(node, ScenarioNode::applyNext));

    private final List<ScenarioNode> nodes = new ArrayList<>();
    private final List<Message> toFutureNodes = new ArrayList<>();
    private final List<String> output = new ArrayList<>();

    /// Nodes declared `read-only=lease-based`. Their driver must not tell them to forget a leader.
    private final Set<Long> leaseBound = new TreeSet<>();

    private String logLevel = "debug";
    private boolean muted;

    @Override
    public String run(Directive d) {
        output.clear();
        muted = d.option("log-level", logLevel).equalsIgnoreCase("none");
        switch (d.command()) {
            case "add-nodes" -> LongStream.range(0, d.number()).forEach(_ -> addNode(d));
            case "log-level" -> logLevel = d.arguments().getFirst().key();
            case "process-ready" -> named(d).forEach(ScenarioNode::takeReady);
            case "process-append-thread" -> named(d).forEach(ScenarioNode::writeNext);
            case "process-apply-thread" -> named(d).forEach(ScenarioNode::applyNext);
            case "deliver-msgs" -> deliver(d);
            case "stabilize" -> repeat(named(d).isEmpty() ? nodes : named(d), GroupScript::round);
            case "raft-state" -> nodes.forEach(GroupScript::reportRole);
            case "transfer-leadership" ->
                    node(d.ids("from").getFirst()).raft.transferLeadership(d.ids("to").getFirst());
            default -> runOn(node(d.number()), d);
        }
        return output.isEmpty() ? "ok" : String.join("\n", output);
    }

    ScenarioNode node(long id) {
        return nodes.get((int) id - 1);
    }

    private void runOn(ScenarioNode node, Directive d) {
        Raft raft = node.raft;
        switch (d.command()) {
            case "campaign" -> raft.campaign();
            case "tick-heartbeat" -> raft.tick();
            case "tick-election" -> LongStream.range(0, ELECTION_TICKS).forEach(_ -> raft.tick());
            case "set-randomized-election-timeout" ->
                    raft.replica()
                            .setRandomElectionTicks(Integer.parseInt(d.option("timeout", "")));
            case "forget-leader" -> {
                if (!leaseBound.contains(node.id)) {
                    raft.forgetLeader();
                }
            }
            case "propose" ->
                    propose(raft, d.arguments().size() > 1 ? d.arguments().get(1).key() : "");
            case "propose-conf-change" -> proposeChange(raft, d);
            case "read-index" -> raft.readIndex(d.numbers().get(1));
            case "send-snapshot" -> node.sendSnapshot(d.numbers().get(1));
            case "restart" -> node.restart();
            case "compact" -> {
                node.storage.compactTo(d.numbers().get(1));
                reportLog(node);
            }
            case "raft-log" -> reportLog(node);
            case "status" -> {
                if (raft.role() == RaftRole.LEADER) {
                    report(Transcript.progress(raft.replica().tracker));
                }
            }
            default -> throw new IllegalArgumentException("no command " + d.command());
        }
    }

    private void addNode(Directive d) {
        long id = nodes.size() + 1L;
        long index = Long.parseLong(d.option("index", "0"));
        ConfState members =
                new ConfState(d.ids("voters"), List.of(), d.ids("learners"), List.of(), false);
        Snapshot start =
                new Snapshot(
                        index,
                        Math.min(index, 1),
                        members,
                        ByteSlice.utf8(d.option("content", "")));
        ScenarioNode node =
                new ScenarioNode(
                        configure(id, d),
                        start,
                        d.flag("async-storage-writes"),
                        this::route,
                        this::report);
        nodes.add(node);
        toFutureNodes.stream().filter(message -> message.to() == id).forEach(node::enqueue);
        if (d.values("read-only").contains("lease-based")) {
            leaseBound.add(id);
        }
    }

    private static RaftConfig.Builder configure(long id, Directive d) {
        RaftConfig.Builder config =
                RaftConfig.builder(id)
                        .electionTicks(ELECTION_TICKS)
                        .heartbeatTicks(1)
                        .maxAppendBytes(Long.MAX_VALUE)
                        .maxApplyingBytes(Long.MAX_VALUE)
                        .maxUncommittedBytes(Long.MAX_VALUE)
                        .maxInflightMessages(Integer.MAX_VALUE)
                        .maxInflightBytes(Long.MAX_VALUE)
                        .checkQuorum(false)
                        .preVote(false)
                        .stepDownOnRemoval(false)
                        .forwardProposals(true);
        for (Argument option : d.arguments().subList(1, d.arguments().size())) {
            String key = option.key();
            switch (key) {
                case "inflight" -> config.maxInflightMessages(Integer.parseInt(option.value()));
                case "max-committed-size-per-ready" ->
                        config.maxApplyingBytes(Long.parseLong(option.value()));
                case "prevote" -> config.preVote(d.flag(key));
                case "checkquorum" -> config.checkQuorum(d.flag(key));
                case "disable-conf-change-validation" -> config.validateConfChanges(!d.flag(key));
                case "step-down-on-removal" -> config.stepDownOnRemoval(d.flag(key));
                case "voters",
                        "learners",
                        "index",
                        "content",
                        "async-storage-writes",
                        "read-only" -> {}
                default -> throw new IllegalArgumentException("no option " + key);
            }
        }
        return config;
    }

    private void route(Message message) {
        if (message.to() <= nodes.size()) {
            node(message.to()).enqueue(message);
        } else {
            toFutureNodes.add(message);
        }
    }

    private void deliver(Directive d) {
        Predicate<Message> selected =
                switch (d.option("type", "any")) {
                    case "any" -> _ -> true;
                    case "MsgApp" -> Message.Append.class::isInstance;
                    case "MsgAppResp" -> Message.AppendReply.class::isInstance;
                    case "MsgHeartbeat" -> Message.Heartbeat.class::isInstance;
                    case "MsgSnap" -> Message.InstallSnapshot.class::isInstance;
                    default ->
                            throw new IllegalArgumentException("cannot select " + d.values("type"));
                };
        for (Argument argument : d.arguments()) {
            switch (argument.key()) {
                case "type" -> {}
                case "drop" -> argument.values().forEach(id -> drop(Long.parseLong(id), selected));
                default -> node(Long.parseLong(argument.key())).receive(selected);
            }
        }
    }

    private void drop(long to, Predicate<Message> selected) {
        if (to <= nodes.size()) {
            node(to).lose(selected);
        } else {
            toFutureNodes.removeIf(selected.and(message -> message.to() == to));
        }
    }

    private void propose(Raft raft, String payload) {
        reportRefusal(raft.propose(List.of(ByteSlice.utf8(payload))));
    }

    private void proposeChange(Raft raft, Directive d) {
        String name = d.option("transition", "auto").toUpperCase(Locale.ROOT);
        Transition transition = Transition.valueOf(name.equals("AUTO") ? name : "JOINT_" + name);
        ProposeOutcome outcome =
                raft.proposeConfChange(
                        new ConfChange(
                                transition, Transcript.parseChanges(d.input()), ByteSlice.EMPTY),
                        d.flag("v1") ? EntryKind.CONF_CHANGE_SINGLE : EntryKind.CONF_CHANGE);
        reportRefusal(outcome);
        if (outcome.equals(new ProposeOutcome.Refused(ProposeOutcome.Reason.CONF_CHANGE_REFUSED))) {
            // In the scenario language a refused change still takes a log index.
            propose(raft, "");
        }
    }

    private static boolean round(List<ScenarioNode> nodes) {
        boolean worked = false;
        for (Predicate<ScenarioNode> phase : PHASES) {
            for (ScenarioNode node : nodes) {
                worked |= phase.test(node);
            }
        }
        return worked;
    }

    /// Repeats `work` until it finds nothing to do. Returns whether it did anything.
    private static <T> boolean repeat(T subject, Predicate<T> work) {
        boolean worked = false;
        while (work.test(subject)) {
            worked = true;
        }
        return worked;
    }

    private List<ScenarioNode> named(Directive d) {
        return d.numbers().stream().map(this::node).toList();
    }

    private static void reportRole(ScenarioNode node) {
        Raft raft = node.raft;
        node.report(
                "is %s term=%d leader=%d voter=%s"
                        .formatted(
                                raft.role(),
                                raft.term(),
                                raft.leader(),
                                raft.replica().tracker.isVoter(node.id)));
    }

    private static void reportLog(ScenarioNode node) {
        node.report(
                "stores from "
                        + node.storage.firstIndex()
                        + " "
                        + Transcript.of(node.storedEntries()));
    }

    private void reportRefusal(ProposeOutcome outcome) {
        if (outcome instanceof ProposeOutcome.Refused refused) {
            output.add("refused " + refused.reason());
        }
    }

    private void report(String event) {
        if (!muted) {
            output.add(event);
        }
    }
}
