package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;

/// The keys of a vector index: its prefix, a byte for the [Section], and that section's own parts.
public record VectorKeys(ByteSlice prefix) {
    private static final int PARTS_OFFSET = Keys.INDEX_PREFIX_BYTES + 1;

    public enum Section {
        /// One key.
        HEAD(0),
        /// One key, which ends with the head's version.
        DIRECTORY(1),
        /// By partition.
        CENTROIDS(2),
        /// By the start of the writing transaction and the row's reference.
        QUEUE(3),
        /// By partition and reference.
        POSTINGS(4),
        /// By reference.
        LOCATIONS(5),
        /// By reference.
        ENTRIES(6);

        private final int tag;

        Section(int tag) {
            this.tag = tag;
        }
    }

    public VectorKeys(TableDescriptor table, IndexDescriptor index) {
        this(Keys.indexPrefix(table, index).toSlice());
    }

    public ByteSlice key(Section section) {
        return prefix.concat(ByteSlice.of(section.tag));
    }

    public ByteSlice key(Section section, ByteSlice reference) {
        return key(section).concat(reference);
    }

    public ByteSlice key(Section section, long number) {
        return key(section, number, ByteSlice.EMPTY);
    }

    public ByteSlice key(Section section, long number, ByteSlice reference) {
        ByteWriter out = new ByteWriter(PARTS_OFFSET + Long.BYTES + reference.length());
        out.putRaw(prefix);
        out.putByte(section.tag);
        out.putLong(number);
        out.putRaw(reference);
        return out.intoSlice();
    }

    public KeyRange range(Section section) {
        return KeyRange.prefix(key(section));
    }

    /// The keys of a section whose numbers are greater.
    public KeyRange after(Section section, long number) {
        return new KeyRange(key(section, number + 1), range(section).end());
    }

    public KeyRange entriesFrom(ByteSlice reference) {
        return new KeyRange(key(Section.ENTRIES, reference), range(Section.ENTRIES).end());
    }

    /// All keys that maintenance writes or deletes.
    public KeyRange maintained() {
        return new KeyRange(prefix, key(Section.ENTRIES));
    }

    /// The partition, version or timestamp in a key.
    public static long numberOf(ByteSlice key) {
        return key.getLong(PARTS_OFFSET);
    }

    public static ByteSlice referenceOf(ByteSlice key) {
        int tag = key.get(Keys.INDEX_PREFIX_BYTES);
        boolean hasNumber = tag == Section.QUEUE.tag || tag == Section.POSTINGS.tag;
        return key.slice(PARTS_OFFSET + (hasNumber ? Long.BYTES : 0));
    }
}
