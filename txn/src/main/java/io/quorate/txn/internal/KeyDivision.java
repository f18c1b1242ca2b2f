package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// Cuts a range where its keys would be cut if they were numbers spread evenly. Where they are not, the
/// parts differ in size, and no more.
public final class KeyDivision {
    private static final int NUMBER_BYTES = 8;

    private KeyDivision() {}

    /// Up to `parts` ranges that make up the given one.
    ///
    /// @param last about the last key in the range
    public static List<KeyRange> divide(KeyRange range, ByteSlice last, int parts) {
        int common = 0;
        ByteSlice first = range.start();
        while (common < first.length()
                && common < last.length()
                && first.get(common) == last.get(common)) {
            common++;
        }
        long low = number(first, common);
        long step = Long.divideUnsigned(number(last, common) - low, parts);
        List<KeyRange> ranges = new ArrayList<>();
        KeyRange rest = range;
        for (int i = 1; i < parts && step != 0; i++) {
            ByteWriter border = new ByteWriter(common + NUMBER_BYTES);
            border.putRaw(last.slice(0, common));
            border.putLong(low + i * step);
            ByteSlice cut = border.toSlice();
            if (cut.compareTo(rest.start()) > 0 && rest.contains(cut)) {
                ranges.add(new KeyRange(rest.start(), cut));
                rest = new KeyRange(cut, rest.end());
            }
        }
        ranges.add(rest);
        return ranges;
    }

    /// The bytes from there on, as if zeros followed.
    private static long number(ByteSlice key, int from) {
        long number = 0;
        for (int i = from; i < from + NUMBER_BYTES; i++) {
            number = number << 8 | (i < key.length() ? key.get(i) & 0xff : 0);
        }
        return number;
    }
}
