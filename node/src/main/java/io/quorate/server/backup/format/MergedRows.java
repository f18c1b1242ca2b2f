package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The values that the keys of a range had at one timestamp, in key order, merged from the blocks of a chain. Holds one
/// page and one read of each backup at most.
public final class MergedRows {
    private final PriorityQueue<Source> sources = new PriorityQueue<>();
    private @Nullable ByteSlice key;
    private ByteSlice value = ByteSlice.EMPTY;

    /// @param chain the pages of each backup, the oldest backup first
    public MergedRows(List<PageReader> chain, KeyRange range, Timestamp at) throws IOException {
        for (int position = 0; position < chain.size(); position++) {
            advance(new Source(position, chain.get(position), range, at));
        }
    }

    /// False at the end.
    public boolean next() throws IOException {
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

    public ByteSlice key() {
        return Check.present(key, "a row was found");
    }

    public ByteSlice value() {
        return value;
    }

    private void advance(Source source) throws IOException {
        if (source.next()) {
            sources.add(source);
        }
    }

    /// The versions of one backup up to the timestamp. Sources sort by key, and the newer backup first.
    private static final class Source implements Comparable<Source> {
        private final int position;
        private final PageReader pages;
        private final KeyRange range;
        private final Timestamp at;
        private VersionPage.Cursor cursor = VersionPage.EMPTY.cursor();

        Source(int position, PageReader pages, KeyRange range, Timestamp at) {
            this.position = position;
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
            return byKey != 0 ? byKey : Integer.compare(other.position, position);
        }
    }
}
