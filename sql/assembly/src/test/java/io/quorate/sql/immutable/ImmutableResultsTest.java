package io.quorate.sql.immutable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.script.BuiltInVersionsTest;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Compares the results of all immutable built-ins with their recorded checksums. Indexes, stored
/// columns and partitions hold such results, so a change needs the upgrade to check them again.
final class ImmutableResultsTest {
    private static final Path FOLDER = Path.of("src/test/resources/immutable");
    private static final Path RECORDING = FOLDER.resolve("results.txt");

    /// The signatures that return only NULL or errors for their inputs.
    private static final List<String> WITHOUT_VALUES =
            List.of(
                    // These take rows of the system catalogs, which no table stores.
                    "function _pg_truetypid(record, record)",
                    "function _pg_truetypmod(record, record)",
                    // These take several lines. expressions.txt calls them with the result of
                    // armor.
                    "function dearmor(text)",
                    "function pgp_armor_headers(text)",
                    // These take only composite types. expressions.txt calls them with one.
                    "function populate_record(anyelement, hstore)",
                    "operator anyelement #= hstore");

    /// @param lastCorrection see [ComputedData#LAST_CORRECTION]
    private record Versions(int lastCorrection, int newest, int lastReleased) {
        /// Whether every cluster that a release has written will check its tables again.
        boolean allowCorrections() {
            return lastCorrection == newest && newest > lastReleased;
        }
    }

    @Test
    void everyImmutableBuiltInGivesItsRecordedResults() throws IOException {
        SortedMap<String, CallResults> results;
        QuorateSql engine = new LoneNode().engine();
        FixedInputs inputs = new FixedInputs(FOLDER.resolve("inputs.txt"));
        try (Session exact = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    exact, "CREATE DATABASE earlier LOCALE 'C' COLLATION_VERSION 'quorate 7'");
            try (Session earlier = engine.open(QuorateSql.SUPERUSER, "earlier", Map.of())) {
                results =
                        BuiltInCalls.all(inputs, lines(FOLDER.resolve("expressions.txt")), earlier);
            }
            results.putAll(
                    BuiltInCalls.ofExpressions(
                            inputs, lines(FOLDER.resolve("exact-locales.txt")), exact));
        }
        assertThat(results.entrySet().stream().filter(each -> !each.getValue().hasValue()))
                .map(Map.Entry::getKey)
                .as("these return only NULL or errors; give them arguments in inputs.txt")
                .containsExactlyInAnyOrderElementsOf(WITHOUT_VALUES);

        SortedMap<String, String> current = new TreeMap<>();
        results.forEach((signature, called) -> current.put(signature, called.checksum()));
        boolean regenerates = Boolean.getBoolean("regenerate");
        compare(
                readRecording(),
                current,
                new Versions(
                        ComputedData.LAST_CORRECTION,
                        VersionRange.SUPPORTED.newest(),
                        BuiltInVersionsTest.lastReleasedVersion()),
                regenerates);
        if (regenerates) {
            writeRecording(current);
        }
    }

    @Test
    void aChangedResultIsRecordedOnlyWithAnUnreleasedCorrection() {
        Map<String, String> recorded = Map.of("f", "1");
        for (Map<String, String> current : List.of(Map.of("f", "2"), Map.<String, String>of())) {
            compare(recorded, current, new Versions(7, 7, 6), true);
            assertThatThrownBy(() -> compare(recorded, current, new Versions(7, 7, 6), false))
                    .hasMessageContaining("-Dregenerate=true");
            for (Versions versions : List.of(new Versions(6, 6, 6), new Versions(6, 7, 6))) {
                assertThatThrownBy(() -> compare(recorded, current, versions, true))
                        .hasMessageContaining("set ComputedData.LAST_CORRECTION to 7");
            }
        }
    }

    @Test
    void aNewBuiltInNeedsARecordingButNoCorrection() {
        Versions released = new Versions(6, 6, 6);
        compare(Map.of(), Map.of("f", "1"), released, true);
        assertThatThrownBy(() -> compare(Map.of(), Map.of("f", "1"), released, false))
                .hasMessageContaining("no recorded results");
    }

    /// Fails unless the current checksums are the recorded ones, or may replace them.
    private static void compare(
            Map<String, String> recorded,
            Map<String, String> current,
            Versions versions,
            boolean regenerates) {
        if (!(regenerates && versions.allowCorrections())) {
            assertThat(recorded.keySet())
                    .filteredOn(each -> !Objects.equals(recorded.get(each), current.get(each)))
                    .as(
                            """
                            These built-ins are gone or give other results, so indexes and stored \
                            columns may no longer agree with their rows. Undo the change, unless it \
                            corrects a wrong result. In that case %s, run ImmutableResultsTest \
                            with -Dregenerate=true, and name the correction in the changelog.\
                            """,
                            versions.allowCorrections()
                                    ? "the upgrade already checks all tables again: make sure that"
                                            + " nodes of two releases compute the same keys"
                                    : "make sure that VersionRange.SUPPORTED ends at an unreleased"
                                            + " version, set ComputedData.LAST_CORRECTION to "
                                            + Math.max(
                                                    versions.newest(), versions.lastReleased() + 1))
                    .isEmpty();
        }
        if (!regenerates) {
            assertThat(current.keySet())
                    .filteredOn(each -> !recorded.containsKey(each))
                    .as("no recorded results; run ImmutableResultsTest with -Dregenerate=true")
                    .isEmpty();
        }
    }

    private static Map<String, String> readRecording() throws IOException {
        Map<String, String> recorded = new TreeMap<>();
        for (String line : lines(RECORDING)) {
            String[] checksumAndSignature = line.split(" ", 2);
            recorded.put(checksumAndSignature[1], checksumAndSignature[0]);
        }
        return recorded;
    }

    private static void writeRecording(SortedMap<String, String> checksums) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("# ImmutableResultsTest writes this file. Never edit it.");
        checksums.forEach((signature, checksum) -> lines.add(checksum + " " + signature));
        Files.write(RECORDING, lines);
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
