package io.quorate.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/// Checks the mode of files that hold keys or credentials.
public final class SecretFiles {
    private SecretFiles() {}

    /// Throws if other users may read or change a file. As in PostgreSQL, the group may read a file
    /// that belongs to root. A pipe, such as a shell's `<(…)`, stores nothing and passes.
    public static void requirePrivate(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        String mode = PosixFilePermissions.toString(attributes.permissions());
        String allowed = attributes.owner().getName().equals("root") ? "....-----" : "...------";
        if (attributes.isRegularFile() && !mode.matches(allowed)) {
            throw new IOException(
                    "%s is open to other users (%s); give it the mode 0600, or 0640 if root owns it"
                            .formatted(file, mode));
        }
    }
}
