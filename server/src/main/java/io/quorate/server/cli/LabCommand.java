package io.quorate.server.cli;

import io.quorate.common.check.Check;
import io.quorate.labs.LabScript;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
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

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "also writes a web page that steps through the messages, logs and locks")
    private @Nullable Path html;

    @Option(
            names = "--break",
            description =
                    "turns the lab's safety rule off in the simulator, so that its checks fail")
    private boolean breaksRule;

    @Override
    public Integer call() throws IOException {
        CommandLine command = Check.present(spec, "picocli sets the spec").commandLine();
        for (LabScript lab : LabScript.all()) {
            if (lab.id().equals(name)) {
                return run(breaksRule ? withRuleOff(lab, command) : lab, command) ? 0 : 1;
            }
        }
        if (name != null) {
            throw new ParameterException(
                    command, "There is no lab \"" + name + "\"; `quorate lab` lists them.");
        }
        if (breaksRule || html != null) {
            throw new ParameterException(
                    command,
                    "--break and --html need the name of a lab; `quorate lab` lists them.");
        }
        for (LabScript lab : LabScript.all()) {
            command.getOut().printf("%-18s%s%n", lab.id(), lab.title());
        }
        command.getOut().flush();
        return 0;
    }

    private boolean run(LabScript lab, CommandLine command) throws IOException {
        if (html == null) {
            return lab.run(seed, command.getOut());
        }
        try (Writer page = Files.newBufferedWriter(html)) {
            return lab.run(seed, command.getOut(), page);
        }
    }

    private static LabScript withRuleOff(LabScript lab, CommandLine command) {
        if (lab.rule() == null) {
            String others =
                    LabScript.all().stream()
                            .filter(each -> each.rule() != null)
                            .map(LabScript::id)
                            .collect(Collectors.joining(", "));
            throw new ParameterException(
                    command,
                    "The lab %s is about availability, and has no safety rule to turn off. --break works with %s."
                            .formatted(lab.id(), others));
        }
        return lab.withRuleOff();
    }
}
