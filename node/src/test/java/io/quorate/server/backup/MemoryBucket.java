package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/// One client's view of a bucket in memory. It takes the steps that S3 needs, and calls a hook before each.
record MemoryBucket(NavigableMap<String, byte[]> objects, Runnable beforeRequest)
        implements BackupStorage {
    @Override
    public String toString() {
        return "bucket";
    }

    @Override
    public String pathOf(Folder folder) {
        return folder.name();
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public Closeable lock(Folder.Kind kind) {
        return () -> {};
    }

    @Override
    public List<Folder> folders(int from, Predicate<Folder> isWanted) {
        List<Folder> folders = new ArrayList<>();
        for (Folder folder :
                list("").stream()
                        .map(key -> key.substring(0, Math.max(0, key.indexOf('/'))))
                        .distinct()
                        .map(Folder::named)
                        .filter(Objects::nonNull)
                        .filter(each -> each.number() >= from && isWanted.test(each))
                        .sorted()
                        .toList()) {
            List<String> keys = list(folder.name() + "/");
            if (!keys.isEmpty()) {
                folders.add(folder.withFinished(keys.contains(folder.name() + "/" + MANIFEST)));
            }
        }
        return folders;
    }

    @Override
    public Map<String, Long> sizes(Folder folder) {
        Map<String, Long> sizes = new TreeMap<>();
        for (String key : list(folder.name() + "/")) {
            sizes.put(key.substring(key.indexOf('/') + 1), (long) objects.get(key).length);
        }
        return sizes;
    }

    @Override
    public byte[] read(Folder folder, String file) throws IOException {
        beforeRequest.run();
        byte[] bytes = objects.get(folder.name() + "/" + file);
        if (bytes == null) {
            throw new NoSuchFileException(file);
        }
        return bytes;
    }

    @Override
    public byte[] read(Folder folder, String file, long offset, int length) throws IOException {
        byte[] bytes = read(folder, file);
        return Arrays.copyOfRange(
                bytes, (int) offset, (int) Math.min(bytes.length, offset + length));
    }

    @Override
    public Folder create(Folder.Kind kind, int number, long id) {
        return Folder.withId(kind, number, id);
    }

    @Override
    public void write(Folder folder, String file, ByteSlice bytes) {
        beforeRequest.run();
        objects.put(folder.name() + "/" + file, bytes.toByteArray());
    }

    @Override
    public Folder finish(Folder folder, ByteSlice manifest) {
        write(folder, MANIFEST, manifest);
        return folder.withFinished(true);
    }

    @Override
    public void delete(Folder folder) {
        unmark(folder.name() + "/" + MANIFEST);
        list(folder.name() + "/").forEach(this::unmark);
    }

    @Override
    public List<String> markers() {
        return list(MARKER);
    }

    @Override
    public void mark(String name) {
        beforeRequest.run();
        objects.put(name, new byte[0]);
    }

    @Override
    public void unmark(String name) {
        beforeRequest.run();
        objects.remove(name);
    }

    @Override
    public void close() {}

    private List<String> list(String prefix) {
        beforeRequest.run();
        return List.copyOf(objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }
}
