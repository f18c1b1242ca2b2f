package io.quorate.server.cli;

import io.quorate.common.env.Turns;
import io.quorate.server.cli.admin.DecommissionCommand;
import io.quorate.server.cli.admin.DrainCommand;
import io.quorate.server.cli.admin.ExtensionCommand;
import io.quorate.server.cli.admin.MigrateCommand;
import io.quorate.server.cli.admin.StandbyCommand;
import io.quorate.server.cli.admin.StatusCommand;
import io.quorate.server.cli.backup.BackupCommand;
import io.quorate.server.cli.backup.RestoreCommand;
import io.quorate.server.cli.shell.SqlCommand;
import java.io.PrintWriter;
import java.security.Security;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The command `quorate`.
@Command(
        name = "quorate",
        description = "A distributed SQL database.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        subcommands = {
            StartCommand.class,
            NodeCommand.class,
            InitCommand.class,
            CertCommand.class,
            SqlCommand.class,
            StatusCommand.class,
            DrainCommand.class,
            DecommissionCommand.class,
            ExtensionCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            MigrateCommand.class,
            StandbyCommand.class,
            DemoCommand.class,
            LabCommand.class,
            SltCommand.class,
            TpccCommand.class,
            RehearseCommand.class,
            CommandLine.HelpCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class QuorateCommand {
    /// The variable or system property that `logback.xml` reads when the first logger is created.
    private static final String LOG_LEVEL = "QUORATE_LOG";

    private QuorateCommand() {}

    public static void main(String[] arguments) {
        String command = arguments.length > 0 ? arguments[0] : "";
        boolean isPrompt = command.equals("demo") && arguments.length == 1;
        if ((isPrompt || command.matches("migrate|standby")) && System.getenv(LOG_LEVEL) == null) {
            // Warnings would garble the prompt, or be taken for those of the user's cluster.
            System.getProperties().putIfAbsent(LOG_LEVEL, "error");
        }
        Turns.provideCarriers();
        // The JVM's defaults, 30 s and 10 s, would hide a restarted peer's new address.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        if (command.matches("start|node")) {
            Running.exitNormallyOnSignals();
        }
        System.exit(commandLine().execute(arguments));
    }

    /// Runs the command, prints to `out` and returns its exit status.
    public static int run(PrintWriter out, String... arguments) {
        return commandLine().setOut(out).execute(arguments);
    }

    /// Runs the command, prints its report to `out` and its errors to `errors`, and returns its exit status.
    public static int run(PrintWriter out, PrintWriter errors, String... arguments) {
        return commandLine().setOut(out).setErr(errors).execute(arguments);
    }

    static CommandLine commandLine() {
        return commandLine(System.getenv());
    }

    static CommandLine commandLine(Map<String, String> environment) {
        CommandLine commandLine = new CommandLine(new QuorateCommand());
        new Configuration(environment).install(commandLine);
        commandLine.setExecutionExceptionHandler(new FailureReport());
        return commandLine;
    }
}
