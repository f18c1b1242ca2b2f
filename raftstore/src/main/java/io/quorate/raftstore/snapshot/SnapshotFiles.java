package io.quorate.raftstore.snapshot;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots that lie in a node's directory, on their way in: `.part` while chunks come, `.whole`
/// from then until they are installed.
///
/// A whole file is *available* from its completion until its replica withdraws it. Only an available
/// file may be installed, and it is never deleted. A sender can offer the same snapshot again, so
/// this would otherwise halt the node:
///
/// 1. The replica cannot take the snapshot now, and starts a task to delete the file.
/// 2. The snapshot is announced again, and the replica begins to install it.
/// 3. The task deletes the file.
public final class SnapshotFiles {
    private static final Logger log = LoggerFactory.getLogger(SnapshotFiles.class);

    private static final String DIRECTORY = "snapshots";
    private static final String PART = ".part";
    private static final String WHOLE = ".whole";
    private static final String GONE = ".gone";
    private static final long DELETION_STEP_BYTES = 8 << 20;

    private final Disk disk;
    private final Set<Key> available = ConcurrentHashMap.newKeySet();

    /// Keeps the completion of a whole file apart from the deletion of one.
    private final ReentrantLock lock = new ReentrantLock();

    public SnapshotFiles(Disk disk) {
        this.disk = disk;
    }

    /// Deletes what no group in `unfinished` waits for: at start, before anything comes in. Parts are
    /// kept, they may go on.
    public void clean(List<GroupId> unfinished) throws IOException {
        for (String name : disk.list(DIRECTORY)) {
            boolean needed =
                    name.endsWith(PART)
                            || (name.endsWith(WHOLE)
                                    && unfinished.stream()
                                            .anyMatch(group -> name.startsWith(prefix(group))));
            if (!needed) {
                disk.delete(DIRECTORY + "/" + name);
            }
        }
    }

    /// A whole snapshot, to be installed. Throws [QuorateException] if it is not there or damaged.
    public SnapshotSource whole(Key key) {
        String path = path(key, WHOLE);
        try {
            if (!disk.exists(path)) {
                throw damaged(path, "is gone");
            }
            DiskFile file = disk.open(path);
            SnapshotFile found = SnapshotFile.findHead(file);
            if (found == null || !found.head().key().equals(key)) {
                file.close();
                throw damaged(path, "has no head");
            }
            return new Stored(found);
        } catch (CorruptBytes e) {
            throw damaged(path, "does not parse: " + e.getMessage());
        } catch (IOException e) {
            throw failed(path, e);
        }
    }

    /// Whether the snapshot that a group's log was installing still has its file.
    public boolean hasFileOf(GroupLog group) {
        Key key = new Key(group.group(), group.installingIndex(), group.compactedTerm());
        try {
            // Unlike a test for the file, a listing fails if the directory cannot be read.
            return disk.list(DIRECTORY).contains(name(key, WHOLE));
        } catch (IOException e) {
            throw failed(path(key, WHOLE), e);
        }
    }

    /// Whether a snapshot has arrived whole since the node started, and has not been withdrawn.
    public boolean isAvailable(Key key) {
        return available.contains(key);
    }

    /// Ends a snapshot's availability, so that [#deleteWithdrawn] can follow. Does not block.
    public void withdraw(Key key) {
        available.remove(key);
    }

    /// Deletes a snapshot's whole file, unless it has become available again.
    public void deleteWithdrawn(Key key) {
        lock.lock();
        try {
            if (!isAvailable(key)) {
                deleteInSteps(path(key, WHOLE));
            }
        } catch (IOException e) {
            throw failed(path(key, WHOLE), e);
        } finally {
            lock.unlock();
        }
    }

    /// Shortens a file step by step, and then deletes it. A file system that discards freed blocks
    /// would otherwise stall the log's syncs until it has discarded a whole region. The file is
    /// renamed first, so that no restart finds a shortened file under the name of a whole one.
    private void deleteInSteps(String path) throws IOException {
        if (disk.exists(path)) {
            String gone = path + GONE;
            try {
                if (sizeOf(path) > DELETION_STEP_BYTES) {
                    disk.rename(path, gone);
                    disk.syncDirectory(DIRECTORY);
                    shorten(gone);
                }
            } catch (IOException e) {
                // These steps can need space, as on a full copy-on-write file system.
                log.warn("snapshot is deleted at once path={} why={}", path, String.valueOf(e));
            }
            disk.delete(path);
            disk.delete(gone);
        }
    }

