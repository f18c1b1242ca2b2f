package io.quorate.server.cli.admin;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.common.error.QuorateException;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Exclusions;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate migrate`.
@Command(
        name = "migrate",
        description = "Moves a database from a running PostgreSQL.",
        mixinStandardHelpOptions = true,
        subcommands = {
            MigrateCommand.Check.class,
            MigrateCommand.Start.class,
            MigrateCommand.Verify.class,
            MigrateCommand.Finish.class,
            MigrateCommand.Revert.class,
            MigrateCommand.Detach.class
        })
public final class MigrateCommand {
    private MigrateCommand() {}

    /// The options of all steps.
    abstract static class Step implements Callable<Integer> {
        @Spec private @Nullable CommandSpec spec;

        @Option(
                names = "--source",
                paramLabel = "URL",
                required = true,
                description =
                        "postgresql://user@host:port/database, as this command and the nodes reach it; QUORATE_SOURCE_PASSWORD applies")
        private String source = "";

        @Mixin private ClusterOptions cluster = new ClusterOptions();

        @Option(
                names = "--as",
                paramLabel = "NAME",
                description = "the name of the new database (default: the source's)")
        private @Nullable String name;

        @Option(
                names = "--pg-bin",
                paramLabel = "DIR",
                description = "where pg_dump, pg_dumpall and psql are, if not on the PATH")
        private @Nullable Path programs;

        @Option(
                names = "--skip-refused",
                description = "leave behind the objects that Quorate refuses")
        private boolean skipsRefused;

        @Option(
                names = "--accept-wider-access",
                description = "go on although roles may gain rights, as the ACCESS findings list")
        private boolean acceptsWiderAccess;

        @Option(
                names = "--accept",
                paramLabel = "NAME",
                description =
                        "go on although this object or role is refused, missing or defined differently, but not after a later difference; repeatable")
        private List<String> accepted = new ArrayList<>();

        @Option(
                names = "--accept-rows",
                paramLabel = "NAME",
                description =
                        "do not compare the values of this schema.table or schema.table.column; repeatable")
        private List<String> acceptedRows = new ArrayList<>();

        @Option(
                names = "--exclude-schema",
                paramLabel = "NAME",
                description = "leave this schema out of the move; repeatable")
        private List<String> excludedSchemas = new ArrayList<>();

        @Option(
                names = "--exclude-table",
                paramLabel = "NAME",
                description =
                        "leave this schema.table out of the move, with its partitions and sequences; repeatable")
        private List<String> excludedTables = new ArrayList<>();

        Target target() {
            return new Target(cluster.urlOfEachNode(), name == null ? source().database() : name);
        }

        void print(String line) {
            Objects.requireNonNull(spec).commandLine().getOut().println(line);
        }

        /// Returns the connection string that the argument of `--reverse` stands for.
        @Nullable String connectionBack(@Nullable String argument) {
            Target target = target();
            return "".equals(argument)
                    ? target.address(target.database()).withPasswords()
                    : argument;
        }

        Migration migration() throws SQLException {
            Exclusions exclusions =
                    Exclusions.find(
                            source(), Set.copyOf(excludedSchemas), Set.copyOf(excludedTables));
            return new Migration(
                    new MachineTasks(
                            Turns.ofThisProcess(),
                            broken -> {
                                throw new IllegalStateException(broken);
                            }),
                    source().without(exclusions),
                    target().without(exclusions),
                    new Consent(
                            skipsRefused,
                            acceptsWiderAccess,
                            Set.copyOf(accepted),
                            Set.copyOf(acceptedRows)),
                    this::print);
        }

        private Source source() {
            try {
                return Source.parse(source, System.getenv("QUORATE_SOURCE_PASSWORD"), programs);
            } catch (QuorateException invalid) {
                throw new IllegalArgumentException("--source: " + invalid.message(), invalid);
            }
        }
    }

    /// A step that compares rows.
    abstract static class ComparingStep extends Step {
        @Option(
                names = "--recopy",
                paramLabel = "NAME",
                description = "copy this schema.table again; repeatable")
        private List<String> recopied = new ArrayList<>();

        Set<String> recopied() {
            return Set.copyOf(recopied);
        }
    }

    /// A step that ends a move, after which the source refuses writes.
    abstract static class SwitchingStep extends ComparingStep {
        @Option(
                names = "--trial",
                description =
                        "leave the source writable and its sessions open, because the application stays there")
        private boolean isTrial;

        boolean isTrial() {
            return isTrial;
        }
    }

    /// `--reverse` for the steps before `finish`.
    static final class ReverseTrial {
        @Option(
                names = "--reverse",
                paramLabel = "CONNINFO",
                arity = "0..1",
                fallbackValue = "",
                description = "also try what finish needs for this option")
        private @Nullable String argument;
    }

    @Command(
            name = "check",
            description =
                    "Lists what Quorate would refuse or treat differently in a PostgreSQL database.",
            mixinStandardHelpOptions = true)
    static final class Check extends Step {
        @Mixin private ReverseTrial reverse = new ReverseTrial();

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            return migration().check(connectionBack(reverse.argument)) ? 0 : 1;
        }
    }

    @Command(
            name = "start",
            description =
                    "Copies the roles, the schema and the rows, and subscribes to later changes.",
            mixinStandardHelpOptions = true)
    static final class Start extends Step {
        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            migration().start();
            return 0;
        }
    }

    @Command(
            name = "verify",
            description =
                    "Compares roles, schemas and data while the application runs, and so shortens finish.",
            mixinStandardHelpOptions = true)
    static final class Verify extends ComparingStep {
        @Option(
                names = "--full",
                description =
                        "read all rows, not only those that have changed since the last verify")
        private boolean readsAll;

        @Mixin private ReverseTrial reverse = new ReverseTrial();

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            migration().verify(recopied(), readsAll, connectionBack(reverse.argument));
            return 0;
        }
    }

    @Command(
            name = "finish",
            description =
                    "Copies what the stream does not carry, compares both sides, makes the source read-only, and ends the subscription.",
            mixinStandardHelpOptions = true)
    static final class Finish extends SwitchingStep {
        @Option(
                names = "--accept-schema-change",
                description =
                        "the source's schema has changed, and the target was changed likewise")
        private boolean acceptsSchemaChange;

        @Option(
                names = "--reverse",
                paramLabel = "CONNINFO",
                arity = "0..1",
                fallbackValue = "",
                description =
                        "let the source follow the new database afterwards, by this connection string or else by --url")
        private @Nullable String reverse;

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            if (!isTrial()) {
                migration().finish(acceptsSchemaChange, recopied(), connectionBack(reverse));
            } else if (reverse == null) {
                migration().finishTrial(acceptsSchemaChange, recopied());
            } else {
                throw new IllegalArgumentException(
                        "--reverse would send the writes of a --trial to the source; pass only one of them");
            }
            return 0;
        }
    }

    @Command(
            name = "revert",
            description = "Goes back to a PostgreSQL that has followed since finish --reverse.",
            mixinStandardHelpOptions = true)
    static final class Revert extends ComparingStep {

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            migration().revert(recopied());
            return 0;
        }
    }

    @Command(
            name = "detach",
            description = "Ends the reverse stream, or abandons a migration or a standby.",
            mixinStandardHelpOptions = true)
    static final class Detach extends Step {

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            migration().detach();
            return 0;
        }
    }
}
