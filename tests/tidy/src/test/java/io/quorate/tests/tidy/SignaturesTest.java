package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// A program written against a release keeps compiling and linking: the public types of `embedded`, `server.node` and the
/// modules' root and `api` packages keep their [Signatures], as do the types of `common` that they expose.
class SignaturesTest {
    private static final Path RECORDED =
            Code.root().resolve("tests/tidy/src/test/resources/signatures");

    /// @param before the body of a promised class
    private record Change(boolean breaks, String before, String after) {}

    private static final List<Change> CHANGES =
            List.of(
                    new Change(true, "public void m() {}", "void m() {}"),
                    new Change(true, "protected int f;", "protected long f;"),
                    new Change(true, "public void m() {}", "public void m() throws Exception {}"),
                    new Change(true, "public void m() {}", "public static void m() {}"),
                    new Change(
                            true,
                            "public java.util.List<String> f;",
                            "public java.util.List<Long> f;"),
                    new Change(true, "public class C {}", "class C {}"),
                    new Change(true, "public class C {}", "public final class C {}"),
                    new Change(true, "public class C implements Cloneable {}", "public class C {}"),
                    new Change(
                            true,
                            "public record R(int a) {}",
                            "public record R(int a, int b) { public R(int a) { this(a, 0); } }"),
                    new Change(true, "public enum E { A }", "public enum E { A, B }"),
                    new Change(
                            true,
                            "public sealed interface S { record A() implements S {} }",
                            "public sealed interface S { record A() implements S {} record B() implements S {} }"),
                    new Change(true, "public interface I {}", "public interface I { void m(); }"),
                    new Change(
                            true,
                            "public interface I {}",
                            "public interface J { void m(); } public interface I extends J {}"),
                    new Change(
                            false,
                            "public interface I {}",
                            "public interface I { default void m() {} }"),
                    new Change(
                            false,
                            "public interface I { void m(); }",
                            "public interface I { default void m() {} }"),
                    new Change(
                            false,
                            "public class C { public void m() {} }",
                            "public class B { public void m() {} } public class C extends B {}"),
                    new Change(
                            false,
                            "void hidden() {}",
                            "public void m() {} public interface I { void m(); }"));

    @Test
    void releasedSignaturesAreKept() throws IOException {
        Signatures current = Signatures.ofCheckout(Code.root());
        try (Stream<Path> files = Files.list(RECORDED)) {
            List<Path> releases = files.toList();
            assertThat(releases).isNotEmpty();
            for (Path release : releases) {
                assertThat(Signatures.parse(Files.readAllLines(release)).brokenBy(current))
                        .as(
                                "breaks of %s; new types that modules share belong in an internal package",
                                release.getFileName())
                        .isEmpty();
            }
        }
    }

    @Test
    void exactlyTheChangesThatBreakACallerAreFound(@TempDir Path directory) throws IOException {
        List<String> breaks =
                compile(directory.resolve("before"), CHANGES.stream().map(Change::before).toList())
                        .brokenBy(
                                compile(
                                        directory.resolve("after"),
                                        CHANGES.stream().map(Change::after).toList()));
        for (int i = 0; i < CHANGES.size(); i++) {
            String type = "sql/Sample\\$Case" + i + "\\b.*";
            assertThat(breaks.stream().anyMatch(line -> line.matches(type)))
                    .as("%s", CHANGES.get(i))
                    .isEqualTo(CHANGES.get(i).breaks());
        }
    }

    /// Records what a release adds, from its built checkout: `-Dquorate.record=NAME -Dquorate.checkout=DIR`.
    @Test
    @EnabledIfSystemProperty(named = "quorate.checkout", matches = ".+")
    void aReleaseIsRecorded() throws IOException {
        Signatures release =
                Signatures.ofCheckout(Path.of(System.getProperty("quorate.checkout")))
                        .withoutInternalMembers();
        Path file = RECORDED.resolve(System.getProperty("quorate.record") + ".txt");
        Files.deleteIfExists(file);
        try (Stream<Path> files = Files.list(RECORDED)) {
            for (Path earlier : files.sorted().toList()) {
                release = release.without(Signatures.parse(Files.readAllLines(earlier)));
            }
        }
        Files.write(file, release.lines());
        assertThat(Signatures.parse(Files.readAllLines(file))).isEqualTo(release);
    }

    private static Signatures compile(Path directory, List<String> bodies) throws IOException {
        StringBuilder source = new StringBuilder("package io.quorate.sql; public class Sample {");
        for (int i = 0; i < bodies.size(); i++) {
            source.append("public static class Case%d { %s }".formatted(i, bodies.get(i)));
        }
        Path file = Files.createDirectories(directory).resolve("Sample.java");
        Files.writeString(file, source + "}");
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(
                        javac.run(
                                System.out,
                                System.err,
                                "-proc:none",
                                "-cp",
                                directory.toString(),
                                file.toString()))
                .isZero();
        List<byte[]> classes = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path each : files.filter(path -> !path.equals(file)).toList()) {
                classes.add(Files.readAllBytes(each));
            }
        }
        return Signatures.ofClasses(classes);
    }
}
