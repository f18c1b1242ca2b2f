package io.quorate.raftstore.internal;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.internal.Cadence;
import io.quorate.raftstore.founding.Answer;
import io.quorate.raftstore.founding.Charter;
import io.quorate.raftstore.founding.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the members that seem to be down because they run with the data of another bootstrap. Such a node may hold the last copy of a
/// database, so it must not be taken for a broken one. Nothing is sent while all members are up.
public final class ForeignNodes implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ForeignNodes.class);
    private static final long ROUND_NANOS = 2_000_000_000L;

    private final Env machine;
    private final Supplier<ClusterHealth> health;
    private final HealthModel model;
    private final Promise<Boolean> closed = new Promise<>();

    /// @param machine the environment from before the bootstrap, which reaches the nodes of any cluster
    public ForeignNodes(Env machine, Supplier<ClusterHealth> health, HealthModel model) {
        this.machine = machine;
        this.health = health;
        this.model = model;
        Priority.SYSTEM.start(machine.tasks(), "foreign-nodes", this::run);
    }

    @Override
    public void close() {
        closed.complete(true);
    }

    private void run() {
        while (closed.await(machine, Cadence.pauseNanos(machine.clock(), ROUND_NANOS)) == null) {
            machine.tasks().attempt("foreign-nodes", this::round);
        }
    }

    private void round() {
        ClusterHealth known = health.get();
        List<NodeId> asked =
                known.members().keySet().stream()
                        .filter(node -> node.equals(machine.node()) || !known.isUp(node))
                        .toList();
        Map<NodeId, Answer> answers =
                new Broadcast<>(machine, Question.SERVICE, ROUND_NANOS)
                        .ask(asked, new Question.Look());
        List<ClusterHealth.Foreign> found = new ArrayList<>();
        if (answers.get(machine.node()) instanceof Answer.Founded(Charter own)) {
            answers.forEach((node, answer) -> {
                if (answer instanceof Answer.Founded(Charter other) && other.id() != own.id()) {
                    found.add(new ClusterHealth.Foreign(node, other.id(), own.id()));
                }
            });
        }
        for (ClusterHealth.Foreign each : found) {
            if (!known.foreign().contains(each)) {
                log.error(Diagnosis.describe(each));
            }
        }
        model.noteForeign(List.copyOf(found));
    }
}
