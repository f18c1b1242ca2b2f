package io.quorate.sql.exec.spill;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parts rows by the hash of a key, so that each part can be worked on by itself and all rows of a key
/// are in the same. A part that is still too large is parted again on the next level, by other bits of
/// the hash.
public final class Partitions {
    private static final int BITS = 6;
    public static final int COUNT = 1 << BITS;

    /// After so many levels the bits of a hash are used up.
    private static final int LEVELS = Integer.SIZE / BITS;

    private final Account account;
    private final int level;
    private final @Nullable RowFile[] files = new RowFile[COUNT];

    /// @param account to which the files belong
    /// @param level from 0
    public Partitions(Account account, int level) {
        this.account = account;
        this.level = level;
    }

    public void add(int hash, @Nullable Object[] row) {
        int number = numberOf(hash, level);
        RowFile file = files[number];
        if (file == null) {
            file = account.newFile();
            files[number] = file;
        }
        file.add(row);
    }

    /// Equal hashes have equal numbers on every level.
    static int numberOf(int hash, int level) {
        int mixed = hash + level / LEVELS * 0x9E37_79B9;
        mixed = (mixed ^ mixed >>> 16) * 0x85EB_CA6B;
        mixed = (mixed ^ mixed >>> 13) * 0xC2B2_AE35;
        mixed ^= mixed >>> 16;
        return mixed >>> level % LEVELS * BITS & COUNT - 1;
    }

    /// All parts, by number; null for one without rows. No more rows come.
    public List<@Nullable Part> finish() {
        List<@Nullable Part> parts = new ArrayList<>(COUNT);
        for (RowFile file : files) {
            if (file != null) {
                file.finish();
            }
            parts.add(file == null ? null : new Part(file));
        }
        return parts;
    }

    /// The rows of a part, in the order they came.
    public static final class Part implements AutoCloseable {
        private final RowFile file;

        private Part(RowFile file) {
            this.file = file;
        }

        public long size() {
            return file.size();
        }

        /// From the first row, any number of times.
        public RowSource read() {
            return file.read();
        }

        /// Deletes it.
        @Override
        public void close() {
            file.close();
        }
    }
}
