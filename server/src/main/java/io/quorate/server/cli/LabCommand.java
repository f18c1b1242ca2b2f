package io.quorate.server.cli;

import io.quorate.common.check.Check;
import io.quorate.labs.LabScript;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate lab`: a failure in the simulator.
@Command(
        name = "lab",
        description = "Shows a failure in the simulator and checks the outcome.",
        mixinStandardHelpOptions = true)
final class LabCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description = "the lab; without it, lists them")
    private @Nullable String name;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "decides all timing and order (default: ${DEFAULT-VALUE})",
            defaultValue = "1")
    private long seed = 1;

    @Override
    public Integer call() {
        CommandLine command = Check.present(spec, "picocli sets the spec").commandLine();
        for (LabScript lab : LabScript.all()) {
            if (lab.id().equals(name)) {
                return lab.run(seed, command.getOut()) ? 0 : 1;
            }
        }
        if (name != null) {
            throw new ParameterException(
                    command, "There is no lab \"" + name + "\"; `quorate lab` lists them.");
        }
        for (LabScript lab : LabScript.all()) {
            command.getOut().printf("%-17s%s%n", lab.id(), lab.title());
        }
        command.getOut().flush();
        return 0;
    }
}
