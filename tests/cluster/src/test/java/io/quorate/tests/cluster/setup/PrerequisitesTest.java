package io.quorate.tests.cluster.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What `tests/provide` says when it may install nothing.
final class PrerequisitesTest {
    @TempDir private Path cache;

    @ParameterizedTest
    @EnumSource
    void eachCanBeWaivedAndIsInTheManual(Prerequisite prerequisite) throws IOException {
        String name = prerequisite.name().toLowerCase(Locale.ROOT);
        assertThat(provide(3, name, "QUORATE_WAIVE", "ruby," + name)).contains(name);
        assertThat(Path.of("../../docs/internals/running-tests.md"))
                .content()
                .contains("`" + name + "`");
    }

    @Test
    void aMissingOneFailsWithTheRemedy() throws IOException {
        assertThat(provide(1, "s3proxy", "QUORATE_WAIVE", "python"))
                .contains("QUORATE_TEST_S3PROXY", "QUORATE_WAIVE=s3proxy");
        assertThat(cache).isEmptyDirectory();
    }

    @Test
    void aMisspelledWaiverIsRefused() throws IOException {
        assertThat(provide(1, "--check", "QUORATE_WAIVE", "postgres"))
                .contains("'postgres' is no prerequisite");
    }

    @Test
    void aGivenPathIsChecked() throws IOException {
        Path jar = cache.resolve("my proxy.jar");
        assertThat(provide(1, "s3proxy", "QUORATE_TEST_S3PROXY", jar.toString()))
                .contains("is not");
        Files.writeString(jar, "classes");
        assertThat(provide(0, "s3proxy", "QUORATE_TEST_S3PROXY", jar.toString()))
                .isEqualTo(jar + "\n");
    }

    private String provide(int status, String name, String variable, String value)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder("../provide", name);
        builder.environment().keySet().removeIf(each -> each.startsWith("QUORATE_"));
        builder.environment().put("QUORATE_DOWNLOADS", "off");
        builder.environment().put("XDG_CACHE_HOME", cache.toString());
        builder.environment().put(variable, value);
        return Subprocess.run(status, builder);
    }
}
