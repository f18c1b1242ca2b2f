package io.quorate.tests.sqllogic.scripts;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.script.SessionScript;
import io.quorate.testing.Seeds;
import io.quorate.tests.sqllogic.cluster.InProcessCluster;
import io.quorate.tests.sqllogic.cluster.LoopbackCluster;
import io.quorate.tests.sqllogic.cluster.RestlessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A cluster, and the way in which a script's statements reach its data.
enum Topology {
    /// One node, which leads all regions.
    LEADER("wrote to a region that the gateway leads", 20),

    /// Two nodes. The client uses the one that does not lead, which forwards its statements.
    GATEWAY("were forwarded", 3),

    /// A [RestlessCluster], which splits tables and moves their leaders while statements run.
    SPLIT("split a region", 1),

    /// One node. Each statement is first planned with other literals, so that it finds that plan.
    CACHED("ran from a cached plan", 10),

    /// One node without memory for rows, so that every operator spills.
    DISK("wrote to a temporary file", 10);

    static final String PLANS = "quorate_sql_plans_total";

    private final String path;
    private final int percentMin;

    Topology(String path, int percentMin) {
        this.path = path;
        this.percentMin = percentMin;
    }

    /// Chooses the topology of a script in the default tier. Only the script itself decides, so a new
    /// script moves no other. One that prints plans gets a topology that compares them.
    static Topology of(SessionScript script) {
        boolean printsPlans = script.steps().stream().anyMatch(ScriptCluster::printsPlan);
        List<Topology> suited =
                Stream.of(values()).filter(each -> each.isAsRecorded() || !printsPlans).toList();
        return suited.get(Math.floorMod(script.name().hashCode(), suited.size()));
    }

    InProcessCluster start(Path directory) {
        HeapBudget heap = HeapBudget.ofThisProcess();
        return switch (this) {
            case LEADER, CACHED -> new LoopbackCluster(directory, 1, 1, heap);
            case GATEWAY -> new LoopbackCluster(directory, 2, 2, heap);
            case SPLIT -> RestlessCluster.withoutForwarding(directory, Seeds.single(1));
            case DISK ->
                    new LoopbackCluster(
                            directory, 1, 1, new HeapBudget(Runtime.getRuntime().maxMemory(), 0));
        };
    }

    /// Returns whether plans, and the order of rows without ORDER BY, must be the recorded ones.
    /// Elsewhere they depend on routes, regions or memory.
    boolean isAsRecorded() {
        return this == LEADER || this == CACHED;
    }

    /// Reads the counter that shows whether a statement has taken this topology's path. It grows if so,
    /// except that for [#CACHED] it stands still.
    long counter(InProcessCluster cluster) {
        return switch (this) {
            case LEADER -> cluster.onGateway("quorate_region_commands_total");
            case GATEWAY -> cluster.onGateway("quorate_sql_forwarded_total");
            case SPLIT -> cluster.onAllNodes("quorate_region_splits_total");
            case CACHED -> cluster.onGateway(PLANS);
            case DISK -> cluster.onGateway("quorate_sql_temporary_written_bytes");
        };
    }

    /// Says what the statements did that took this topology's path.
    String path() {
        return path;
    }

    /// Returns the share of all statements that must take this topology's path.
    int percentMin() {
        return percentMin;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
