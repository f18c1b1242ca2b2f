package io.quorate.tests.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourcesTest {
    @TempDir private Path root;

    @Test
    void onlyFilesThatAreKnownToPassAreLeftOut() throws Exception {
        Sources sources = new Sources(root);
        write("m/src/main/Callee.java", "");
        write("m/src/main/Caller.java", "Callee");
        write("m/src/main/Other.java", "");
        write("pom.xml", "<nullaway.version>1");
        write("tests/lint/error-prone.txt", "-Xep:One");
        write(Sources.CHECKED_COMMIT, "1".repeat(40));
        assertThat(changed()).as("without git").hasSize(3);
        sources.git("init", "-q");
        sources.git("add", ".");
        String commit =
                sources.git(
                                "-c",
                                "user.name=test",
                                "-c",
                                "user.email=test@example.com",
                                "commit-tree",
                                "-m",
                                "checked",
                                sources.git("write-tree").getFirst())
                        .getFirst();
        assertThat(changed()).as("without the commit").hasSize(3);

        write(Sources.CHECKED_COMMIT, commit);
        assertThat(changed()).isEmpty();
        write("m/src/test/Untracked.java", "");
        write("m/src/main/Callee.java", "edited");
        assertThat(changed()).containsExactly("Callee.java", "Untracked.java");
        write("m/src/main/Callee.java", "@Nullable");
        assertThat(changed()).containsExactly("Callee.java", "Caller.java", "Untracked.java");
        write("pom.xml", "<nullaway.version>2");
        assertThat(changed()).hasSize(4);
        write("pom.xml", "<nullaway.version>1");
        write("tests/lint/error-prone.txt", "-Xep:Two");
        assertThat(changed()).as("with other checks").hasSize(4);
    }

    @Test
    void allFilesAreSelectedIfGitCannotReadTheCheckout() throws Exception {
        write("m/src/main/Only.java", "");
        write(Sources.CHECKED_COMMIT, "1".repeat(40));
        write(".git", "gitdir: gone");
        assertThat(changed()).containsExactly("Only.java");
    }

    private List<String> changed() throws IOException, InterruptedException {
        return new Sources(root)
                .changed().stream().map(file -> file.getFileName().toString()).toList();
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }
}
