package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Compares the built-in objects with those of the last release.
public final class BuiltInVersionsTest {
    private static final String LAST_RELEASE = "0.7.0";
    private static final int LAST_RELEASED_VERSION = 7;
    private static final Path RELEASED =
            Path.of("src/test/resources/released/built-ins-" + LAST_RELEASE + ".txt");
    private static final Path VERSIONS =
            Path.of("../catalog/src/main/resources/io/quorate/sql/version/released.tsv");
    private static final int LINE_CHARS_MAX = 120;

    /// The objects that were removed on purpose. The changelog has an upgrade step for each.
    private static final Set<String> REMOVED =
            Set.of("SETTING ddl_read_wait", "SETTING zone_levels");

    private final LoneNode node = new LoneNode();

    /// Returns the cluster version of the last release.
    public static int lastReleasedVersion() {
        return LAST_RELEASED_VERSION;
    }

    /// Fails if an object is removed, or if a new one takes a released oid or a released cluster version.
    @Test
    void exactlyTheObjectsOfAReleaseBelongToItsClusterVersion() throws IOException {
        Map<String, Integer> versions = currentVersions();
        Set<String> released = new TreeSet<>();
        for (String line : Files.readAllLines(RELEASED)) {
            if (!line.startsWith("#")) {
                String[] words = line.split(" ", -1);
                Stream.of(words).skip(1).forEach(object -> released.add(words[0] + " " + object));
            }
        }
        released.removeAll(REMOVED);
        assertThat(released)
                .as("removed, or not counted as part of %s", LAST_RELEASE)
                .filteredOn(each ->
                        versions.getOrDefault(each, Integer.MAX_VALUE) > LAST_RELEASED_VERSION)
                .isEmpty();
        assertThat(versions.keySet())
                .as(
                        "new, but counted as part of %s; they need a later cluster version",
                        LAST_RELEASE)
                .filteredOn(each -> versions.get(each) <= LAST_RELEASED_VERSION)
                .filteredOn(each -> !released.contains(each))
                .isEmpty();
    }

    /// Writes the file of the last release, and its rows of `released.tsv`.
    @Test
    @EnabledIfSystemProperty(named = "quorate.record", matches = "[0-9.]+")
    void aReleaseIsRecorded() throws IOException {
        int version = VersionRange.SUPPORTED.newest();
        assertThat(System.getProperty("quorate.record")).isEqualTo(LAST_RELEASE);
        assertThat(version).isEqualTo(LAST_RELEASED_VERSION);
        Map<String, Integer> versions = currentVersions();
        List<String> lines = new ArrayList<>();
        lines.add("# The built-in objects of release " + LAST_RELEASE + ". Never edit this file.");
        List<String> rows = new ArrayList<>(Files.readAllLines(VERSIONS));
        rows.removeIf(row -> row.startsWith(version + "\t"));
        for (BuiltIn kind : BuiltIn.values()) {
            String prefix = kind + " ";
            List<String> all =
                    versions.keySet().stream()
                            .filter(each -> each.startsWith(prefix))
                            .map(each -> each.substring(prefix.length()))
                            .toList();
            lines.addAll(wrapped(prefix, all));
            List<String> added =
                    all.stream().filter(each -> versions.get(prefix + each) == version).toList();
            rows.addAll(
                    wrapped(
                            version + "\t" + kind.name().toLowerCase(Locale.ROOT) + "\t",
                            added.stream().map(each -> each.split(":", 2)[0]).distinct().toList()));
        }
        Files.write(RELEASED, lines);
        Files.write(VERSIONS, rows);
    }

    @Test
    void anUnlistedObjectHasTheNewestVersion() {
        assertThat(BuiltIn.FUNCTION.since(16_383)).isEqualTo(VersionRange.SUPPORTED.newest());
        assertThat(BuiltIn.SETTING.since("next_setting"))
                .isEqualTo(VersionRange.SUPPORTED.newest());
    }

    @Test
    void theSetClauseOfARoutineWaitsForItsSetting() {
        String create = "CREATE OR REPLACE FUNCTION f() RETURNS int SET %s RETURN hashtext('a')";
        node.setClusterVersion(3);
        try (Session session = open()) {
            for (String old : List.of("role = quorate", "app.tenant = 1", "TimeZone = 'UTC'")) {
                assertThat(Statements.answer(session, create.formatted(old)))
                        .containsExactly("CREATE FUNCTION");
            }
            String later = create.formatted("transaction_timeout = 5");
            assertThat(Statements.answer(session, later).getFirst())
                    .endsWith("needs cluster version 4");
            node.setClusterVersion(4);
            assertThat(Statements.answer(session, later)).containsExactly("CREATE FUNCTION");
        }
    }

