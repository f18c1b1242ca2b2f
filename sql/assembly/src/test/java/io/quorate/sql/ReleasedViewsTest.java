package io.quorate.sql;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Compares the columns of the system views and catalogs with those of the releases. Programs store the result of `SELECT *`, so
/// even a new last column breaks them.
final class ReleasedViewsTest {
    private static final Path FOLDER = Path.of("src/test/resources/released");

    @Test
    void aReleasedViewKeepsItsColumns() throws IOException {
        Map<String, String> released = releasedColumns();
        assertThat(released)
                .containsKeys("15 quorate_internal.subscriptions", "18 pg_catalog.pg_class");
        Map<String, String> current = currentColumns();
        SoftAssertions.assertSoftly(all ->
                released.forEach((view, columns) ->
                        all.assertThat(current.get(view))
                                .as("%s is released; put new columns into a new view", view)
                                .isEqualTo(columns)));
    }

    /// Without `since`, a relation would hide users' tables, and views over it would be stored that older nodes cannot read.
    @Test
    void aRelationThatNoReleaseHasSaysItsClusterVersion() throws IOException {
        Set<String> released = releasedColumns().keySet();
        assertThat(currentViews().entrySet())
                .filteredOn(each -> !released.contains(each.getKey()))
                .allMatch(each ->
                        each.getValue().traits().since() == VersionRange.SUPPORTED.newest());
    }

    /// Writes the views that no earlier release has.
    @Test
    @EnabledIfSystemProperty(named = "quorate.record", matches = "[0-9.]+")
    void aReleaseIsRecorded() throws IOException {
        String release = System.getProperty("quorate.record");
        Path file = FOLDER.resolve("views-" + release + ".txt");
        Files.deleteIfExists(file);
        Map<String, String> added = currentColumns();
        added.keySet().removeAll(releasedColumns().keySet());
        List<String> lines = new ArrayList<>();
        lines.add(
                "# The views first recorded for release "
                        + release
                        + ", by version of PostgreSQL. Never edit this file.");
        added.forEach((view, columns) -> lines.add(view + "\t" + columns));
        Files.write(file, lines);
        assertThat(releasedColumns()).isEqualTo(currentColumns());
    }

    private static Map<String, String> releasedColumns() throws IOException {
        Map<String, String> columns = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(FOLDER, "views-*.txt")) {
            for (Path file : files) {
                for (String line : Files.readAllLines(file)) {
                    if (!line.startsWith("#")) {
                        String[] fields = line.split("\t", 2);
                        columns.put(fields[0], fields[1]);
                    }
                }
            }
        }
        return columns;
    }

    /// Returns the names and types of each view's columns, by the database's version and the view's name.
    private static Map<String, String> currentColumns() {
        Map<String, String> columns = new TreeMap<>();
        currentViews()
                .forEach((name, view) ->
                        columns.put(
                                name,
                                view.columns().stream()
                                        .map(each -> each.name() + " " + each.type().format())
                                        .collect(Collectors.joining(", "))));
        return columns;
    }

    private static Map<String, SystemView> currentViews() {
        QuorateSql engine = new LoneNode().engine();
        Map<String, SystemView> views = new TreeMap<>();
        for (PostgresVersion version : PostgresVersion.values()) {
            try (Session session =
                    engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
                Statements.run(
                        session,
                        "CREATE DATABASE v%1$d POSTGRES_VERSION %1$d".formatted(version.major()));
            }
            Catalog catalog = requireNonNull(engine.currentCatalog());
            long database = requireNonNull(catalog.database("v" + version.major())).oid();
            for (SystemView view : catalog.schema(database).systemViews()) {
                views.put(version.major() + " " + view.schema() + "." + view.name(), view);
            }
        }
        return views;
    }
}
