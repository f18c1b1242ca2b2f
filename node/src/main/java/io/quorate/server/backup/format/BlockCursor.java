package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Walks a backup's index in key order. It holds one index block of each level.
public final class BlockCursor {
    private final BackupFiles backup;
    private final Predicate<Block> isWanted;
    private final Predicate<Block> isExpanded;
    private final Deque<Iterator<Block>> path = new ArrayDeque<>();

    /// @param isWanted false skips a block and all below it
    /// @param isExpanded whether an index block is replaced by the blocks that it lists
    public BlockCursor(
            BackupFiles backup,
            List<Block> roots,
            Predicate<Block> isWanted,
            Predicate<Block> isExpanded) {
        this.backup = backup;
        this.isWanted = isWanted;
        this.isExpanded = isExpanded;
        path.addLast(roots.iterator());
    }

    /// Null at the end.
    public @Nullable Block next() throws IOException {
        while (!path.isEmpty()) {
            if (!path.getLast().hasNext()) {
                path.removeLast();
                continue;
            }
            Block block = path.getLast().next();
            if (!isWanted.test(block)) {
                continue;
            }
            if (block.level() == 0 || !isExpanded.test(block)) {
                return block;
            }
            ByteSlice list = new DataFile(backup, block.file()).read(List.of(block)).getFirst();
            path.addLast(Codecs.decode(Block.LIST, list).iterator());
        }
        return null;
    }
}
