package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import org.jspecify.annotations.Nullable;

/// Rows of a bulk load, with strictly ascending keys. Never empty.
///
/// @param bytes each key and value after its length
/// @param last the last key
public record LoadPage(ByteSlice bytes, ByteSlice last) {
    public ByteSlice first() {
        return new ByteReader(bytes).getBytes();
    }

    /// From the first key to the last.
    public KeyRange range() {
        return new KeyRange(first(), last.successor());
    }

    public Cursor cursor() {
        return new Cursor(bytes);
    }

    /// The rows below a key, which must lie after the first. Copies nothing.
    public LoadPage before(@Nullable ByteSlice end) {
        if (end == null || last.compareTo(end) < 0) {
            return this;
        }
        Cursor rows = cursor();
        ByteSlice lastBefore = ByteSlice.EMPTY;
        int length = 0;
        while (rows.next() && rows.key().compareTo(end) < 0) {
            lastBefore = rows.key();
            length = bytes.length() - rows.in.remaining();
        }
        Check.that(length > 0, "a page has rows");
        return new LoadPage(bytes.slice(0, length), lastBefore);
    }

    /// What follows a result of [#before]; null if nothing does.
    public @Nullable LoadPage after(LoadPage front) {
        int length = front.bytes.length();
        return length == bytes.length() ? null : new LoadPage(bytes.slice(length), last);
    }

    /// Makes pages, one after the other. For one thread.
    public static final class Builder {
        private @Nullable ByteWriter out;
        private ByteSlice last = ByteSlice.EMPTY;

        /// A load's pages are of one size, so the last one tells what the next will need.
        private int capacityBytes = 256;

        /// @param key greater than the page's last
        public void add(ByteSlice key, ByteSlice value) {
            ByteWriter page = out;
            if (page == null) {
                page = new ByteWriter(capacityBytes);
                out = page;
            }
            page.putBytes(key);
            page.putBytes(value);
            last = key;
        }

        public int bytes() {
            return out == null ? 0 : out.length();
        }

        /// What was added since the last page was taken; null if nothing was.
        public @Nullable LoadPage take() {
            ByteWriter page = out;
            if (page == null) {
                return null;
            }
            out = null;
            capacityBytes = page.length() + page.length() / 16;
            return new LoadPage(page.intoSlice(), last);
        }
    }

    /// Begins before the first row. Keys and values are views of the page.
    public static final class Cursor {
        private final ByteReader in;
        private ByteSlice key = ByteSlice.EMPTY;
        private ByteSlice value = ByteSlice.EMPTY;

        private Cursor(ByteSlice bytes) {
            in = new ByteReader(bytes);
        }

        /// False at the end.
        public boolean next() {
            if (in.remaining() == 0) {
                return false;
            }
            key = in.getBytes();
            value = in.getBytes();
            return true;
        }

        public ByteSlice key() {
            return key;
        }

        public ByteSlice value() {
            return value;
        }
    }
}
