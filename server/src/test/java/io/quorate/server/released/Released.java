package io.quorate.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/// The test resources `released/KIND-RELEASE.txt`. Each lists what its release added.
public final class Released {
    private static final Path FOLDER = Path.of("src/test/resources/released");

    private Released() {}

    /// The lines of all releases, sorted.
    public static Set<String> lines(String kind) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(FOLDER, kind + "-*.txt")) {
            for (Path file : files) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        assertThat(lines).as("released %s", kind).isNotEmpty();
        return lines;
    }

    /// Writes the file of the release that `-Dquorate.record` names.
    public static void record(String kind, Collection<String> current) throws IOException {
        Path file = FOLDER.resolve(kind + "-" + System.getProperty("quorate.record") + ".txt");
        Files.deleteIfExists(file);
        Set<String> added = new TreeSet<>(current);
        added.removeAll(lines(kind));
        Files.write(file, added);
        assertThat(current).containsAll(lines(kind));
    }
}
