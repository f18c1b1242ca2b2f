package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.QuorateSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A script of `sessions/`, which one session runs in an empty database.
///
/// Blank lines part its blocks. A block is a remark, whose lines begin with `#`, or a statement,
/// `----` and the answer. The answers are PostgreSQL's, except those of EXPLAIN and of a block
/// directly below a remark `# Ours (NAME)`. A first remark `# Database: OPTIONS` gives the options of
/// CREATE DATABASE. A remark `# Cluster version: N` holds the cluster at that version.
public record SessionScript(Path file, List<String> blocks) {
    private static final String NAMES = "quorate.scripts";
    private static final String DATABASE = "# Database:";
    private static final String CLUSTER_VERSION = "# Cluster version:";
    private static final String SEPARATOR = "\n----";

    /// A statement and its recorded answer.
    ///
    /// @param isOurs whether the answer is Quorate's own, and not PostgreSQL's
    public record Step(String sql, String answer, boolean isOurs) {}

    /// Returns the scripts that `-Dquorate.scripts=a,b` names, or else all.
    public static List<SessionScript> chosen() throws IOException {
        List<SessionScript> scripts = new ArrayList<>();
        if (areNamed()) {
            for (String name : List.of(System.getProperty(NAMES).split(","))) {
                scripts.add(read(fileOf(name)));
            }
        } else {
            for (Path file : files().values()) {
                scripts.add(read(file));
            }
        }
        return scripts;
    }

    /// Finds a script by its name, in the folder of any subject.
    public static Path fileOf(String name) throws IOException {
        Path file = files().get(name);
        assertThat(file).as("the script %s", name).isNotNull();
        return file;
    }

    /// Returns all scripts by name. Throws if two have the same.
    private static SortedMap<String, Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder())) {
            return new TreeMap<>(
                    all.filter(Files::isRegularFile)
                            .collect(Collectors.toMap(SessionScript::nameOf, file -> file)));
        }
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName()).replace(".txt", "");
    }

    /// Reads a script. Of several blank lines only the last parts blocks: the others are empty rows.
    public static SessionScript read(Path file) throws IOException {
        return new SessionScript(file, List.of(Files.readString(file).strip().split("\n\n(?!\n)")));
    }

    public static boolean areNamed() {
        return System.getProperty(NAMES) != null;
    }

    /// Finds the folder of the scripts from the repository's root, or from any of its modules.
    private static Path folder() {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            Path folder = at.resolve("sql/assembly/src/test/resources/sessions");
            if (Files.isDirectory(folder)) {
                return folder;
            }
        }
        throw new IllegalStateException("the current directory is outside the repository");
    }

    public String name() {
        return nameOf(file);
    }

    /// Returns the options of the script's database; empty for the defaults.
    public String databaseOptions() {
        String first = blocks.getFirst().lines().findFirst().orElse("");
        return first.startsWith(DATABASE) ? first.substring(DATABASE.length()).strip() : "";
    }

    public int clusterVersion() {
        return blocks.stream()
                .filter(block -> block.startsWith(CLUSTER_VERSION))
                .map(block -> Integer.valueOf(block.substring(CLUSTER_VERSION.length()).strip()))
                .findFirst()
                .orElse(VersionRange.SUPPORTED.newest());
    }

    /// Returns the statement that creates the script's database.
    public String createDatabase() {
        return "CREATE DATABASE " + QuorateSql.DATABASE + " " + databaseOptions();
    }

    public List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        String previous = "";
        for (String block : blocks) {
            if (isRemark(block)) {
                assertThat(block.lines())
                        .as("a blank line follows a remark")
                        .allMatch(SessionScript::isRemark);
            } else {
                String[] parts = block.split(SEPARATOR + "\n?", 2);
                assertThat(parts).as("a statement and its recorded answer").hasSize(2);
                boolean isOurs =
                        previous.startsWith("# Ours")
                                || block.regionMatches(true, 0, "EXPLAIN", 0, "EXPLAIN".length());
                steps.add(new Step(parts[0], parts[1], isOurs));
            }
            previous = block;
        }
        return steps;
    }

    /// Writes the file with other steps, one for each of [#steps]. The remarks stay.
    public void rewrite(List<Step> steps) throws IOException {
        Iterator<Step> next = steps.iterator();
        List<String> written = new ArrayList<>();
        for (String block : blocks) {
            written.add(isRemark(block) ? block : blockOf(next.next()));
        }
        Files.writeString(file, String.join("\n\n", written) + "\n");
    }

    private static String blockOf(Step step) {
        return step.sql() + SEPARATOR + (step.answer().isEmpty() ? "" : "\n" + step.answer());
    }

    private static boolean isRemark(String block) {
        return block.startsWith("#");
    }
}
