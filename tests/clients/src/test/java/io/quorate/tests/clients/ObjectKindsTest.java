package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Creates an object of every [CatalogKind] and alters it at random. Each must look the same after a restart, in the copy of a
/// template, in a restored database or schema, after a FLASHBACK, and in a loaded dump. The long tier also restores the whole cluster.
@Timeout(300)
@Scaled
class ObjectKindsTest {
    /// The first database has key ranges of its own, so the objects begin there.
    private static final String SOURCE = QuorateCluster.DATABASE;

    private static final int ACTIONS = 4;

    private final Map<KindExample, String> expected = new LinkedHashMap<>();
    private final Set<String> oids = new HashSet<>();

    static LongStream seeds() {
        return Seeds.from(1, 1, 10).longs();
    }

    @ParameterizedTest(name = "-Dquorate.seed={0}")
    @MethodSource("seeds")
    void everyKindSurvives(long seed, @TempDir Path folder) throws Exception {
        List<KindExample> examples = new ArrayList<>();
        for (CatalogKind kind : CatalogKind.ALL) {
            // No statement alters a package. RegisteredExtensionsTest takes one through a backup.
            if (kind != CatalogKind.EXTENSION_PACKAGE) {
                examples.add(new KindExample(kind));
            }
        }
        String backup = folder.resolve("backup").toString();
        try (QuorateCluster cluster = QuorateCluster.start()) {
            create(examples, new Random(seed), cluster);
            cluster.restart(2);
            expectOriginal(cluster);
            quorate("backup", backup, "--url", cluster.jdbcUrl());
            if (Tier.isLong()) {
                try (QuorateCluster empty = QuorateCluster.start()) {
                    quorate("restore", backup, "--url", empty.jdbcUrl());
                    expectOriginal(empty);
                }
            }

            quorate(
                    "restore",
                    backup,
                    "--url",
                    cluster.jdbcUrl(),
                    "--database",
                    SOURCE,
                    "--as",
                    "restored");
            try (Connection connection = connect(cluster, SOURCE)) {
                Rows.execute(
                        connection,
                        "CREATE DATABASE copied TEMPLATE restored",
                        "CREATE DATABASE dumped");
            }
            expectCopy(cluster, "restored", each -> !each.isShared());
            expectCopy(cluster, "copied", each -> !each.isShared());
            undoDrops(cluster, backup);
            try (Connection connection = connect(cluster, "restored")) {
                for (KindExample each : examples) {
                    if (!each.isShared()) {
                        each.drop(connection);
                    }
                }
            }

            String dump = "--file=" + folder.resolve("dump.sql");
            postgres(cluster, "pg_dump", dump, "copied");
            postgres(
                    cluster,
                    "psql",
                    "-X",
                    "--single-transaction",
                    "--set=ON_ERROR_STOP=1",
                    dump,
                    "dumped");
            expectCopy(cluster, "dumped", KindExample::isDumped);
        }
    }

    private void undoDrops(QuorateCluster cluster, String backup) throws SQLException {
        try (Connection connection = connect(cluster, SOURCE)) {
            Rows.execute(
                    connection,
                    "DROP DATABASE copied",
                    "FLASHBACK DATABASE copied TO BEFORE DROP",
                    "CREATE DATABASE parts",
                    "DROP SCHEMA public, other CASCADE",
                    "FLASHBACK SCHEMA public, other TO BEFORE DROP");
            for (KindExample each :
                    expected.keySet().stream().filter(KindExample::isInSchema).toList()) {
                assertThat(each.describe(connection)).isEqualTo(expected.get(each));
                assertThat(oids).contains(each.oid(connection));
            }
        }
        quorate(
                "restore",
                backup,
                "--url=" + cluster.jdbcUrl(),
                "--database=" + SOURCE,
                "--schema=public",
                "--schema=other",
                "--into=parts");
        expectCopy(cluster, "parts", KindExample::isInSchema);
    }

    /// Every object gets each action once, and one action twice, in a random order.
    private void create(List<KindExample> examples, Random random, QuorateCluster cluster)
            throws SQLException {
        record Step(KindExample example, int action) {}
        List<Step> steps = new ArrayList<>();
        Collections.shuffle(examples, random);
        try (Connection connection = connect(cluster, SOURCE)) {
            Rows.execute(
                    connection,
                    "CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE heir; CREATE SCHEMA other");
            for (KindExample each : examples) {
                each.create(connection);
                IntStream.range(0, ACTIONS).forEach(action -> steps.add(new Step(each, action)));
                steps.add(new Step(each, random.nextInt(ACTIONS)));
            }
            Collections.shuffle(steps, random);
            for (Step step : steps) {
                step.example.alter(step.action, random, connection);
            }
            for (KindExample each : examples) {
                expected.put(each, each.describe(connection).replace("|bob", "|heir"));
                oids.add(each.oid(connection));
            }
            Rows.execute(connection, "REASSIGN OWNED BY bob TO heir; DROP ROLE bob");
        }
    }

    private void expectOriginal(QuorateCluster cluster) throws SQLException {
        try (Connection connection = connect(cluster, SOURCE)) {
            for (KindExample each : expected.keySet()) {
                assertThat(each.describe(connection)).isEqualTo(expected.get(each));
            }
        }
    }

    private void expectCopy(
            QuorateCluster cluster, String database, Predicate<KindExample> isCopied)
            throws SQLException {
        try (Connection connection = connect(cluster, database)) {
            for (KindExample each : expected.keySet().stream().filter(isCopied).toList()) {
                assertThat(each.describe(connection)).as(database).isEqualTo(expected.get(each));
                assertThat(oids.add(each.oid(connection)))
                        .as("%s has a new oid in %s", expected.get(each), database)
                        .isTrue();
            }
        }
    }

    private static Connection connect(QuorateCluster cluster, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?user=quorate"
                        .formatted(cluster.port(2), database));
    }

    private static void quorate(String... arguments) {
        StringWriter output = new StringWriter();
        assertThat(QuorateCommand.run(new PrintWriter(output), arguments))
                .as("%s", output)
                .isZero();
    }

    private static void postgres(QuorateCluster cluster, String program, String... arguments)
            throws IOException, InterruptedException {
        new DumpTest.Server("quorate", "127.0.0.1", cluster.port(2)).run(program, arguments);
    }
}
