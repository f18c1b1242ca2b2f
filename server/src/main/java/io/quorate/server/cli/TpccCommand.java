package io.quorate.server.cli;

import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.tools.tpcc.Conditions;
import io.quorate.tools.tpcc.Driver;
import io.quorate.tools.tpcc.Loader;
import io.quorate.tools.tpcc.Scale;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate tpcc load`, `run` and `check`.
@Command(
        name = "tpcc",
        description =
                "Runs a TPC-C-like workload against a running server. Its figures are not TPC results.",
        mixinStandardHelpOptions = true,
        subcommands = {TpccCommand.Load.class, TpccCommand.Run.class, TpccCommand.Check.class},
        synopsisSubcommandLabel = "COMMAND")
final class TpccCommand {
    abstract static class Step implements Callable<Integer> {
        @Spec private CommandSpec spec = CommandSpec.create();

        @Option(
                names = "--url",
                paramLabel = "URL",
                description =
                        "Quorate or PostgreSQL, with one or more hosts (default: ${DEFAULT-VALUE})",
                defaultValue = "postgresql://quorate@127.0.0.1:5433/quorate")
        private String url = "";

        /// One for each host.
        List<String> urls() {
            return ConnectionUrl.parse(url).jdbcOfEachHost("");
        }

        PrintWriter out() {
            return spec.commandLine().getOut();
        }
    }

    @Command(
            name = "load",
            description = "Replaces and fills the nine tables tpcc_*.",
            mixinStandardHelpOptions = true)
    static final class Load extends Step {
        @Option(
                names = "--warehouses",
                paramLabel = "N",
                description = "how many (default: ${DEFAULT-VALUE})")
        private int warehouses = 2;

        @Option(
                names = "--shrink",
                paramLabel = "N",
                description =
                        "divides the numbers of items, customers and orders, for tests (default: ${DEFAULT-VALUE})")
        private int shrink = 1;

        @Override
        public Integer call() throws SQLException, IOException {
            long rows = Loader.load(urls().getFirst(), Scale.of(warehouses, shrink));
            out().println("Loaded " + rows + " rows.");
            return 0;
        }
    }

    @Command(
            name = "run",
            description = "Runs the five transactions without think time.",
            mixinStandardHelpOptions = true)
    static final class Run extends Step {
        @Option(
                names = "--clients",
                paramLabel = "N",
                description = "spread over the hosts (default: ${DEFAULT-VALUE})")
        private int clients = 8;

        @Option(
                names = "--warm-up",
                paramLabel = "S",
                description = "seconds before the measured ones (default: ${DEFAULT-VALUE})")
        private int warmUpSeconds;

        @Option(
                names = "--seconds",
                paramLabel = "S",
                description = "how long to measure (default: 30, or no limit with --transactions)")
        private @Nullable Integer seconds;

        @Option(
                names = "--transactions",
                paramLabel = "N",
                description = "stop each client after so many")
        private @Nullable Long transactions;

        @Option(
                names = "--seed",
                paramLabel = "N",
                description = "of the requests (default: from the clock)")
        private long seed = System.nanoTime();

        @Override
        public Integer call() throws SQLException, InterruptedException {
            Driver.Config config =
                    new Driver.Config(
                            urls(),
                            clients,
                            warmUpSeconds,
                            Objects.requireNonNullElse(
                                    seconds, transactions == null ? 30 : Integer.MAX_VALUE),
                            Objects.requireNonNullElse(transactions, Long.MAX_VALUE),
                            seed);
            new Driver(config).run(out());
            return 0;
        }
    }

    @Command(
            name = "check",
            description = "Checks the consistency conditions; exits with 1 if one is violated.",
            mixinStandardHelpOptions = true)
    static final class Check extends Step {
        @Override
        public Integer call() throws SQLException {
            return Conditions.check(urls().getFirst(), out()) ? 0 : 1;
        }
    }
}
