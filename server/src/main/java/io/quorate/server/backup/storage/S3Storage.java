package io.quorate.server.backup.storage;

import io.quorate.common.bytes.ByteSlice;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Backups in an S3 bucket, which has neither locks nor renames. A folder's name ends with its backup's id, so no two
/// backups write the same key, and a folder is finished once it has a manifest. Each file is one PUT: an interrupted
/// upload leaves nothing.
public final class S3Storage implements BackupStorage {
    /// The most that S3 lists or deletes in one request.
    private static final int PAGE_KEYS = 1_000;

    /// The most by which the highest number of a folder exceeds the number at which a listing starts.
    private static final int LEAD_MAX = 50_000;

    private final S3Address address;
    private final S3Bucket bucket;

    /// The folders that were seen with a manifest. It saves a request for each at every listing.
    private final Set<String> finished = ConcurrentHashMap.newKeySet();

    public S3Storage(S3Address address, S3Identity credentials) {
        this(address, credentials, PAGE_KEYS);
    }

    /// @param pageKeys the most keys that one request lists or deletes
    public S3Storage(S3Address address, S3Identity credentials, int pageKeys) {
        this.address = address;
        bucket = new S3Bucket(address, credentials, pageKeys);
    }

    @Override
    public String pathOf(Folder folder) {
        return address + folder.name();
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public Closeable lock(Folder.Kind kind) {
        return () -> {};
    }

    /// Servers that keep objects in directories may list empty ones. Those are left out.
    @Override
    public List<Folder> folders(int from, Predicate<Folder> isWanted) throws IOException {
        List<Folder> folders = new ArrayList<>();
        // Names sort as text, in which 1000000 precedes 999999.
        String start = Folder.digits(from);
        boolean isInOrder = from > 0 && Folder.digits(from + LEAD_MAX).length() == start.length();
        for (String name : bucket.folders(isInOrder ? start : null)) {
            Folder named = Folder.named(name);
            if (named == null || named.number() < from || !isWanted.test(named)) {
                continue;
            }
            if (named.isFinished()
                    && (finished.contains(name) || bucket.exists(key(named, MANIFEST)))) {
                finished.add(name);
                folders.add(named);
            } else if (bucket.hasAny(key(named, ""))) {
                folders.add(named.withFinished(false));
            }
        }
        Collections.sort(folders);
        return folders;
    }

    @Override
    public Map<String, Long> sizes(Folder folder) throws IOException {
        return sizes(folder, "");
    }

    @Override
    public Map<String, Long> sizes(Folder folder, String prefix) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        bucket.sizes(key(folder, prefix)).forEach((rest, size) -> sizes.put(prefix + rest, size));
        return sizes;
    }

    @Override
    public byte[] read(Folder folder, String file) throws IOException {
        return bucket.get(key(folder, file), null);
    }

    @Override
    public byte[] read(Folder folder, String file, long offset, int length) throws IOException {
        return bucket.get(key(folder, file), "bytes=" + offset + "-" + (offset + length - 1));
    }

    @Override
    public Folder create(Folder.Kind kind, int number, long id) {
        return Folder.withId(kind, number, id);
    }

    @Override
    public void write(Folder folder, String file, ByteSlice bytes) throws IOException {
        bucket.put(key(folder, file), bytes);
    }

    @Override
    public Folder finish(Folder folder, ByteSlice manifest) throws IOException {
        write(folder, MANIFEST, manifest);
        return folder.withFinished(true);
    }

    @Override
    public void delete(Folder folder) throws IOException {
        finished.remove(folder.name());
        bucket.delete(List.of(key(folder, MANIFEST)));
        bucket.deleteAll(key(folder, ""));
    }

    @Override
    public List<String> markers() throws IOException {
        return bucket.sizes(MARKER).keySet().stream().map(rest -> MARKER + rest).toList();
    }

    @Override
    public void mark(String name) throws IOException {
        bucket.put(name, ByteSlice.EMPTY);
    }

    @Override
    public void unmark(String name) throws IOException {
        bucket.delete(List.of(name));
    }

    @Override
    public void close() {
        bucket.close();
    }

    @Override
    public String toString() {
        return address.toString();
    }

    private static String key(Folder folder, String file) {
        return folder.name() + "/" + file;
    }
}
