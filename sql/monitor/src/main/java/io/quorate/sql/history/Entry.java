package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// What one subject, such as a statement or a key, did in some time. Entries with equal keys add up.
///
/// @param owner the role that may read it without `pg_read_all_stats`, or [#ANY_ROLE]
/// @param detail describes the subject. A sum has the detail and owner of the entry with the higher peak, or else of the later one
/// @param peak the longest single duration in microseconds; 0 in a series without one
/// @param sums the first is the weight: where room is short, the lightest entries give way
record Entry(ByteSlice key, long owner, ByteSlice detail, long peak, List<Long> sums) {
    static final long ANY_ROLE = 0;
    static final Comparator<Entry> HEAVIEST_FIRST =
            Comparator.comparingLong(Entry::weight).reversed().thenComparing(Entry::key);

    /// An entry that has no owner or detail yet.
    static Entry of(ByteSlice key, long peak, Long... sums) {
        return new Entry(key, ANY_ROLE, ByteSlice.EMPTY, peak, List.of(sums));
    }

    /// 0 for a position that the release which wrote the entry did not have.
    long sum(int position) {
        return position < sums.size() ? sums.get(position) : 0;
    }

    long weight() {
        return sum(0);
    }

    Entry plus(Entry later) {
        Long[] added = new Long[Math.max(sums.size(), later.sums.size())];
        Arrays.setAll(added, i -> sum(i) + later.sum(i));
        return (peak > later.peak ? this : later).withSums(List.of(added));
    }

    Entry withSums(List<Long> others) {
        return new Entry(key, owner, detail, peak, others);
    }

    Entry withDetail(ByteSlice other) {
        return new Entry(key, owner, other, peak, sums);
    }

    /// A copy that does not keep alive the message or file that its bytes came from.
    Entry detached() {
        return new Entry(
                ByteSlice.wrap(key.toByteArray()),
                owner,
                ByteSlice.wrap(detail.toByteArray()),
                peak,
                sums);
    }

    /// Its encoded size.
    int bytes() {
        int bytes =
                ByteWriter.sizeOf(key)
                        + ByteWriter.varLongBytes(owner)
                        + ByteWriter.sizeOf(detail)
                        + ByteWriter.varLongBytes(peak)
                        + ByteWriter.varLongBytes(sums.size());
        for (long sum : sums) {
            bytes += ByteWriter.varLongBytes(sum);
        }
        return bytes;
    }

    /// Shortens a text for a detail.
    static String cut(String text, int codePointsMax) {
        return text.codePointCount(0, text.length()) <= codePointsMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, codePointsMax)) + " ...";
    }
}
