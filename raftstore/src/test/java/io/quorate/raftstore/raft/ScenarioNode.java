package io.quorate.raftstore.raft;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.raft.membership.ConfChange;
import io.quorate.raftstore.raft.membership.ConfState;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.raft.ready.LogMark;
import io.quorate.raftstore.raft.ready.Ready;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The driver of one replica in a scenario. Each operation does one piece of work, reports it as events, and returns
/// whether there was any. The state machine concatenates payloads, so every applied index has a snapshot.
///
/// A synchronous node writes and applies a Ready as it takes it. An asynchronous one queues both, and their completions
/// come back through its inbox.
final class ScenarioNode {
    /// A message, or the completion of the node's own work, which cannot be lost.
    private record Input(@Nullable Message message, String text, Runnable action) {}

    final long id;
    final MemoryStorage storage;
    Raft raft;

    private final RaftConfig.Builder config;
    private final boolean asynchronous;
    private final Consumer<Message> network;
    private final Consumer<String> events;
    private final List<Input> inbox = new ArrayList<>();
    private final ArrayDeque<Ready> toWrite = new ArrayDeque<>();
    private final ArrayDeque<List<Entry>> toApply = new ArrayDeque<>();
    private Snapshot state;
    private HardState written;

    ScenarioNode(
            RaftConfig.Builder config,
            Snapshot start,
            boolean asynchronous,
            Consumer<Message> network,
            Consumer<String> events) {
        this.config = config.applyBeforeDurable(!asynchronous);
        this.asynchronous = asynchronous;
        this.network = network;
        this.events = events;
        state = start;
        storage = new MemoryStorage(() -> state);
        if (start.index() > 0) {
            storage.restartAt(start.index(), start.term());
        }
        written = new HardState(0, 0, start.index(), 0);
        restart();
        id = raft.id();
    }

    /// Crashes, and recovers from what was written.
    void restart() {
        toWrite.clear();
        toApply.clear();
        inbox.removeIf(input -> input.message() == null);
        raft = new Raft(config.applied(state.index()).build(), storage, written, state.confState());
    }

    boolean takeReady() {
        if (!raft.hasReady()) {
            return false;
        }
        Ready ready = raft.ready();
        if (ready.softState() != null) {
            report("is " + ready.softState().role() + " leader=" + ready.softState().leader());
        }
        ready.readStates().forEach(read -> report("confirms " + Transcript.of(read)));
        ready.messages().forEach(this::send);
        if (asynchronous) {
            queue(ready);
        } else {
            write(ready);
            apply(ready.committed());
            finishWrite(ready);
            finishApply(ready.committed());
        }
        return true;
    }

    boolean writeNext() {
        Ready ready = toWrite.poll();
        if (ready != null) {
            write(ready);
            finishWrite(ready);
        }
        return ready != null;
    }

    boolean applyNext() {
        List<Entry> entries = toApply.poll();
        if (entries != null) {
            apply(entries);
            finishApply(entries);
        }
        return entries != null;
    }

    void enqueue(Message message) {
        inbox.add(
                new Input(
                        message,
                        "<- n" + message.from() + " " + Transcript.of(message),
                        () -> raft.step(message)));
    }

    /// Delivers the inputs that `selected` accepts; it is given null for a completion.
    boolean receive(Predicate<Message> selected) {
        List<Input> inputs = take(selected);
        for (Input input : inputs) {
            report(input.text());
            input.action().run();
        }
        return !inputs.isEmpty();
    }

    void lose(Predicate<Message> selected) {
        take(message -> message != null && selected.test(message))
                .forEach(input -> report("loses " + input.text()));
    }

    void sendSnapshot(long to) {
        send(new Message.InstallSnapshot(id, to, raft.term(), state));
    }

    List<Entry> storedEntries() {
        return storage.lastIndex() < storage.firstIndex()
                ? List.of()
                : storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Long.MAX_VALUE);
    }

    void report(String event) {
        events.accept("n" + id + " " + event);
    }

    private List<Input> take(Predicate<Message> selected) {
        List<Input> taken = inbox.stream().filter(input -> selected.test(input.message())).toList();
        inbox.removeAll(taken);
        return taken;
    }

    private void queue(Ready ready) {
        if (!contents(ready).isEmpty() || !ready.gated().isEmpty()) {
            report(("queues write " + contents(ready)).strip());
            toWrite.add(ready);
        }
        if (!ready.committed().isEmpty()) {
            report("queues apply " + Transcript.of(ready.committed()));
            toApply.add(ready.committed());
        }
    }

    private static String contents(Ready ready) {
        return Stream.of(ready.hardState(), ready.snapshot(), ready.entries())
                .filter(part -> part != null && !part.equals(List.of()))
                .map(Transcript::of)
                .collect(Collectors.joining(" "));
    }

    private void write(Ready ready) {
        if (!contents(ready).isEmpty()) {
            report((ready.mustSync() ? "syncs " : "writes ") + contents(ready));
        }
        if (ready.snapshot() != null) {
            state = ready.snapshot();
            storage.restartAt(state.index(), state.term());
        }
        storage.append(ready.entries());
        if (ready.hardState() != null) {
            written = ready.hardState();
        }
    }

    private void finishWrite(Ready ready) {
        for (Message message : ready.gated()) {
            if (message.to() == id && !asynchronous) {
                raft.step(message);
            } else {
                send(message);
            }
        }
        Snapshot snapshot = ready.snapshot();
        if (snapshot != null) {
            complete("installed " + snapshot.index(), () -> raft.snapshotDurable(snapshot.index()));
        }
        LogMark mark = ready.logMark();
        if (mark != null) {
            complete(
                    "durable " + Transcript.of(mark),
                    () -> raft.logDurable(mark.leaderTerm(), mark.index()));
        }
    }

    private void apply(List<Entry> entries) {
        if (!entries.isEmpty()) {
            report("applies " + Transcript.of(entries));
        }
        for (Entry entry : entries) {
            ConfState members = state.confState();
            ByteSlice data = state.data();
            if (entry.kind() == EntryKind.NORMAL) {
                data = data.concat(entry.data());
            } else {
                members = raft.applyConfChange(ConfChange.decode(entry.data()));
                report("has " + Transcript.of(members));
            }
            state = new Snapshot(entry.index(), entry.term(), members, data);
        }
    }

    private void finishApply(List<Entry> entries) {
        if (!entries.isEmpty()) {
            long last = entries.getLast().index();
            complete("applied " + last, () -> raft.applied(last));
        }
    }

    private void complete(String what, Runnable action) {
        if (asynchronous) {
            inbox.add(new Input(null, "<- " + what, action));
        } else {
            action.run();
        }
    }

    private void send(Message message) {
        report("-> n" + message.to() + " " + Transcript.of(message));
        network.accept(message);
    }
}
