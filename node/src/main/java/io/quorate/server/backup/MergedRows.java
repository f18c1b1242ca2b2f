package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The values that the keys of a range had at one timestamp, in key order, merged from the blocks of a chain. Holds one
/// page and one read of each backup at most.
final class MergedRows {
    private final PriorityQueue<Source> sources = new PriorityQueue<>();
    private @Nullable ByteSlice key;
    private ByteSlice value = ByteSlice.EMPTY;

    /// @param wanted chooses among the blocks
    MergedRows(BackupDirectory.Chain chain, KeyRange range, Predicate<Manifest.Block> wanted)
            throws IOException {
        for (StoredBackup backup : chain.backups()) {
            List<Manifest.Block> blocks =
                    backup.manifest().blocks().stream()
                            .filter(block -> block.meets(range) && wanted.test(block))
                            .toList();
            advance(new Source(backup, new PageReader(backup, blocks), range, chain.at()));
        }
    }

    /// False at the end.
    boolean next() throws IOException {
        for (Source source = sources.poll(); source != null; source = sources.poll()) {
            ByteSlice found = source.cursor.key();
            ByteSlice newest = found.equals(key) ? null : source.cursor.value();
            key = found;
            advance(source);
            if (newest != null) {
                value = newest;
                return true;
            }
        }
        return false;
    }

    ByteSlice key() {
        return Check.present(key, "a row was found");
    }

    ByteSlice value() {
        return value;
    }

    private void advance(Source source) throws IOException {
        if (source.next()) {
            sources.add(source);
        }
    }

    /// The versions of one backup up to the timestamp. Sources sort by key, and the newer backup first.
    private static final class Source implements Comparable<Source> {
        private final StoredBackup backup;
        private final PageReader pages;
        private final KeyRange range;
        private final Timestamp at;
        private VersionPage.Cursor cursor = VersionPage.EMPTY.cursor();

        Source(StoredBackup backup, PageReader pages, KeyRange range, Timestamp at) {
            this.backup = backup;
            this.pages = pages;
            this.range = range;
            this.at = at;
        }

        boolean next() throws IOException {
            while (true) {
                while (cursor.next()) {
                    if (!cursor.commit().isAfter(at) && range.contains(cursor.key())) {
                        return true;
                    }
                }
                VersionPage page = pages.next();
                if (page == null) {
                    return false;
                }
                cursor = page.cursor();
            }
        }

        @Override
        public int compareTo(Source other) {
            int byKey = cursor.key().compareTo(other.cursor.key());
            return byKey != 0
                    ? byKey
                    : other.backup.manifest().at().compareTo(backup.manifest().at());
        }
    }
}
