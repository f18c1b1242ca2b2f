package io.quorate.tests.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// The checkout of these tests has no git history.
class SourcesTest {
    private static final String CALLEE = "m/src/main/Callee.java";

    private final Sources sources;

    SourcesTest(@TempDir Path root) {
        sources = new Sources(root);
    }

    @BeforeEach
    void recordACheckout() throws IOException {
        write(CALLEE, "void a(\n@Nullable A a,\nB b) {}\nvoid b(\nA a,\nB b) {}");
        write("m/src/main/Caller.java", "Callee");
        write("m/src/main/Other.java", "");
        write("old.sh", "");
        write("old.py", "");
        write("pom.xml", "<nullaway.version>1");
        write("tests/lint/error-prone.txt", "-Xep:One");
        sources.recordAsChecked();
    }

    @Test
    void onlyFilesThatAreKnownToPassAreLeftOut() throws IOException {
        assertThat(names(sources.changed())).isEmpty();
        write("m/src/test/Other.java", "");
        write(CALLEE, "/// Edited.\nvoid a(@Nullable A a, B b) { c(); }");
        assertThat(sources.changed())
                .map(file -> sources.root().relativize(file).toString())
                .containsExactly(CALLEE, "m/src/test/Other.java");
    }

    @Test
    void callersAreCheckedWhenNullnessChanges() throws IOException {
        for (String text :
                List.of(
                        "void a(\nA a,\nB b) {}\nvoid b(\n@Nullable A a,\nB b) {}",
                        "void a(A a, B b) {}")) {
            write(CALLEE, text);
            assertThat(names(sources.changed())).containsExactly("Callee.java", "Caller.java");
        }
        sources.recordAsChecked();
        write(CALLEE, "@Nullable A a;");
        assertThat(names(sources.changed())).containsExactly("Callee.java", "Caller.java");
    }

    @Test
    void allJavaFilesAreCheckedWithOtherTools() throws IOException {
        write("pom.xml", "<nullaway.version>2");
        assertThat(sources.changed()).hasSize(3);
        write("pom.xml", "<nullaway.version>1\n<other.version>2");
        assertThat(sources.changed()).isEmpty();
        write("tests/lint/error-prone.txt", "-Xep:Two");
        assertThat(sources.changed()).hasSize(3);
        assertThat(sources.changed(ScriptLinter.SHELLCHECK)).isEmpty();
    }

    @Test
    void newAndChangedScriptsGoToTheLinterOfTheirLanguage() throws IOException {
        write("old.py", "edited");
        write("new.js", "");
        write("node_modules/library.js", "");
        Files.setPosixFilePermissions(
                write("launcher", "#!/usr/bin/env bash\npython3"),
                PosixFilePermissions.fromString("rwx------"));
        assertThat(names(sources.changed(ScriptLinter.SHELLCHECK))).containsExactly("launcher");
        assertThat(names(sources.changed(ScriptLinter.RUFF))).containsExactly("old.py");
        assertThat(names(sources.changed(ScriptLinter.BIOME))).containsExactly("new.js");
    }

    /// Run it only after the linters have passed.
    @Test
    @EnabledIfSystemProperty(named = "tidy.record", matches = "true")
    void theCheckoutIsRecordedAsChecked() throws IOException {
        Sources checkout = new Sources(Sources.CHECKOUT);
        checkout.recordAsChecked();
        assertThat(checkout.changed()).isEmpty();
    }

    private static List<String> names(List<Path> files) {
        return files.stream().map(file -> file.getFileName().toString()).toList();
    }

    private Path write(String name, String text) throws IOException {
        Path file = sources.root().resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
