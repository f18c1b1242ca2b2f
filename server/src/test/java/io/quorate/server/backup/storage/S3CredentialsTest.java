package io.quorate.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/// The forms of `--s3-credentials-file`.
final class S3CredentialsTest {
    @TempDir private Path directory;

    @Test
    void readsAssignmentsAsAShellScriptHasThem() throws IOException {
        for (String text :
                List.of(
                        "ID=id\nSECRET=a/b+#=",
                        "export ID=id\r\n\r\nexport\tSECRET=\"a/b+#=\"\r\n",
                        "export AWS_SESSION_TOKEN= ID=id SECRET=a/b+#=",
                        "# backups\nID = 'id' # ours\n SECRET = a/b+#=  # rotated",
                        "\ufeffaws_access_key_id\u00a0= id\nSECRET=a/b+#=\u00a0")) {
            assertThat(read(text, StandardCharsets.UTF_8)).as(text).isEqualTo("id|a/b+#=");
        }
        assertThat(read("\ufeffID=id\nSECRET='a #b'", StandardCharsets.UTF_16LE))
                .isEqualTo("id|a #b");
        assertThat(read("ID=id\nSECRET=two $words", StandardCharsets.UTF_8))
                .isEqualTo("id|two $words");
    }

    @Test
    void keepsTheUnquotedSecretsOfEarlierReleases() throws IOException {
        for (String secret : List.of("#first", "phrase #1")) {
            assertThat(read("ID = id\nSECRET = " + secret, StandardCharsets.UTF_8))
                    .isEqualTo("id|" + secret);
        }
        assertThat(read("ID=id\nexport SECRET=a #rotated", StandardCharsets.UTF_8))
                .isEqualTo("id|a");
    }

    @Test
    void refusesALargeFileInsteadOfCuttingAValue() {
        assertThatThrownBy(
                        () -> read("ID=id\nSECRET=" + "x".repeat(70_000), StandardCharsets.UTF_8))
                .hasMessageContaining("at most 64 KiB");
    }

    @Test
    void refusesMalformedBytesInsteadOfChangingASecret() {
        assertThatThrownBy(() -> read("ID=id\nSECRET=caf\u00e9s", StandardCharsets.ISO_8859_1))
                .hasMessageEndingWith("s3.env:2: this is not UTF-8 text; save the file as UTF-8");
    }

    private String read(String text, Charset charset) throws IOException {
        Path file = directory.resolve("s3.env");
        Files.writeString(
                file,
                text.replace("ID", "AWS_ACCESS_KEY_ID").replace("SECRET", "AWS_SECRET_ACCESS_KEY"),
                charset);
        AwsCredentials read = S3Credentials.read(file).forClient();
        return read.accessKeyId() + "|" + read.secretAccessKey();
    }
}
