package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SnapshotTypes;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The forms of a snapshot: the text `xmin:xmax:id,…`, and in binary the number of ids, xmin, xmax and the ids.
final class XidSnapshotForm extends ValueForm<XidSnapshot> {
    @Override
    public XidSnapshot parse(String text) {
        String[] parts = text.split(":", 3);
        Supplier<QuorateException> invalid =
                () -> TypeErrors.invalidSyntax(SnapshotTypes.PG_SNAPSHOT, text);
        if (parts.length < 3) {
            throw invalid.get();
        }
        String list = parts[2];
        XidSnapshot.reserve(list.chars().filter(each -> each == ',').count());
        try {
            List<Long> ids = new ArrayList<>();
            for (int from = 0; from < list.length(); ) {
                Cancellation.step();
                int comma = list.indexOf(',', from);
                int end = comma < 0 ? list.length() : comma;
                ids.add(idOf(list.substring(from, end)));
                from = end + 1;
            }
            return checked(idOf(parts[0]), idOf(parts[1]), ids, invalid);
        } catch (NumberFormatException _) {
            throw invalid.get();
        }
    }

    private static long idOf(String digits) {
        return Long.parseUnsignedLong(digits.stripLeading());
    }

    /// Drops repeated ids.
    private static XidSnapshot checked(
            long xmin, long xmax, List<Long> ids, Supplier<QuorateException> invalid) {
        if (xmin == 0 || Long.compareUnsigned(xmin, xmax) > 0) {
            throw invalid.get();
        }
        List<Long> distinct = new ArrayList<>();
        long last = xmin;
        for (Long id : ids) {
            if (Long.compareUnsigned(id, last) < 0 || Long.compareUnsigned(id, xmax) >= 0) {
                throw invalid.get();
            }
            if (distinct.isEmpty() || id != last) {
                distinct.add(id);
            }
            last = id;
        }
        return new XidSnapshot(xmin, xmax, List.copyOf(distinct));
    }

    @Override
    public String format(XidSnapshot value) {
        return value.toString();
    }

    @Override
    public void write(XidSnapshot value, ByteWriter out) {
        out.putInt(value.running().size());
        out.putLong(value.xmin());
        out.putLong(value.xmax());
        value.running().forEach(out::putLong);
    }

    @Override
    public XidSnapshot read(ByteReader in) {
        Supplier<QuorateException> invalid =
                () -> TypeErrors.invalidBinary("invalid external pg_snapshot data");
        int count = in.getInt();
        long xmin = in.getLong();
        long xmax = in.getLong();
        if (count < 0 || count > in.remaining() / Long.BYTES) {
            throw invalid.get();
        }
        XidSnapshot.reserve(count);
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.getLong());
        }
        return checked(xmin, xmax, ids, invalid);
    }

    @Override
    public void writeKey(XidSnapshot value, ByteWriter out) {
        write(value, out);
    }

    @Override
    public XidSnapshot readKey(ByteReader in) {
        return read(in);
    }

    /// The order of the binary forms, which SQL does not offer.
    @Override
    public int compare(XidSnapshot left, XidSnapshot right) {
        return bytesOf(left).compareTo(bytesOf(right));
    }

    private ByteSlice bytesOf(XidSnapshot value) {
        ByteWriter out = new ByteWriter();
        write(value, out);
        return out.intoSlice();
    }
}
