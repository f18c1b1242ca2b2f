package io.quorate.server.cli.admin;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.Source;
import io.quorate.server.migrate.Target;
import io.quorate.tools.ConnectionUrl;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
            MigrateCommand.Finish.class
        })
public final class MigrateCommand {
    private MigrateCommand() {}

    /// The options of all steps.
    abstract static class Step implements Callable<Integer> {
        private static final Pattern HOST =
                Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+\\])(?::(\\d{1,5}))?");
        private static final int DEFAULT_PORT = 5432;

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
                description = "where pg_dump and pg_dumpall are, if not on the PATH")
        private @Nullable Path programs;

        @Option(
                names = "--skip-refused",
                description = "leave behind the objects that Quorate refuses")
        private boolean skipsRefused;

        @Option(
                names = "--accept-wider-access",
                description = "go on although roles may gain rights, as the ACCESS findings list")
        private boolean acceptsWiderAccess;

        Migration migration() throws SQLException {
            Source from = source();
            Target to = new Target(cluster.urlOfEachNode(), name == null ? from.database() : name);
            return new Migration(
                    new MachineTasks(
                            Turns.ofThisProcess(),
                            broken -> {
                                throw new IllegalStateException(broken);
                            }),
                    from,
                    to,
                    new Consent(skipsRefused, acceptsWiderAccess),
                    Objects.requireNonNull(spec).commandLine().getOut()::println);
        }

        private Source source() throws SQLException {
            String usage = "--source is no address like postgresql://user@host:port/database";
            ConnectionUrl url;
            try {
                url = ConnectionUrl.parse(source);
            } catch (IllegalArgumentException malformed) {
                throw new IllegalArgumentException(usage, malformed);
            }
            Matcher host = HOST.matcher(String.join(",", url.hosts()));
            int port =
                    !host.matches()
                            ? 0
                            : host.group(2) == null
                                    ? DEFAULT_PORT
                                    : Integer.parseInt(host.group(2));
            if (port < 1 || port > 65_535 || url.database().isEmpty()) {
                throw new IllegalArgumentException(usage);
            }
            Map<String, String> options = new HashMap<>(url.options());
            options.replaceAll((_, value) -> decoded(value));
            options.computeIfAbsent("password", _ -> System.getenv("QUORATE_SOURCE_PASSWORD"));
            return new Source(host.group(1), port, decoded(url.database()), options, programs);
        }

        /// As in libpq, a plus sign stands for itself.
        private static String decoded(String text) {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        }
    }

    @Command(
            name = "check",
            description =
                    "Lists what Quorate would refuse or treat differently in a PostgreSQL database.",
            mixinStandardHelpOptions = true)
    static final class Check extends Step {
        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            return migration().check() ? 0 : 1;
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
            name = "finish",
            description =
                    "Copies sequences and large objects, compares all tables, and ends the subscription.",
            mixinStandardHelpOptions = true)
    static final class Finish extends Step {
        @Option(
                names = "--accept-schema-change",
                description =
                        "the source's schema has changed, and the target was changed likewise")
        private boolean acceptsSchemaChange;

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            migration().finish(acceptsSchemaChange);
            return 0;
        }
    }
}