    @Test
    void builtInsAreStoredOnlyFromTheirVersionOn() {
        node.setClusterVersion(3);
        try (Session session = open()) {
            Statements.run(session, "CREATE TABLE t (v text); CREATE ROLE a");
            session.takeNotices();
            for (String statement :
                    List.of(
                            "ALTER ROLE a SET transaction_timeout = 5",
                            "ALTER TABLE t ADD CHECK (v IS NOT JSON)",
                            "ALTER TABLE t ADD id uuid DEFAULT uuidv7()",
                            "CREATE VIEW w AS SELECT any_value(1)")) {
                assertThat(Statements.answer(session, statement).getFirst())
                        .as(statement)
                        .endsWith("needs cluster version 4");
            }
        }
    }

    @Test
    void aSystemViewAndItsRowTypeAreStoredOnlyWhenEveryNodeHasThem() {
        List<String> statements =
                List.of(
                        "CREATE VIEW placed AS SELECT * FROM quorate_internal.placement",
                        "CREATE TABLE plain (r pg_stat_wal)",
                        "CREATE TABLE many (r pg_stat_wal[])",
                        "CREATE TABLE copied AS SELECT w FROM pg_stat_wal w",
                        "CREATE TYPE pair AS (r pg_stat_wal)",
                        "CREATE DOMAIN named AS pg_config",
                        "CREATE VIEW tested AS SELECT NULL::pg_stat_wal IS NULL AS missing",
                        "CREATE FUNCTION taking(pg_stat_wal[]) RETURNS int RETURN 1",
                        "CREATE FUNCTION giving() RETURNS SETOF pg_config LANGUAGE sql AS 'TABLE pg_config'");
        node.setClusterVersion(5);
        try (Session session = open()) {
            Statements.run(session, "CREATE TABLE older (r pg_stat_database, n int)");
            for (String statement : statements) {
                assertThat(Statements.answer(session, statement).getFirst())
                        .as(statement)
                        .endsWith("needs cluster version 6");
            }
            node.setClusterVersion(6);
            statements.forEach(statement -> Statements.run(session, statement));
        }
    }

    private Map<String, Integer> currentVersions() {
        Map<String, Integer> versions = new TreeMap<>();
        Functions functions = Functions.builtin();
        functions.all().forEach(each -> put(BuiltIn.FUNCTION, each.oid(), each.name(), versions));
        functions
                .operators()
                .all()
                .forEach(each -> put(BuiltIn.OPERATOR, each.oid(), each.symbol(), versions));
        for (BuiltInTrigger each : BuiltInTrigger.values()) {
            put(BuiltIn.FUNCTION, each.oid(), each.sqlName(), versions);
        }
        Stream.concat(
                        Types.all().stream(),
                        ExtensionTypes.ALL.stream()
                                .flatMap(each -> Stream.of(each, SqlType.arrayOf(each))))
                .forEach(each -> put(BuiltIn.TYPE, each.oid(), each.name(), versions));
        for (AvailableExtension each : AvailableExtension.values()) {
            versions.put("EXTENSION " + each.sqlName(), BuiltIn.EXTENSION.since(each.sqlName()));
        }
        try (Session session = open()) {
            List<String> answer = Statements.answer(session, "SELECT lower(name) FROM pg_settings");
            // The first line is the column's heading.
            for (String name : answer.subList(1, answer.size())) {
                versions.put("SETTING " + name, BuiltIn.SETTING.since(name));
            }
        }
        return versions;
    }

    private static void put(BuiltIn kind, long oid, String name, Map<String, Integer> versions) {
        versions.put(kind + " " + oid + ":" + name, kind.since(oid));
    }

    private static List<String> wrapped(String prefix, Collection<String> words) {
        List<String> lines = new ArrayList<>();
        for (String word : words) {
            boolean fits =
                    !lines.isEmpty() && lines.getLast().length() + word.length() < LINE_CHARS_MAX;
            lines.add(fits ? lines.removeLast() + " " + word : prefix + word);
        }
        return lines;
    }

    private Session open() {
        return node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }
}
