package io.quorate.labs;

import static io.quorate.labs.LabCluster.NODES;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.NodeState;
import io.quorate.labs.timeline.Step.Action;
import io.quorate.labs.timeline.Step.Kind;
import io.quorate.labs.timeline.Timeline;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.inspect.LogEntry;
import io.quorate.raftstore.internal.inspect.RaftMessage;
import io.quorate.raftstore.internal.inspect.ReplicaView;
import io.quorate.region.RegionStore;
import io.quorate.region.api.RegionId;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives the timeline the messages that a lab is about, and the state of the nodes. It changes neither.
final class Observer {
    private static final int LOG_ENTRIES_SHOWN = 5;

    private final SimWorld world;
    private final Timeline timeline;
    private final CallTexts texts = new CallTexts();
    private final Map<NodeId, Stores> stores = new HashMap<>();
    private final Map<GroupId, String> groups = new LinkedHashMap<>();

    /// The entries as the nodes sent or received them. To read them from their logs would disturb the simulated disks.
    private final Map<Slot, LogEntry> contents = new HashMap<>();

    private Function<ByteSlice, String> contentText = texts::entry;
    private Function<NodeId, List<String>> facts = _ -> List.of();
    private Predicate<RaftMessage> printedRaft = _ -> false;
    private Predicate<Call> printedCalls = _ -> true;

    record Call(NodeId from, NodeId to, String service, Object request) {}

    private record Stores(RaftStore raft, @Nullable RegionStore regions) {}

    private record Slot(NodeId node, GroupId group, long index, long term) {}

    Observer(SimWorld world, Timeline timeline) {
        this.world = world;
        this.timeline = timeline;
        timeline.readStateFrom(() -> NODES.stream().map(this::stateOf).toList());
    }

    void started(NodeId node, RaftStore raft, @Nullable RegionStore regions) {
        stores.put(node, new Stores(raft, regions));
    }

    void stopped(NodeId node) {
        stores.remove(node);
    }

    /// Shows the messages, logs and locks of a group.
    void watch(GroupId group, String name) {
        groups.put(group, name);
    }

    void showContents(Function<ByteSlice, String> text) {
        contentText = text;
    }

    /// Chooses how to show the stored bytes of a column; by default as an integer.
    void showColumns(Function<ByteSlice, String> text) {
        texts.showColumns(text);
    }

    /// @param source is asked about running nodes only
    void showFacts(Function<NodeId, List<String>> source) {
        facts = source;
    }

    /// Chooses the Raft messages that are no mere detail; by default none. Before the first part.
    void printRaft(Predicate<RaftMessage> which) {
        printedRaft = which;
    }

    /// Likewise for calls; by default all.
    void printCalls(Predicate<Call> which) {
        printedCalls = which;
    }

    void request(Call call, BiConsumer<Timeline, Action> report) {
        String text =
                timeline.recordsMessages() ? texts.request(call.service(), call.request()) : null;
        if (text != null) {
            report.accept(
                    timeline,
                    new Action(
                            Kind.REQUEST,
                            call.from().toString(),
                            call.to().toString(),
                            text,
                            !printedCalls.test(call)));
        }
    }

    void reply(Call call, Object reply, BiConsumer<Timeline, Action> report) {
        if (timeline.recordsMessages() && texts.request(call.service(), call.request()) != null) {
            report.accept(
                    timeline,
                    new Action(
                            Kind.REPLY,
                            call.to().toString(),
                            call.from().toString(),
                            texts.reply(reply),
                            !printedCalls.test(call)));
        }
    }

    void raft(NodeId from, NodeId to, RaftMessage message, BiConsumer<Timeline, Action> report) {
        // A group may be watched later, when these entries are still among its last.
        for (LogEntry entry : message.entries()) {
            holds(from, message.group(), entry);
            holds(to, message.group(), entry);
        }
        String group = groups.get(message.group());
        if (group == null) {
            return;
        }
        String text =
                message.describe(entry -> shown(entry.index(), entry.term(), entry).toString());
        if (text != null && timeline.recordsMessages()) {
            report.accept(
                    timeline,
                    new Action(
                            Kind.RAFT,
                            from.toString(),
                            to.toString(),
                            groups.size() == 1 ? text : text + " (" + group + ")",
                            !printedRaft.test(message)));
        }
    }

    /// Records the data that an entry has on a node, unless that is known already.
    void holds(NodeId node, GroupId group, LogEntry entry) {
        contents.putIfAbsent(new Slot(node, group, entry.index(), entry.term()), entry);
    }

    private NodeState stateOf(NodeId node) {
        Stores open = stores.get(node);
        SimMachine machine = world.machine(node);
        if (open == null || !machine.up()) {
            return new NodeState(node.toString(), "down", List.of(), List.of());
        }
        List<NodeState.Replica> replicas = new ArrayList<>();
        groups.forEach((id, name) -> {
            RaftGroup group = open.raft().group(id);
            if (group != null) {
                ReplicaView view = new ReplicaView(group);
                replicas.add(
                        new NodeState.Replica(
                                name,
                                view.role(),
                                view.term(),
                                view.commitIndex(),
                                logOf(node, id, view),
                                locksOf(open.regions(), id)));
            }
        });
        return new NodeState(
                node.toString(), machine.paused() ? "paused" : "up", replicas, facts.apply(node));
    }

    private List<NodeState.Entry> logOf(NodeId node, GroupId group, ReplicaView view) {
        List<NodeState.Entry> log = new ArrayList<>();
        for (long index = Math.max(1, view.lastIndex() - LOG_ENTRIES_SHOWN + 1);
                index <= view.lastIndex();
                index++) {
            long term = view.termAt(index);
            LogEntry entry = contents.get(new Slot(node, group, index, term));
            if (term > 0) {
                // A log knows the index and term of the state that its first entry follows.
                boolean isBase = entry == null && index > 1 && view.termAt(index - 1) == 0;
                log.add(
                        isBase
                                ? new NodeState.Entry(index, term, "snapshot")
                                : shown(index, term, entry));
            }
        }
        return log;
    }

    private NodeState.Entry shown(long index, long term, @Nullable LogEntry entry) {
        return new NodeState.Entry(index, term, entry == null ? "" : contentOf(entry));
    }

    private String contentOf(LogEntry entry) {
        if (!entry.isCommand()) {
            return "members";
        }
        return entry.data().isEmpty() ? "no-op" : contentText.apply(entry.data());
    }

    private @Nullable List<String> locksOf(@Nullable RegionStore regions, GroupId group) {
        return regions == null
                ? null
                : regions.localLocks(new RegionId(group.value())).stream()
                        .filter(lock -> CallTexts.isRow(lock.key()))
                        .map(texts::lock)
                        .toList();
    }
}
