package io.quorate.server.backup.format;

import io.quorate.common.env.RandomSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Builds a backup's index from the bottom up. It holds fewer than `fanout` blocks of each level, and stores the others.
public final class IndexWriter {
    private final BackupFiles backup;
    private final int fanout;
    private final RandomSource random;

    /// In key order, which is also by descending level.
    private final List<Block> roots;

    /// @param roots those of an earlier writer, to continue after them
    public IndexWriter(BackupFiles backup, int fanout, List<Block> roots, RandomSource random) {
        this.backup = backup;
        this.fanout = fanout;
        this.random = random;
        this.roots = new ArrayList<>(roots);
    }

    /// @param block follows all earlier ones in key order
    public void add(Block block) throws IOException {
        roots.add(block);
        while (roots.size() >= fanout
                && roots.get(roots.size() - fanout).level() == roots.getLast().level()) {
            List<Block> full = roots.subList(roots.size() - fanout, roots.size());
            Block parent = PageWriter.writeIndex(backup, full, random);
            full.clear();
            roots.add(parent);
        }
    }

    public List<Block> roots() {
        return List.copyOf(roots);
    }
}
