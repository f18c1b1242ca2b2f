package io.quorate.server.cli;

import io.quorate.server.training.TrainingRun;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate rehearse`: the [TrainingRun], which `libexec/train-aot` starts in a recording JVM.
@Command(
        name = "rehearse",
        description = "Runs a throwaway cluster under load, to train the JVM's AOT cache.",
        hidden = true,
        mixinStandardHelpOptions = true)
final class RehearseCommand implements Callable<Integer> {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "an empty directory; what is in it afterwards is of no use")
    private Path data = Path.of("");

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "how often the load's statements run (default: ${DEFAULT-VALUE})",
            defaultValue = "6")
    private int rounds = 6;

    @Override
    public Integer call()
            throws IOException, SQLException, InterruptedException, ExecutionException {
        new TrainingRun(new Running(), node -> Running.awaitReady(node, READY_TIMEOUT))
                .run(data.toAbsolutePath(), rounds);
        return 0;
    }
}
