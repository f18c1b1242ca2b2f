package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.clients.Rows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that run as processes of their own.
@QuorateTest
class ExternalProgramsTest {
    private static final Path PROGRAMS = Path.of("src/test/resources/programs");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final QuorateCluster cluster;

    @TempDir Path work;

    ExternalProgramsTest(QuorateCluster cluster) {
        this.cluster = cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = {"psycopg", "asyncpg"})
    void pythonDriver(String driver) throws Exception {
        assertThat(
                        AppDatabase.create(cluster, driver)
                                .run(
                                        PROGRAMS,
                                        Prerequisite.PYTHON.require().toString(),
                                        driver + "_client.py"))
                .endsWith("passed\n");
    }

    @Test
    @LongTier
    void django() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "django");
        copy(PROGRAMS.resolve("django"));
        manage(database, "makemigrations", "shop");
        assertThat(manage(database, "migrate")).contains("Applying shop.0001_initial... OK");
        assertThat(manage(database, "test", "--noinput")).contains("Ran 5 tests");
        assertThat(manage(database, "inspectdb", "shop_product"))
                .contains("owner = models.ForeignKey", "models.JSONField()");

        manage(
                database,
                "shell",
                "-c",
                "from shop.models import *; Product.objects.create(owner=User.objects.create(), name='é', price=2)");
        String dump = manage(database, "dumpdata", "auth.user", "shop");
        Files.writeString(work.resolve("dump.json"), dump);
        manage(database, "flush", "--noinput");
        assertThat(database.query("TABLE shop_product")).isEmpty();
        manage(database, "loaddata", "dump.json");
        assertThat(manage(database, "dumpdata", "auth.user", "shop")).isEqualTo(dump).contains("é");

        manage(database, "migrate", "auth", "zero");
        assertThat(database.query("SELECT to_regclass('shop_product')")).containsExactly("null");
    }

    @Test
    @LongTier
    void djangoContribPostgres() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "library");
        copy(PROGRAMS.resolve("django-postgres"));
        manage(database, "makemigrations", "library");
        assertThat(manage(database, "test", "--noinput")).contains("Ran 7 tests");
    }

    @Test
    @LongTier
    void nodePostgres() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "node_postgres");
        copy(PROGRAMS.resolve("node"));
        installPackages(database);
        assertThat(database.run(work, node(), "client.js")).endsWith("passed\n");
    }

    @Test
    @LongTier
    void activeRecord() throws Exception {
        String ruby = Prerequisite.RUBY.require().toString();
        copy(PROGRAMS.resolve("activerecord"));
        assertThat(AppDatabase.create(cluster, "rails").run(work, ruby, "client.rb"))
                .endsWith("passed\n");

        AppDatabase fixtures = AppDatabase.create(cluster, "rails_fixtures");
        try (Connection admin = cluster.dataSource().getConnection()) {
            Rows.execute(admin, "ALTER ROLE rails_fixtures SUPERUSER");
        }
        assertThat(fixtures.run(work, ruby, "fixtures.rb")).endsWith("Ada\nenforced again\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sequelize", "pg-boss", "graphile-worker"})
    @LongTier
    void nodeLibrary(String library) throws Exception {
        AppDatabase database =
                AppDatabase.create(cluster, library.replace('-', '_').replace("pg_", ""));
        copy(PROGRAMS.resolve("node-apps"));
        installPackages(database);
        assertThat(database.run(work, node(), library + ".js")).endsWith("passed\n");
    }

    @Test
    @LongTier
    void postGraphile() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "postgraphile");
        copy(PROGRAMS.resolve("postgraphile"));
        installPackages(database);

        assertThat(database.run(work, node(), "client.js")).endsWith("passed\n");
    }

    @Test
    @LongTier
    void postgresMeta() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "meta");
        // Its list of column privileges reads pg_authid.
        try (Connection admin = cluster.dataSource().getConnection()) {
            Rows.execute(admin, "ALTER ROLE meta SUPERUSER");
        }
        copy(PROGRAMS.resolve("postgres-meta"));
        installPackages(database);
        assertThat(database.run(work, node(), "client.js")).endsWith("passed\n");
    }

    @Test
    @LongTier
    void pgTap() throws Exception {
        String psql = Prerequisite.POSTGRES15.require().resolve("psql").toString();
        assertThat(
                        AppDatabase.create(cluster, "tap")
                                .run(
                                        PROGRAMS,
                                        psql,
                                        "-XAtq1",
                                        "-vON_ERROR_STOP=1",
                                        "-f",
                                        Prerequisite.PGTAP.require().toString(),
                                        "-f",
                                        "pgtap.sql")
                                .lines())
                .filteredOn(line -> !line.startsWith("ok "))
                .containsExactly(
                        "1..40",
                        "not ok 40 - must fail",
                        "# Failed test 40: \"must fail\"",
                        "#     Extra records:",
                        "#         (2)",
                        "# Looks like you failed 1 test of 40");
    }

    @Test
    @LongTier
    void pgActivity() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "activity");
        try (Connection admin = cluster.dataSource().getConnection()) {
            Rows.execute(admin, "ALTER ROLE activity SUPERUSER");
        }
        assertThat(
                        database.run(
                                PROGRAMS,
                                Prerequisite.PYTHON.require().toString(),
                                "pg_activity_user.py",
                                Prerequisite.PG_ACTIVITY.require().toString()))
                .endsWith("passed\n");
    }

    @Test
    @LongTier
    void spark() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "spark");
        copy(PROGRAMS.resolve("spark"));
        database.run(
                work,
                "mvn",
                "-B",
                "-q",
                "dependency:build-classpath",
                "-Dmdep.outputFile=classpath");
        String output =
                database.run(
                        work,
                        JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/sun.util.calendar=ALL-UNNAMED",
                        "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                        "-cp",
                        Files.readString(work.resolve("classpath")),
                        "SparkClient.java",
                        database.url(0),
                        database.url(1));
        assertThat(output).contains("partitions=4 rows=10000 differences=0");
        assertThat(database.query("TABLE total ORDER BY shop"))
                .containsExactly("shop 0|0.03", "shop 1|0.05", "shop 2|0.07");
    }

    @Test
    @LongTier
    void springBootExample() throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "bank");
        copy(Path.of("../../examples/spring-boot"));
        database.run(work, "mvn", "-B", "-q", "package");
        assertThat(
                        database.run(
                                work,
                                JAVA,
                                "-jar",
                                "target/quorate-example-1.jar",
                                "--spring.datasource.url=" + database.url(0),
                                "--spring.datasource.username=" + database.name(),
                                "--spring.datasource.password=" + AppDatabase.PASSWORD))
                .contains("100 transfers, total 10000");
    }

    private String manage(AppDatabase database, String... arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(Prerequisite.DJANGO.require().toString(), "-m", "django"));
        command.addAll(List.of(arguments));
        command.add("--settings=settings");
        return database.run(work, command.toArray(String[]::new));
    }

    private void installPackages(AppDatabase database) throws IOException, InterruptedException {
        String npm = Prerequisite.NODE.require().resolveSibling("npm").toString();
        database.run(work, node(), npm, "ci", "--ignore-scripts", "--no-audit");
    }

    private static String node() {
        return Prerequisite.NODE.require().toString();
    }

    private void copy(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, work.resolve(directory.relativize(file)));
            }
        }
    }
}
