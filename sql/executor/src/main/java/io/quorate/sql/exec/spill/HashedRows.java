package io.quorate.sql.exec.spill;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Rows in a temporary file that are looked up by a hash, which is their first column. The file has
/// short blocks, and memory holds only the first hash of each.
public final class HashedRows {
    private static final int BLOCK_ROWS = 128;

    /// What this index and the file keep for a block, with the spare room of their arrays.
    private static final int BLOCK_INDEX_BYTES = 40;

    private final RowFile file;
    private int[] firstHashes = new int[16];

    /// @param sorted rows in the order of their hashes
    /// @param account owns the file
    public HashedRows(RowSource sorted, Account account) {
        file = account.newFile();
        int indexed = 0;
        for (@Nullable Object[] row = sorted.next(); row != null; row = sorted.next()) {
            Cancellation.step();
            if (indexed == file.blocks()) {
                if (indexed == firstHashes.length) {
                    firstHashes = Arrays.copyOf(firstHashes, 2 * indexed);
                }
                account.take(BLOCK_INDEX_BYTES);
                firstHashes[indexed++] = hashOf(row);
            }
            file.add(row);
            if (file.size() % BLOCK_ROWS == 0) {
                file.endBlock();
            }
        }
        file.finish();
    }

    private static int hashOf(@Nullable Object[] row) {
        return ((Long) Check.present(row[0], "a row has a hash")).intValue();
    }

    /// Returns the rows with a hash, in the order of the file.
    public RowSource read(int hash) {
        int low = 0;
        int high = file.blocks();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (firstHashes[middle] < hash) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        // The rows may begin at the end of the block before.
        return new Reader(hash, Math.max(0, low - 1));
    }

    private final class Reader implements RowSource {
        private final int hash;
        private int nextBlock;
        private Iterator<@Nullable Object[]> block = Collections.emptyIterator();

        Reader(int hash, int firstBlock) {
            this.hash = hash;
            nextBlock = firstBlock;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            while (true) {
                while (block.hasNext()) {
                    @Nullable Object[] row = block.next();
                    if (hashOf(row) == hash) {
                        return row;
                    }
                }
                if (nextBlock == file.blocks() || firstHashes[nextBlock] > hash) {
                    return null;
                }
                block = file.rowsOf(nextBlock++).iterator();
            }
        }

        @Override
        public void close() {}
    }
}
