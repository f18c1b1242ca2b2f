package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;

/// A file of a backup that holds pages of one region: a header, then each page as a block, compressed and perhaps encrypted.
record DataFile(BackupFiles backup, int number) {
    static final ByteSlice HEADER = ByteSlice.utf8("QBKD").concat(ByteSlice.of(1));

    /// The most that one read takes, unless a single block is larger.
    static final int READ_BYTES_MAX = 1 << 20;

    String name() {
        return String.format(Locale.ROOT, "%06d.data", number);
    }

    static int checksum(byte[] bytes, int length) {
        return checksum(ByteSlice.wrap(bytes, 0, length));
    }

    static int checksum(ByteSlice bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.asByteBuffer());
        return (int) crc.getValue();
    }

    /// Groups blocks that follow each other in a file, so that one read gets them.
    static List<List<Manifest.Block>> runs(List<Manifest.Block> blocks) {
        List<List<Manifest.Block>> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= blocks.size(); end++) {
            if (end == blocks.size()
                    || blocks.get(end).file() != blocks.get(start).file()
                    || blocks.get(end).offset() != blocks.get(end - 1).end()
                    || blocks.get(end).end() - blocks.get(start).offset() > READ_BYTES_MAX) {
                runs.add(blocks.subList(start, end));
                start = end;
            }
        }
        return runs;
    }

    /// Reads every byte, and throws DATA_CORRUPTED unless all are as they were written.
    void verify(List<Manifest.Block> blocks) throws IOException {
        for (List<Manifest.Block> run : runs(blocks)) {
            read(run);
        }
    }

    /// The compressed pages of one of the [#runs]. Throws DATA_CORRUPTED unless they are as they were written.
    List<ByteSlice> read(List<Manifest.Block> run) throws IOException {
        long first = run.getFirst().offset();
        long start = first == HEADER.length() ? 0 : first;
        ByteSlice bytes = read(start, Math.toIntExact(run.getLast().end() - start));
        if (start == 0 && !bytes.startsWith(HEADER)) {
            throw backup.damaged(name(), "has a wrong header");
        }
        List<ByteSlice> pages = new ArrayList<>();
        for (Manifest.Block block : run) {
            ByteSlice stored =
                    bytes.slice((int) (block.offset() - start), (int) (block.end() - start));
            if (checksum(stored) != block.checksum()) {
                throw backup.damaged(name(), "fails its checksum at byte " + block.offset());
            }
            ByteSlice compressed = backup.decrypt(number, block.offset(), stored);
            if (compressed == null) {
                throw backup.damaged(name(), "fails authentication at byte " + block.offset());
            }
            pages.add(compressed);
        }
        return pages;
    }

    private ByteSlice read(long offset, int length) throws IOException {
        byte[] bytes;
        try {
            bytes = backup.storage().read(backup.folder(), name(), offset, length);
        } catch (NoSuchFileException missing) {
            throw backup.damaged(name(), "is missing");
        }
        if (bytes.length < length) {
            throw backup.damaged(name(), "ends early");
        }
        return ByteSlice.wrap(bytes);
    }
}
