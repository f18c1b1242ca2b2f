package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The commands and the console send SQL only in sessions that `CommandSessions` has secured.
class CommandSessionsTest {
    /// The ways to open a session or to secure one, and the only classes that may use them.
    ///
    /// `TrainingRun` talks to a cluster that it has just created, and `QuorateCluster` connects for
    /// the application. A backup connection of `JdbcGateways` runs no SQL. `JdbcConnector` belongs to
    /// subscriptions, and fixes the path and the role at start-up.
    private static final Map<String, Set<String>> SESSIONS =
            Map.of(
                    "DriverManager.getConnection", Set.of("CommandSessions", "TrainingRun"),
                    "Driver.connect", Set.of("Connections"),
                    "Connections.open",
                            Set.of("ClusterOptions", "SqlClient", "JdbcGateways", "JdbcConnector"),
                    "CommandSessions.open",
                            Set.of(
                                    "ClusterOptions",
                                    "SqlClient",
                                    "CommandSessions",
                                    "JdbcUrls",
                                    "NodeMetrics",
                                    "SltCampaign"),
                    "HikariConfig.setJdbcUrl", Set.of(),
                    "PGSimpleDataSource.<init>", Set.of("Pools", "QuorateCluster"),
                    "QuorateSql.openForMonitoring", Set.of("ConsoleSession"),
                    "CommandSessions.SETTINGS", Set.of("CommandSessions", "ConsoleSession"),
                    "CommandSessions.startupOptions", Set.of("DumpPrograms"),
                    "SqlClient.allowViews", Set.of("SchemaCopy", "TableReads", "TrialRun"));

    /// SQL that undoes a secured session's settings, or that reads a user's table.
    private static final Pattern UNSAFE =
            Pattern.compile("search_path|RESET (?:ROLE|ALL)|DISCARD ALL|FROM ONLY");

    /// The files of the commands and the console that may have such SQL.
    private static final Set<String> WITH_UNSAFE_SQL =
            Set.of(
                    // They choose a path.
                    "CommandSessions",
                    "WorkloadSchema",
                    "SchemaGuard",
                    "SltCampaign",
                    "LastStatements",
                    "TrialRun",
                    // It moves the source's default path to the new database.
                    "ServerSettings",
                    // They read through TableReads, or delete after the check of OwnersCode or in
                    // Quorate.
                    "SourceTable",
                    "SourceChecks",
                    "ReverseStream",
                    "RowComparison",
                    "Replication");

    @Test
    void sessionsAreOpenedThroughOneClass() {
        Map<String, Set<String>> callers = new TreeMap<>();
        SESSIONS.keySet().forEach(way -> callers.put(way, new TreeSet<>()));
        for (JavaClass from : Code.production()) {
            for (var access : from.getAccessesFromSelf()) {
                Set<String> found =
                        callers.get(
                                access.getTargetOwner().getSimpleName() + "." + access.getName());
                if (found != null) {
                    found.add(from.getName().replaceAll(".*\\.|\\$.*", ""));
                }
            }
        }
        assertThat(callers).containsExactlyInAnyOrderEntriesOf(SESSIONS);
    }

    @Test
    void fewFilesChooseAPathOrReadAUsersTable() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : Set.of("server", "tools")) {
            try (Stream<Path> files = Files.walk(Code.root().resolve(module + "/src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (UNSAFE.matcher(Files.readString(file).replaceAll("(?m)^\\s*//.*", ""))
                            .find()) {
                        found.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(WITH_UNSAFE_SQL);
    }
}