    private long sizeOf(String path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            return file.size();
        }
    }

    private void shorten(String path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            for (long size = file.size(); size > DELETION_STEP_BYTES; ) {
                size -= DELETION_STEP_BYTES;
                file.truncate(size);
                file.sync();
            }
        }
    }

    /// Deletes what a failed transfer has left.
    void delete(Key key) {
        deleteWithdrawn(key);
        try {
            disk.delete(path(key, PART));
        } catch (IOException e) {
            throw failed(path(key, PART), e);
        }
    }

    void deletePart(Key key) throws IOException {
        disk.delete(path(key, PART));
    }

    /// Deletes the parts of a group, except that of `kept`.
    void deleteParts(GroupId group, @Nullable Key kept) throws IOException {
        for (String name : disk.list(DIRECTORY)) {
            if (name.startsWith(prefix(group))
                    && name.endsWith(PART)
                    && (kept == null || !name.equals(name(kept, PART)))) {
                disk.delete(DIRECTORY + "/" + name);
            }
        }
    }

    /// Begins a snapshot anew. Parts of other snapshots of the group are of
    /// no use any more.
    SnapshotFile part(SnapshotFile.Head head) throws IOException {
        Key key = head.key();
        deleteParts(key.group(), key);
        DiskFile file = disk.open(path(key, PART));
        SnapshotFile created = SnapshotFile.create(file, head);
        disk.syncDirectory(DIRECTORY);
        return created;
    }

    /// Reads a complete part once more from its beginning, then makes it a whole snapshot, durably.
    /// Throws [CorruptBytes] if it reads back differently.
    void complete(Key key, SnapshotFile part) throws IOException {
        long bytes = 0;
        for (SnapshotFile.Piece piece = part.read(part.first());
                piece != null;
                piece = part.read(piece.next())) {
            bytes += piece.data().length();
        }
        Check.that(bytes == part.offset(), "a whole snapshot has all its bytes");
        lock.lock();
        try {
            disk.rename(path(key, PART), path(key, WHOLE));
            disk.syncDirectory(DIRECTORY);
            available.add(key);
        } finally {
            lock.unlock();
        }
    }

    private static String path(Key key, String suffix) {
        return DIRECTORY + "/" + name(key, suffix);
    }

    private static String name(Key key, String suffix) {
        return prefix(key.group()) + key.index() + "-" + key.term() + suffix;
    }

    private static String prefix(GroupId group) {
        return group.value() + "-";
    }

    private static QuorateException failed(String path, IOException cause) {
        return new QuorateException(ErrorCode.IO_ERROR, "cannot use snapshot " + path, cause);
    }

    private static QuorateException damaged(String path, String what) {
        return new QuorateException(ErrorCode.DATA_CORRUPTED, "snapshot " + path + " " + what)
                .withHint(
                        "The replica was being replaced by it and holds neither the old state nor the"
                                + " new one. Remove this node from the cluster, and add it again with"
                                + " an empty directory and a new id.");
    }

    /// A whole file as what it holds.
    private static final class Stored implements SnapshotSource {
        private final SnapshotFile file;

        Stored(SnapshotFile file) {
            this.file = file;
        }

        @Override
        public long index() {
            return file.head().key().index();
        }

        @Override
        public long term() {
            return file.head().key().term();
        }

        @Override
        public Membership members() {
            return file.head().members();
        }

        @Override
        public ByteSlice label() {
            return file.head().label();
        }

        @Override
        public Content open() {
            return new StoredContent(file);
        }

        @Override
        public void close() {
            try {
                file.close();
            } catch (IOException e) {
                throw failed("of " + file.head().key(), e);
            }
        }
    }

    private static final class StoredContent implements SnapshotSource.Content {
        private final SnapshotFile file;
        private SnapshotFile.Place at;
        private boolean ended;

        StoredContent(SnapshotFile file) {
            this.file = file;
            at = file.first();
        }

        @Override
        public @Nullable ByteSlice next() {
            if (ended) {
                return null;
            }
            try {
                SnapshotFile.Piece piece = file.read(at);
                if (piece == null) {
                    ended = true;
                    return null;
                }
                at = piece.next();
                return piece.data();
            } catch (IOException e) {
                throw failed("of " + file.head().key(), e);
            }
        }

        @Override
        public void close() {}
    }
}
