package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts keys with their values as bytes, on disk if need be. The sort is stable. For one thread.
public final class KeySorter implements AutoCloseable {
    /// A chunk is sorted within the processor's cache.
    private static final int CHUNK_BYTES_MAX = 1_000_000;

    private static final int CHUNKS_MIN = 32;
    private static final @Nullable Object[] NO_NOTES = new Object[0];

    private final Workspace workspace;
    private final Account account;
    private final int sharedBytes;
    private final RowCodec codec = new RowCodec();
    private final KeyChunk open;
    private final ByteWriter noteBuffer = new ByteWriter();
    private final List<ByteSlice> chunks = new ArrayList<>();
    private List<RowFile> files = new ArrayList<>();
    private long widestBytes;

    /// @param sharedBytes the length of a prefix that all keys have in common
    public KeySorter(Workspace workspace, int sharedBytes) {
        this.workspace = workspace;
        this.sharedBytes = sharedBytes;
        account = workspace.spillable();
        open =
                new KeyChunk(
                        sharedBytes,
                        (int) Math.min(CHUNK_BYTES_MAX, workspace.quotaBytes() / CHUNKS_MIN));
    }

    /// @param notes SQL values that stay with the entry
    public void add(ByteSlice key, ByteSlice value, @Nullable Object[] notes) {
        ByteSlice encoded = ByteSlice.EMPTY;
        if (notes.length > 0) {
            noteBuffer.clear();
            codec.write(notes, noteBuffer);
            encoded = ByteSlice.wrap(noteBuffer.backingArray(), 0, noteBuffer.length());
        }
        long bytes =
                (long) KeyChunk.ENTRY_BYTES
                        + ByteWriter.sizeOf(key)
                        + ByteWriter.sizeOf(value)
                        + ByteWriter.sizeOf(encoded);
        widestBytes = Math.max(widestBytes, bytes);
        if (!account.tryTake(bytes)) {
            spill();
            account.take(bytes);
        }
        open.add(key, value, encoded);
        if (open.isFull()) {
            closeChunk();
        }
    }

    /// All entries in order. None is added afterwards.
    public KeyMerge sorted() {
        if (files.isEmpty()) {
            return mergeChunks();
        }
        spill();
        int fanIn = Math.clamp(workspace.mergeBytesMax() / widestBytes, 2, workspace.runsMax());
        account.take(Math.min(fanIn, files.size()) * (workspace.blockBytes() + widestBytes));
        while (files.size() > fanIn) {
            List<RowFile> merged = new ArrayList<>();
            for (int from = 0; from < files.size(); from += fanIn) {
                List<RowFile> group = files.subList(from, Math.min(files.size(), from + fanIn));
                merged.add(write(merge(group)));
                group.forEach(RowFile::close);
            }
            files = merged;
        }
        return merge(files);
    }

    /// The notes of the current entry of [#sorted].
    public @Nullable Object[] notesOf(KeyMerge entry) {
        return entry.notes().isEmpty() ? NO_NOTES : codec.read(new ByteReader(entry.notes()));
    }

    @Override
    public void close() {
        chunks.clear();
        account.close();
    }

    private void closeChunk() {
        if (open.count() > 0) {
            account.release((long) KeyChunk.ENTRY_BYTES * open.count());
            chunks.add(open.takeSorted());
        }
    }

    private void spill() {
        if (account.heldBytes() > 0) {
            files.add(write(mergeChunks()));
            account.release(account.heldBytes());
        }
    }

    private KeyMerge mergeChunks() {
        closeChunk();
        List<KeyMerge.Blocks> runs = new ArrayList<>();
        for (ByteSlice chunk : chunks) {
            runs.add(new ArrayDeque<>(List.of(chunk))::poll);
        }
        chunks.clear();
        return new KeyMerge(runs, sharedBytes);
    }

    private KeyMerge merge(List<RowFile> group) {
        List<KeyMerge.Blocks> runs = new ArrayList<>();
        for (RowFile file : group) {
            int[] next = {0};
            runs.add(() -> next[0] < file.blocks() ? file.block(next[0]++) : null);
        }
        return new KeyMerge(runs, sharedBytes);
    }

    private RowFile write(KeyMerge entries) {
        RowFile file = account.newFile();
        while (entries.next()) {
            Cancellation.step();
            file.addEntry(entries.key(), entries.value(), entries.notes());
        }
        file.finish();
        return file;
    }
}
