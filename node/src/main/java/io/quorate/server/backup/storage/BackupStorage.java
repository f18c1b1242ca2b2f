package io.quorate.server.backup.storage;

import io.quorate.common.bytes.ByteSlice;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Folders of immutable files. Every call sees the effects of all calls that have returned, also in other processes.
/// Thread-safe. Neither `toString`, which names the location, nor any error contains a credential.
public interface BackupStorage extends Closeable {
    String MANIFEST = "manifest";
    String CHECKPOINT = "checkpoint";

    /// Begins the name of each marker, which is an empty file beside the folders.
    String MARKER = "restore-until-";

    /// The path or URL of a folder, for messages.
    String pathOf(Folder folder);

    /// Whether the files are on a server, which other machines may reach too.
    boolean isRemote();

    /// Keeps other writers of a kind of folder out, if the storage has locks. The sequence has one lock.
    Closeable lock(Folder.Kind kind) throws IOException;

    /// In ascending order.
    default List<Folder> folders() throws IOException {
        return folders(0, _ -> true);
    }

    /// Lists the wanted folders from a number on. The others cost no requests.
    ///
    /// @param isWanted must not ask whether the folder is finished
    List<Folder> folders(int from, Predicate<Folder> isWanted) throws IOException;

    /// The size of each file, by its name.
    Map<String, Long> sizes(Folder folder) throws IOException;

    /// As [#sizes(Folder)], for the names with a prefix.
    default Map<String, Long> sizes(Folder folder, String prefix) throws IOException {
        Map<String, Long> sizes = new TreeMap<>(sizes(folder));
        sizes.keySet().removeIf(name -> !name.startsWith(prefix));
        return sizes;
    }

    /// Throws [java.nio.file.NoSuchFileException] if the file is missing.
    byte[] read(Folder folder, String file) throws IOException;

    /// As [#read(Folder, String)], for a range. Returns fewer bytes only if the file ends earlier.
    byte[] read(Folder folder, String file, long offset, int length) throws IOException;

    /// Begins a folder into which only the backup with this id writes.
    Folder create(Folder.Kind kind, int number, long id) throws IOException;

    /// Stores a file of a folder. An existing one is replaced atomically.
    void write(Folder folder, String file, ByteSlice bytes) throws IOException;

    /// Stores the manifest and makes the folder durable and finished, atomically. It may be finished after a failure too.
    Folder finish(Folder folder, ByteSlice manifest) throws IOException;

    /// If this is interrupted, what is left is an unfinished folder. A missing folder is no error.
    void delete(Folder folder) throws IOException;

    /// The names that begin with [#MARKER].
    List<String> markers() throws IOException;

    void mark(String name) throws IOException;

    /// A missing marker is no error.
    void unmark(String name) throws IOException;
}
