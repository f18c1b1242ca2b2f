package io.quorate.server.node;

import io.quorate.common.env.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a data directory private to its owner, also one that an operator or an earlier release created.
final class DataPermissions {
    private static final Logger log = LoggerFactory.getLogger(DataPermissions.class);

    /// What a node keeps in its directory, and the directories of the nodes of one process.
    private static final Pattern OWN_NAMES =
            Pattern.compile(
                    "raft|tso|recovery|snapshots|temporary|reserve|kv(\\.corrupt-\\d+)?|n\\d+|preparation\\.lock");

    private DataPermissions() {}

    /// Restricts the node's own subdirectories, and the directory itself unless it also holds other files: it may be a home
    /// directory, or `/tmp`.
    static void restrict(Path directory) {
        boolean isShared = false;
        try {
            PrivateFiles.createDirectory(directory);
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                for (Path entry : entries) {
                    String name = String.valueOf(entry.getFileName());
                    if (!OWN_NAMES.matcher(name).matches()) {
                        isShared |= !name.equals("lost+found");
                    } else if (Files.isDirectory(entry)) {
                        restrictOne(entry);
                    }
                }
            }
        } catch (IOException e) {
            // Opening the directory fails next, with an error that says what to do.
            log.info("data directory cannot be listed path={} why={}", directory, e.toString());
            return;
        }
        if (!isShared) {
            restrictOne(directory);
        }
    }

    /// Only its owner can change a directory's mode, and a mounted volume may belong to another user.
    private static void restrictOne(Path directory) {
        try {
            if (PrivateFiles.restrict(directory)) {
                log.info("directory made private to its owner path={}", directory);
            }
        } catch (IOException e) {
            log.warn("directory stays open to other users path={} why={}", directory, e.toString());
        }
    }
}
