package io.quorate.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// The test resources `released/KIND-RELEASE.txt`, which list the names of the last release.
public final class Released {
    private static final String LAST = "0.7.0";

    private Released() {}

    public static List<String> lines(String kind) throws IOException {
        List<String> lines = Files.readAllLines(file(kind, LAST));
        assertThat(lines).as("released %s", kind).isNotEmpty();
        return lines;
    }

    /// Writes the file of the release that `-Dquorate.record` names.
    public static void record(String kind, Collection<String> current) throws IOException {
        assertThat(current).containsAll(lines(kind));
        Files.write(file(kind, System.getProperty("quorate.record")), new TreeSet<>(current));
    }

    private static Path file(String kind, String release) {
        return Path.of("src/test/resources/released", kind + "-" + release + ".txt");
    }
}
