package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataPermissionsTest {
    private static final String OPEN = "rwxr-xr-x";

    @Test
    void aDirectoryWithOtherFilesKeepsItsModeButNotTheData(@TempDir Path home) throws IOException {
        for (String name : List.of("", "raft", "kv.corrupt-1", "photos")) {
            Files.setPosixFilePermissions(
                    Files.createDirectories(home.resolve(name)),
                    PosixFilePermissions.fromString(OPEN));
        }
        DataPermissions.restrict(home);
        assertThat(List.of(mode(home), mode(home.resolve("photos")))).containsOnly(OPEN);
        assertThat(List.of(mode(home.resolve("raft")), mode(home.resolve("kv.corrupt-1"))))
                .containsOnly("rwx------");
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
