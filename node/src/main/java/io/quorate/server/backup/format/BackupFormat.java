package io.quorate.server.backup.format;

/// How a backup's blocks are listed, compressed and encrypted.
public enum BackupFormat {
    /// Manifest versions 1 and 2, which are only read. The manifest lists every page. The files are
    /// numbered, share one key, and are compressed with zlib.
    FLAT,

    /// Manifest versions 3 and 4. The manifest lists the roots of an index. Any node may write a file, which has a random name and a
    /// key of its own, and is compressed with Zstandard.
    INDEXED
}
