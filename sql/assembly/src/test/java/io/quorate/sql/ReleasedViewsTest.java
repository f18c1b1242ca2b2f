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

/// Compares the columns of the system views and catalogs with those of the last release.
final class ReleasedViewsTest {
    private static final String LAST_RELEASE = "0.7.0";

    @Test
    void aReleasedViewKeepsItsColumns() throws IOException {
        Map<String, String> released = columnsOf(LAST_RELEASE);
        assertThat(released)
                .containsKeys("15 quorate_internal.subscriptions", "18 pg_catalog.pg_class");
        Map<String, String> current = currentColumns();
        SoftAssertions.assertSoftly(all ->
                released.forEach((view, columns) ->
                        all.assertThat(current.get(view) + ", ")
                                .as("%s is released; add new columns at its end", view)
                                .startsWith(corrected(columns) + ", ")));
    }

    /// Applies the corrections that the changelog lists: privileges were `text[]`.
    private static String corrected(String columns) {
        return columns.replaceAll("(acl|initprivs) text\\[]", "$1 aclitem[]");
    }

    /// Without `since`, a relation would hide users' tables, and views over it would be stored that older nodes cannot read.
    @Test
    void aRelationThatNoReleaseHasSaysItsClusterVersion() throws IOException {
        Set<String> released = columnsOf(LAST_RELEASE).keySet();
        assertThat(currentViews().entrySet())
                .filteredOn(each -> !released.contains(each.getKey()))
                .allMatch(each ->
                        each.getValue().traits().since() == VersionRange.SUPPORTED.newest());
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.record", matches = "[0-9.]+")
    void aReleaseIsRecorded() throws IOException {
        String release = System.getProperty("quorate.record");
        List<String> lines = new ArrayList<>();
        lines.add(
                "# The views of release %s, by version of PostgreSQL. Never edit this file."
                        .formatted(release));
        currentColumns().forEach((view, columns) -> lines.add(view + "\t" + columns));
        Files.write(file(release), lines);
        assertThat(columnsOf(release)).isEqualTo(currentColumns());
    }

    private static Map<String, String> columnsOf(String release) throws IOException {
        Map<String, String> columns = new TreeMap<>();
        for (String line : Files.readAllLines(file(release))) {
            if (!line.startsWith("#")) {
                String[] fields = line.split("\t", 2);
                columns.put(fields[0], fields[1]);
            }
        }
        return columns;
    }

    private static Path file(String release) {
        return Path.of("src/test/resources/released/views-" + release + ".txt");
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
