package io.quorate.tests.lint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs Error Prone on sources and tests, and NullAway on sources. The short form checks [changed][Sources#changed()] files against
/// the classes of the build.
@Scaled
class ErrorProneTest {
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");

    /// Bounds the heap that the compiler needs.
    private static final int BATCH_FILES = 300;

    @TempDir private Path directory;

    @Test
    void sourcesHaveNoFindings() throws Exception {
        assertThat(findings(filesIn("src/main/java"), true)).isEmpty();
    }

    @Test
    void testsHaveNoFindings() throws Exception {
        assertThat(findings(filesIn("src/test/java"), false)).isEmpty();
    }

    @Test
    void plantedErrorsAndWarningsAreFound() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("Planted.java"),
                        "package p; @org.jspecify.annotations.NullMarked class Planted { String name() { return null; } String upper() { return name().toUpperCase(); } }");
        assertThat(findings(List.of(file), true)).contains("[NullAway]");
        assertThat(findings(List.of(file), false))
                .contains("[StringCaseLocaleUsage]")
                .doesNotContain("[NullAway]");
    }

    private static List<Path> filesIn(String folder) throws IOException {
        Sources sources = new Sources(Sources.CHECKOUT);
        List<Path> roots = modules().stream().map(module -> module.resolve(folder)).toList();
        return (Tier.isLong() ? sources.all() : sources.changed())
                .stream().filter(file -> roots.stream().anyMatch(file::startsWith)).toList();
    }

    /// All that the compiler prints, warnings included.
    private String findings(List<Path> files, boolean isMain) throws IOException {
        StringBuilder findings = new StringBuilder();
        for (int from = 0; from < files.size(); from += BATCH_FILES) {
            findings.append(
                    compile(
                            files.subList(from, Math.min(files.size(), from + BATCH_FILES)),
                            isMain));
        }
        return findings.toString();
    }

    private String compile(List<Path> files, boolean isMain) throws IOException {
        String checks =
                Files.readAllLines(Path.of("error-prone.txt")).stream()
                        .filter(line -> line.startsWith("-"))
                        .collect(Collectors.joining(" "));
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "-parameters",
                                "-proc:none",
                                "-implicit:none",
                                "--add-modules=jdk.incubator.vector",
                                "-Xlint:all,-path,-processing,-serial,-incubating",
                                "-XDcompilePolicy=simple",
                                "--should-stop=ifError=FLOW",
                                "-XDaddTypeAnnotationsToSymbol=true",
                                "-Xplugin:ErrorProne "
                                        + checks
                                        + " -Xep:NullAway:"
                                        + (isMain ? "ERROR" : "OFF")));
        arguments.addAll(List.of("-d", directory.toString(), "-cp", classPath(isMain)));
        arguments.addAll(List.of("-processorpath", System.getProperty("java.class.path")));
        files.forEach(file -> arguments.add(file.toString()));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, output, output, arguments.toArray(String[]::new));
        return output.toString(UTF_8) + (status == 0 ? "" : "status " + status);
    }

    private static String classPath(boolean isMain) throws IOException {
        List<String> entries = new ArrayList<>();
        for (String classes : isMain ? List.of("classes") : List.of("classes", "test-classes")) {
            modules().forEach(module -> entries.add(module + "/target/" + classes));
        }
        entries.add(System.getProperty("java.class.path"));
        return String.join(File.pathSeparator, entries);
    }

    private static List<Path> modules() throws IOException {
        return MODULE.matcher(Files.readString(Sources.CHECKOUT.resolve("pom.xml")))
                .results()
                .map(match -> Sources.CHECKOUT.resolve(match.group(1)))
                .distinct()
                .toList();
    }
}
