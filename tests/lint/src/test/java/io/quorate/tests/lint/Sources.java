package io.quorate.tests.lint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Selects the Java files of a checkout that the linters read.
record Sources(Path root) {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    /// Names a commit whose files have all passed.
    static final String CHECKED_COMMIT = "tests/lint/checked-commit.txt";

    private static final String TOOL_VERSIONS =
            "<(error-prone|nullaway|google-java-format).version>";
    private static final String TOOL_OPTIONS = "tests/lint/error-prone.txt";
    private static final Pattern WORD = Pattern.compile("\\w+");

    List<Path> all() throws IOException {
        List<Path> files = new ArrayList<>();
        collect(root, files);
        return files;
    }

    /// The files that differ from the checked commit, and the main sources that name a class whose `@Nullable` lines have
    /// changed. Without that commit, or with other versions or options of the tools, these are all files.
    List<Path> changed() throws IOException, InterruptedException {
        String commit = Files.readString(root.resolve(CHECKED_COMMIT)).strip();
        if (!canRead(commit)
                || !differing(commit, "--diff-filter=M", TOOL_OPTIONS).isEmpty()
                || !differing(commit, "-G" + TOOL_VERSIONS, "pom.xml").isEmpty()) {
            return all();
        }
        Set<String> unchanged = new HashSet<>(git("ls-tree", "-r", "--name-only", commit));
        differing(commit, "--no-renames", "*.java").forEach(unchanged::remove);
        Set<String> classes = new HashSet<>();
        for (String file : differing(commit, "-G@Nullable", "*/src/main/*.java")) {
            classes.add(file.replaceAll(".*/|\\.java$", ""));
        }
        List<Path> files = new ArrayList<>();
        for (Path file : all()) {
            String name = root.relativize(file).toString();
            if (!unchanged.contains(name)
                    || (name.contains("/src/main/") && namesAny(file, classes))) {
                files.add(file);
            }
        }
        System.out.println(files.size() + " files to check since " + commit);
        return files;
    }

    List<String> git(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = gitCommand(arguments);
        Process git = builder.start();
        String output = new String(git.getInputStream().readAllBytes(), UTF_8);
        assertThat(git.waitFor()).as("the status of %s", builder.command()).isZero();
        return output.lines().toList();
    }

    /// False without the history, and where git refuses the checkout, such as one of another user in a container.
    private boolean canRead(String commit) throws IOException, InterruptedException {
        return Files.exists(root.resolve(".git"))
                && gitCommand("cat-file", "-e", commit).start().waitFor() == 0;
    }

    private ProcessBuilder gitCommand(String... arguments) {
        ProcessBuilder builder =
                new ProcessBuilder("git")
                        .directory(root.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(arguments));
        // In a hook or under `rebase --exec`, these name the caller's repository.
        List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")
                .forEach(builder.environment()::remove);
        return builder;
    }

    private List<String> differing(String commit, String option, String paths)
            throws IOException, InterruptedException {
        return git("diff", "--name-only", option, commit, "--", paths);
    }

    private static boolean namesAny(Path file, Set<String> classes) throws IOException {
        return WORD.matcher(Files.readString(file))
                .results()
                .anyMatch(word -> classes.contains(word.group()));
    }

    private static void collect(Path folder, List<Path> files) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                if (entry.toString().endsWith(".java")) {
                    files.add(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !entry.endsWith("target")
                        && !entry.endsWith(".git")) {
                    collect(entry, files);
                }
            }
        }
    }
}
