package io.quorate.labs;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.api.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The smallest replicated state: the commands that a Raft group has applied. It keeps its whole log, and so never
/// takes a snapshot.
final class Register implements StateMachine {
    private final NodeId node;
    private final Consumer<String> events;

    /// The command at each index.
    private final NavigableMap<Long, String> commands = new TreeMap<>();

    private boolean leads;

    Register(NodeId node, Consumer<String> events) {
        this.node = node;
        this.events = events;
    }

    Map<Long, String> commands() {
        return commands;
    }

    /// The last command.
    String value() {
        return commands.isEmpty() ? "" : commands.lastEntry().getValue();
    }

    boolean leads() {
        return leads;
    }

    @Override
    public List<Object> apply(List<CommittedEntry> entries) {
        List<Object> results = new ArrayList<>();
        for (CommittedEntry entry : entries) {
            if (!entry.data().isEmpty()) {
                commands.put(entry.index(), entry.data().toUtf8());
                events.accept(
                        "applies index %d of term %d: %s"
                                .formatted(entry.index(), entry.term(), value()));
            }
            results.add(entry.index());
        }
        return results;
    }

    @Override
    public void roleChanged(Role role) {
        if (role instanceof Role.Leader) {
            events.accept("is elected leader of term " + role.term());
        } else if (leads) {
            events.accept("steps down");
        }
        leads = role instanceof Role.Leader;
    }

    @Override
    public long appliedIndex() {
        return 0;
    }

    @Override
    public long appliedTerm() {
        return 0;
    }

    @Override
    public @Nullable Membership members() {
        return null;
    }

    @Override
    public long durableIndex() {
        return 0;
    }

    @Override
    public void makeDurable() {}

    @Override
    public SnapshotSource snapshot(Membership members) {
        throw Check.unreachable("a log that is never compacted needs no snapshot");
    }

    @Override
    public String refusal(ByteSlice label) {
        return node + " takes no snapshots";
    }

    @Override
    public void install(SnapshotSource snapshot) {
        throw Check.unreachable("a snapshot is refused before it comes");
    }

    @Override
    public void destroy() {
        commands.clear();
    }
}
