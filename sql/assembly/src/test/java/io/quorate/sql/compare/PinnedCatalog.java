package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Lists from PostgreSQL's catalogs, as recorded from one minor release. Minor releases add settings
/// and functions, so a test that covers a whole list must not take it from the installed server.
///
/// `-Dquorate.pin=true` records the lists again from the installed server.
final class PinnedCatalog {
    private PinnedCatalog() {}

    /// Returns the recorded rows of a query, sorted. If the installed server is the recorded build,
    /// also checks that the query still returns those rows.
    static List<String> rows(int major, String name, String query)
            throws IOException, InterruptedException {
        Path module = Path.of(Files.isDirectory(Path.of("sql/assembly")) ? "sql/assembly" : "");
        Path file = module.resolve("src/test/resources/pinned/%s-%d.txt".formatted(name, major));
        List<String> installed = versionAndRows(major, query);
        if (Boolean.getBoolean("quorate.pin")) {
            Files.write(file, installed);
        }
        List<String> recorded = Files.readAllLines(file);
        if (recorded.getFirst().equals(installed.getFirst())) {
            assertThat(recorded).as("%s", file).containsExactlyElementsOf(installed);
        }
        return recorded.subList(1, recorded.size());
    }

    private static List<String> versionAndRows(int major, String query)
            throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start(major);
                PostgresConnection postgres = server.connect()) {
            List<String> answer = postgres.transcribe(query);
            assertThat(answer.getFirst()).doesNotStartWith("ERROR");
            List<String> lines = new ArrayList<>();
            lines.add("# " + postgres.transcribe("SELECT version()").getLast());
            lines.addAll(answer.stream().skip(1).sorted().toList());
            return lines;
        }
    }
}
