package io.quorate.common.env;

import io.quorate.common.env.usage.MachineUse;
import io.quorate.common.env.usage.ResourceUse;
import io.quorate.common.metrics.Metrics;
import java.nio.file.Path;

/// The real machine, with a network given by the caller.
public record MachineEnv(
        NodeId node,
        Clock clock,
        RandomSource random,
        Disk disk,
        Network network,
        Tasks tasks,
        Metrics metrics,
        Halt onHalt)
        implements Env {

    /// What stopping the node means to its owner: end the process, or fail the embedding test.
    public interface Halt {
        void halt(NodeId node, String reason, Throwable cause);
    }

    /// For the only node of a process.
    public static MachineEnv of(NodeId node, Path dataDirectory, Network network, Halt onHalt) {
        return of(node, dataDirectory, network, Turns.ofThisProcess(), onHalt);
    }

    /// @param turns for all nodes of the process
    public static MachineEnv of(
            NodeId node, Path dataDirectory, Network network, Turns turns, Halt onHalt) {
        Tasks tasks =
                new MachineTasks(turns, cause -> onHalt.halt(node, "broken invariant", cause));
        Metrics metrics = new Metrics();
        metrics.timeCounters("quorate_server_loop_cpu_seconds_total", "loop", tasks::loopCpuNanos);
        return new MachineEnv(
                node,
                new MachineClock(),
                new MachineRandom(),
                new MachineDisk(dataDirectory),
                network,
                tasks,
                metrics,
                onHalt);
    }

    @Override
    public ResourceUse resourceUse() {
        return MachineUse.read(Path.of(disk.machinePath("")));
    }

    @Override
    public void halt(String reason, Throwable cause) {
        onHalt.halt(node, reason, cause);
    }
}
