package io.quorate.server.cli;

import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.tools.slt.SltRun;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate slt [--url …] FILE…`.
@Command(
        name = "slt",
        description = "Runs sqllogictest files against a running server.",
        mixinStandardHelpOptions = true)
final class SltCommand implements Callable<Integer> {
    private static final int EXIT_FAILED = 1;

    @Option(
            names = "--url",
            description = "Address of the server (default: ${DEFAULT-VALUE}).",
            defaultValue = "postgresql://quorate@127.0.0.1:5433/quorate")
    private String url = "";

    @Option(
            names = "--failures",
            description = "Failures shown for each file (default: ${DEFAULT-VALUE}).",
            defaultValue = "5")
    private int failuresShown;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description =
                    "Files run at the same time, each in a schema of its own (default:"
                            + " ${DEFAULT-VALUE}).",
            defaultValue = "1")
    private int connections;

    @Option(
            names = "--every",
            paramLabel = "N",
            description = "Runs only each Nth file of every folder (default: ${DEFAULT-VALUE}).",
            defaultValue = "1")
    private int step;

    @Option(
            names = "--journal",
            paramLabel = "FILE",
            description = "Notes results there, and leaves out files it has results of.")
    private @Nullable Path journalFile;

    @Option(
            names = "--split",
            paramLabel = "SEED",
            description =
                    "Splits tables and indexes at random keys, moves their leaders, and ends each"
                            + " file with ADMIN CHECK TABLE.")
    private @Nullable Long splitSeed;

    @Parameters(
            arity = "1..*",
            paramLabel = "FILE",
            description = "Files, folders, or jars and zips of them.")
    private List<Path> paths = new ArrayList<>();

    @Spec private CommandSpec spec = CommandSpec.create();

    /// 0 if every record passed, 1 if one failed or none ran.
    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (connections < 1 || step < 1) {
            throw new IllegalStateException("--connections and --every are 1 or more");
        }
        SltRun run =
                new SltRun(
                        ConnectionUrl.completed(jdbcUrl(url), System.getenv()),
                        paths,
                        step,
                        connections,
                        failuresShown,
                        journalFile,
                        splitSeed);
        return run.run(spec.commandLine().getOut()) ? 0 : EXIT_FAILED;
    }

    /// Returns the URL in JDBC's form. Without a database, that is the user's name.
    static String jdbcUrl(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            return url;
        }
        ConnectionUrl parsed = ConnectionUrl.parse(url);
        return parsed.toJdbc(parsed.user());
    }
}
