package io.quorate.tests.lint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Selects the files of a checkout that the linters read.
///
/// The file [#CHECKED] has a checksum of each file that needs no check. It stands in for a commit,
/// which a shallow clone or an archive of the sources would lack.
record Sources(Path root) {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    static final String CHECKED = "tests/lint/checked.txt";

    private static final String HEADER =
            "# Generated; see docs/internals/running-tests.md. The checksums of a file and of its @Nullable declarations.";
    private static final Set<String> SKIPPED_FOLDERS =
            Set.of("target", ".git", "node_modules", ".venv");
    private static final Pattern TOOL_VERSION =
            Pattern.compile("<(error-prone|nullaway|google-java-format).version>.*");
    private static final String TOOL_OPTIONS = "tests/lint/error-prone.txt";
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^\\s*//.*");
    private static final Pattern DECLARATION_END = Pattern.compile("[;{}]");
    private static final String NO_NULLABLE = "-";

    /// Lists all Java files.
    List<Path> all() throws IOException {
        return files(Sources::isJava);
    }

    /// Lists the Java files that differ from the checked ones, and the main sources that name a
    /// class whose `@Nullable` declarations have changed. With other versions or options of the
    /// tools, these are all Java files.
    List<Path> changed() throws IOException {
        Set<String> checked = checkedLines();
        List<Path> all = all();
        if (!checked.contains(toolsLine())) {
            return all;
        }
        List<String> lines = linesOf(all);
        Set<String> classes = classesWithOtherNullness(checked, new HashSet<>(lines));
        List<Path> files = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Path file = all.get(i);
            if (!checked.contains(lines.get(i)) || (isMain(file) && namesAny(file, classes))) {
                files.add(file);
            }
        }
        System.out.println(files.size() + " of " + all.size() + " Java files to check");
        return files;
    }

    /// Lists the files of a script linter's language that differ from the checked ones.
    List<Path> changed(ScriptLinter linter) throws IOException {
        Set<String> checked = checkedLines();
        List<Path> files = new ArrayList<>();
        for (Path file : files(linter::reads)) {
            if (!checked.contains(lineOf(file))) {
                files.add(file);
            }
        }
        return files;
    }

    /// Records all files as checked.
    void recordAsChecked() throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADER, toolsLine()));
        lines.addAll(linesOf(all()));
        for (ScriptLinter linter : ScriptLinter.values()) {
            lines.addAll(linesOf(files(linter::reads)));
        }
        Files.write(root.resolve(CHECKED), lines);
    }

    private Set<String> checkedLines() throws IOException {
        return new HashSet<>(Files.readAllLines(root.resolve(CHECKED)));
    }

    private String toolsLine() throws IOException {
        String versions =
                TOOL_VERSION
                        .matcher(Files.readString(root.resolve("pom.xml")))
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.joining());
        return "tools " + checksum(versions + Files.readString(root.resolve(TOOL_OPTIONS)));
    }

    private List<String> linesOf(List<Path> files) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files) {
            lines.add(lineOf(file));
        }
        return lines;
    }

    /// Returns a file's line in [#CHECKED]. Both checksums cover the path, so the name is enough.
    private String lineOf(Path file) throws IOException {
        String path = root.relativize(file) + "\n";
        String text = Files.readString(file, ISO_8859_1);
        String nullness =
                isJava(file) && isMain(file) && text.contains("@Nullable")
                        ? checksum(path + nullableDeclarations(text))
                        : NO_NULLABLE;
        return checksum(path + text) + " " + nullness + " " + file.getFileName();
    }

    private static String nullableDeclarations(String source) {
        return DECLARATION_END
                .splitAsStream(COMMENT_LINE.matcher(source).replaceAll(""))
                .filter(declaration -> declaration.contains("@Nullable"))
                .map(declaration -> declaration.replaceAll("\\s+", ""))
                .collect(Collectors.joining(";"));
    }

    private static Set<String> classesWithOtherNullness(Set<String> before, Set<String> now) {
        Set<String> first = nullnessOfClasses(before);
        Set<String> second = nullnessOfClasses(now);
        return Stream.concat(first.stream(), second.stream())
                .filter(each -> first.contains(each) != second.contains(each))
                .map(each -> each.replaceAll("^\\S+ |\\.java$", ""))
                .collect(Collectors.toSet());
    }

    /// Returns the second checksum and the name from each line of a class that has `@Nullable`.
    private static Set<String> nullnessOfClasses(Set<String> lines) {
        return lines.stream()
                .filter(line -> line.endsWith(".java"))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .filter(rest -> !rest.startsWith(NO_NULLABLE))
                .collect(Collectors.toSet());
    }

    private static String checksum(String text) {
        CRC32C sum = new CRC32C();
        sum.update(text.getBytes(UTF_8));
        return "%08x".formatted(sum.getValue());
    }

    private static boolean isJava(Path file) {
        return file.toString().endsWith(".java");
    }

    private boolean isMain(Path file) {
        return root.relativize(file).toString().contains("/src/main/");
    }

    private static boolean namesAny(Path file, Set<String> classes) throws IOException {
        return WORD.matcher(Files.readString(file))
                .results()
                .anyMatch(word -> classes.contains(word.group()));
    }

    private List<Path> files(Predicate<Path> condition) throws IOException {
        List<Path> files = new ArrayList<>();
        collect(root, files);
        return files.stream().filter(condition).toList();
    }

    private static void collect(Path folder, List<Path> files) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                if (Files.isRegularFile(entry)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !SKIPPED_FOLDERS.contains(entry.getFileName().toString())) {
                    collect(entry, files);
                }
            }
        }
    }
}
