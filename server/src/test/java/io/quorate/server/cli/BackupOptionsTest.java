package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Wrong options of backups are refused before any connection is made, and no message repeats a secret.
@Timeout(60)
final class BackupOptionsTest {
    private static final String SECRET = "hunter2";
    private static final String CHECK = "restore --check ";

    /// Every command fails before it would use these.
    private static final String S3 =
            " --s3-region us-east-1 --s3-credentials-file DIR/file --s3-endpoint http://127.0.0.1:0";

    @TempDir private Path directory;

    @Test
    void locationsHoldNoSecrets() {
        for (String url :
                new String[] {
                    "s3://id:hunter2@bucket/a",
                    "s3://bucket/a?secret=hunter2",
                    "s3://bucket/../hunter2"
                }) {
            assertThat(error(CHECK + url + S3)).contains("s3://BUCKET/PREFIX");
        }
        assertThat(error(CHECK + "s3://bucket" + S3.replace("//", "//id:hunter2@")))
                .contains("--s3-endpoint is a URL");
        assertThat(error(CHECK + "s3://bucket" + S3 + "/hunter2|"))
                .contains("--s3-endpoint is a URL");
        assertThat(error(CHECK + "s3://bucket")).contains("needs --s3-endpoint");
        assertThat(error(CHECK + "s3://bucket --s3-aws-credentials" + S3)).contains("give either");
        assertThat(error(CHECK + "DIR --s3-aws-credentials"))
                .contains("need a location like s3://");
        assertThat(error(CHECK + "gs://hunter2")).contains("a directory or s3://");
        assertThat(error(CHECK + "DIR" + S3)).contains("need a location like s3://");
    }

    @Test
    void wrongFilesAreNamedByTheirLine() throws IOException {
        createFile("rw-------");
        Files.writeString(directory.resolve("file"), "# comment\n" + SECRET + "\n");
        assertThat(error(CHECK + "s3://bucket" + S3))
                .contains("file:2: expected AWS_ACCESS_KEY_ID");
        assertThat(error(CHECK + "DIR --backup-key-file DIR/file"))
                .contains("file:2: expected a key");
        Files.writeString(directory.resolve("file"), "AWS_SECRET_ACCESS_KEY=" + SECRET);
        assertThat(error(CHECK + "s3://bucket" + S3)).contains("S3 needs AWS_ACCESS_KEY_ID");
        Files.writeString(directory.resolve("file"), "");
        assertThat(error(CHECK + "DIR --backup-key-file DIR/file")).contains("expected a key");
    }

    @Test
    void filesThatOtherUsersCanReadAreRefused() throws IOException {
        createFile("rw-r--r--");
        assertThat(error(CHECK + "s3://bucket" + S3)).contains("file is open to other users");
        assertThat(error(CHECK + "DIR --backup-key-file DIR/file"))
                .contains("file is open to other users");
    }

    @Test
    void aWrongScheduleStopsANodeBeforeItCreatesData() {
        String start = "start --data DIR/data --pg-port 0 --no-http ";
        assertThat(error(start + "--backup-every 1h")).contains("need --backup-to");
        start += "--backup-to DIR/backups ";
        assertThat(error(start + "--backup-every 0m")).contains("--backup-every is at least 1m");
        assertThat(error(start + "--backup-retain week")).contains("--backup-retain is a duration");
        assertThat(error(start + "--backup-full-every 5m")).contains("at least --backup-every");
        assertThat(error(start + "--backup-key-file DIR/none")).contains("none: no such file");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void partsNeedTheirDatabaseAndOnlyOneCanBeRenamed() {
        assertThat(error("restore DIR --schema s")).contains("need --database");
        assertThat(error("restore DIR --database d --table a --table b --as c"))
                .contains("--as takes a single");
    }

    private void createFile(String mode) throws IOException {
        Files.setPosixFilePermissions(
                Files.createFile(directory.resolve("file")), PosixFilePermissions.fromString(mode));
    }

    private String error(String command) {
        StringWriter err = new StringWriter();
        String[] arguments =
                Arrays.stream(command.split(" "))
                        .map(word -> word.replace("DIR", directory.toString()))
                        .toArray(String[]::new);
        assertThat(
                        QuorateCommand.commandLine(Map.of())
                                .setErr(new PrintWriter(err))
                                .execute(arguments))
                .isOne();
        assertThat(err.toString()).startsWith("quorate: ").hasLineCount(1).doesNotContain(SECRET);
        return err.toString();
    }
}
