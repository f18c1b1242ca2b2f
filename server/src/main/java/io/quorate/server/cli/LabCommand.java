package io.quorate.server.cli;

import io.quorate.common.check.Check;
import io.quorate.labs.LabScript;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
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
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:all checks passed",
            "1:a check failed, as it should with --break; or FILE cannot be written",
            "2:wrong usage",
            "3:the lab could not finish"
        },
        mixinStandardHelpOptions = true)
final class LabCommand implements Callable<Integer> {
    private static final int UNFINISHED = 3;

    /// One run of a lab.
    interface Run {
        /// Returns whether all checks passed.
        ///
        /// @param hang is told the reason if the run hangs
        boolean passes(Consumer<String> hang) throws IOException;
    }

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
    public Integer call() throws IOException, InterruptedException {
        CommandLine command = Check.present(spec, "picocli sets the spec").commandLine();
        for (LabScript lab : LabScript.all()) {
            if (lab.id().equals(name)) {
                return run(breaksRule ? withRuleOff(lab, command) : lab, command);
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
            command.getOut()
                    .printf("%-18s%s%s%n", lab.id(), lab.isModel() ? "Model: " : "", lab.title());
        }
        command.getOut().flush();
        return 0;
    }

    private int run(LabScript lab, CommandLine command) throws IOException, InterruptedException {
        PrintWriter out = command.getOut();
        if (html == null) {
            return statusOf(hang -> lab.reportingHangTo(hang).run(seed, out), command.getErr());
        }
        try (Writer page = Files.newBufferedWriter(html)) {
            return statusOf(
                    hang -> lab.reportingHangTo(hang).run(seed, out, page), command.getErr());
        }
    }

    /// Runs a lab and returns the exit status. The lab gets a thread of its own, which a hang may keep.
    static int statusOf(Run run, PrintWriter err) throws InterruptedException {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        Consumer<String> hang =
                reason -> passed.completeExceptionally(new TimeoutException(reason));
        Thread.ofPlatform()
                .daemon()
                .name("lab")
                .uncaughtExceptionHandler((_, failure) -> passed.completeExceptionally(failure))
                .start(() -> {
                    try {
                        passed.complete(run.passes(hang));
                    } catch (IOException e) {
                        passed.completeExceptionally(e);
                    }
                });
        try {
            return passed.get() ? 0 : 1;
        } catch (ExecutionException e) {
            Throwable failure = Check.present(e.getCause(), "a failed run has a cause");
            // After its first line, the simulator's report lists events and stacks.
            String reason = FailureReport.sentence(failure).lines().findFirst().orElse("");
            err.println("quorate: the lab could not finish: " + reason);
            err.flush();
            LoggerFactory.getLogger(LabCommand.class).debug("lab failed", failure);
            return UNFINISHED;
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
