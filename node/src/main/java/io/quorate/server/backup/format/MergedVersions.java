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

/// The versions that some backups have in a range of keys, up to a timestamp. They come in key
/// order, and for each key those of the newer backup first. Holds one page and one read of each
/// backup at most.
public final class MergedVersions {
    private final PriorityQueue<Source> sources = new PriorityQueue<>();
    private @Nullable Source current;

    /// How many sources stand on a version that is not the first one taken from its page.
    private int openPages;

    /// @param chain the pages of each backup, the oldest backup first
    public MergedVersions(List<PageReader> chain, KeyRange range, Timestamp at) throws IOException {
        for (int position = 0; position < chain.size(); position++) {
            advance(new Source(position, chain.get(position), range, at));
        }
    }

    /// False at the end.
    public boolean next() throws IOException {
        if (current != null) {
            advance(current);
        }
        current = sources.poll();
        return current != null;
    }

    public ByteSlice key() {
        return current().cursor.key();
    }

    /// Zero for a base value.
    public Timestamp commit() {
        return current().cursor.commit();
    }

    /// Null for a deletion.
    public @Nullable ByteSlice value() {
        return current().cursor.value();
    }

    /// The position of the version's backup in the chain.
    public int position() {
        return current().position;
    }

    /// Whether a stored page spans both this key and the previous one, which proves that they lie
    /// in the same index.
    public boolean isWithinPage() {
        return openPages > 0;
    }

    private Source current() {
        return Check.present(current, "a version was found");
    }

    private void advance(Source source) throws IOException {
        openPages -= source.isWithinPage ? 1 : 0;
        if (source.next()) {
            openPages += source.isWithinPage ? 1 : 0;
            sources.add(source);
        }
    }

    /// The versions of one backup. Sources sort by key, and the newer backup first.
    private static final class Source implements Comparable<Source> {
        private final int position;
        private final PageReader pages;
        private final KeyRange range;
        private final Timestamp at;
        private VersionPage.Cursor cursor = VersionPage.EMPTY.cursor();
        private boolean isWithinPage;

        Source(int position, PageReader pages, KeyRange range, Timestamp at) {
            this.position = position;
            this.pages = pages;
            this.range = range;
            this.at = at;
        }

        boolean next() throws IOException {
            isWithinPage = true;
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
                isWithinPage = false;
            }
        }

        @Override
        public int compareTo(Source other) {
            int byKey = cursor.key().compareTo(other.cursor.key());
            return byKey != 0 ? byKey : Integer.compare(other.position, position);
        }
    }
}
