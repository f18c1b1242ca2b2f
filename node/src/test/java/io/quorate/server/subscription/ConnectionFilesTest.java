package io.quorate.server.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.internal.replication.ConnectionString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The options `service` and `passfile`.
final class ConnectionFilesTest {
    @TempDir private Path directory;

    @Test
    void aServiceSuppliesTheOptionsThatAreNotGiven() throws IOException {
        Files.writeString(
                directory.resolve("services"),
                """
                [shop]
                # A comment.
                host=a
                user=ann
                password=two words

                [broken]
                secret
                [unknown]
                secret=1
                """);
        assertThat(resolve("service=shop user=bob"))
                .isEqualTo(Map.of("host", "a", "user", "bob", "password", "two words"));
        assertRefused("service=other", "not defined");
        assertRefused("service=broken", "line 8");
        assertRefused("service=unknown", "not supported");
    }

    @Test
    void theFirstMatchingLineGivesThePassword() throws IOException {
        Path file = Files.createTempFile(directory, "passwords", "");
        Files.writeString(
                file,
                """
                a:1:*:*:secret
                a:5432:shop:ann:x\\:y\\\\
                \\:\\:1:*:*:ann:six
                a:*:*:*:later
                """);
        String rest = " dbname=shop user=ann passfile=" + file;
        assertThat(resolve("host=a hostaddr=::1" + rest)).containsEntry("password", "x:y\\");
        assertThat(resolve("hostaddr=::1" + rest)).containsEntry("password", "six");
        assertThat(resolve("host=a password=given" + rest)).containsEntry("password", "given");
        assertThat(resolve("host=b" + rest)).doesNotContainKeys("password", "passfile");
    }

    @Test
    void anUnusablePasswordFileGivesNoPassword() throws IOException {
        Path file = Files.createTempFile(directory, "passwords", "");
        Files.writeString(file, "a:*:*:*:secret");
        String url = "jdbc:postgresql://a/shop?passfile=" + file;
        assertThat(Connections.translated(url, Map.of())).contains("password=secret");
        assertThat(resolve("host=a,b passfile=" + file)).containsOnlyKeys("host");
        assertThat(resolve("host=a passfile=" + file + ".missing")).containsOnlyKeys("host");
        assertThat(resolve("host=a passfile=" + directory)).containsOnlyKeys("host");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(resolve("host=a passfile=" + file)).containsOnlyKeys("host");
        assertThat(Connections.translated(url, Map.of())).startsWith(url).doesNotContain("secret");
    }

    @Test
    void bytesThatAreNotUtf8MatterOnlyInAValueThatIsUsed() throws IOException {
        Path file = Files.createTempFile(directory, "passwords", "");
        Files.writeString(file, "# café\nb:*:*:*:secreté\n", StandardCharsets.ISO_8859_1);
        Files.writeString(file, "a:*:*:*:é\u2028\\\u2028\r\n", StandardOpenOption.APPEND);
        assertThat(resolve("host=a passfile=" + file)).containsEntry("password", "é\u2028\u2028");
        assertThat(resolve("host=b passfile=" + file)).containsOnlyKeys("host");

        Files.writeString(
                directory.resolve("services"),
                "[shop]\n# café\nhost=a\n[other]\npassword=secreté\n",
                StandardCharsets.ISO_8859_1);
        assertThat(resolve("service=shop")).isEqualTo(Map.of("host", "a"));
        assertRefused("service=other", "line 5");
    }

    private void assertRefused(String text, String reason) {
        assertThatThrownBy(() -> resolve(text))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("secret");
    }

    private Map<String, String> resolve(String text) {
        return ConnectionFiles.resolve(
                        ConnectionString.parse(text),
                        Map.of("PGSERVICEFILE", directory.resolve("services").toString()))
                .options();
    }
}
