package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.encoding.TypeText;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keys for people: `accounts/42` for a row, `accounts@accounts_name_idx/ann/…` for an index entry, and hexadecimal
/// for what cannot be decoded. A hash bucket precedes the values: `events/#3/42`.
public final class KeyText {
    /// The tag and the two numbers that may stand between the keys of a move marker.
    private static final int MOVE_NUMBERS_BYTES = 1 + 2 * Integer.BYTES;

    /// A wider `char(n)` is shown without its padding, which the key lacks and which can take megabytes.
    private static final int PADDED_TYPMOD_MAX = 1_024;

    private final Map<ByteSlice, Owner> byPrefix = new HashMap<>();
    private final SessionFormat format;

    private record Owner(TableDescriptor table, IndexDescriptor index) {}

    public KeyText(Collection<TableDescriptor> tables, SessionFormat format) {
        this.format = format;
        for (TableDescriptor table : tables) {
            IndexRecords.storedIndexes(table)
                    .forEach(index ->
                            byPrefix.put(
                                    Keys.ofIndex(table, index).start(), new Owner(table, index)));
        }
    }

    /// Whether a key is that of a row followed by that of another row, which marks a move between them.
    public boolean isMoveMarker(ByteSlice key) {
        Owner owner = ownerOf(key);
        if (owner == null || !owner.index().primary()) {
            return false;
        }
        IndexDescriptor index = owner.index();
        List<ColumnDescriptor> columns = owner.table().columnsOf(index);
        ByteReader in = new ByteReader(key);
        try {
            in.skip(Buckets.columnsOffset(index));
            // A hidden row id is a timestamp and a number.
            in.skip(owner.table().hasHiddenRowId() ? Long.BYTES + Integer.BYTES : 0);
            for (int i = 0; i < columns.size(); i++) {
                KeyParts.skip(columns.get(i).type(), index.orders().get(i), key, in);
            }
        } catch (CorruptBytes noRowKey) {
            return false;
        }
        ByteSlice rest = in.getRaw(in.remaining());
        return rest.startsWith(Keys.ROWS)
                || (rest.length() > MOVE_NUMBERS_BYTES
                        && rest.slice(MOVE_NUMBERS_BYTES).startsWith(Keys.ROWS));
    }

    private @Nullable Owner ownerOf(ByteSlice key) {
        return key.length() < Keys.INDEX_PREFIX_BYTES
                ? null
                : byPrefix.get(key.slice(0, Keys.INDEX_PREFIX_BYTES));
    }

    public String of(ByteSlice key) {
        return textOf(key, true);
    }

    /// As [#of], but a position just after a key, where a scan goes on, reads as that key.
    public String ofNearest(ByteSlice key) {
        return textOf(key, false);
    }

    private String textOf(ByteSlice key, boolean isExact) {
        Owner owner = ownerOf(key);
        if (owner == null) {
            return hex(key);
        }
        IndexDescriptor index = owner.index();
        StringBuilder text = new StringBuilder(owner.table().name());
        if (!index.primary()) {
            text.append('@').append(index.name());
        }
        List<ColumnDescriptor> columns =
                index.method().sortColumns(owner.table().columnsOf(index), index);
        ByteSlice rest = Keys.withoutPrefix(key);
        if (index.hashBuckets() > 0 && !rest.isEmpty()) {
            String bucket =
                    valueOf(Buckets.TYPE, ColumnOrder.ASCENDING, rest, new ByteReader(rest));
            if (bucket == null || key.length() < Buckets.PREFIX_BYTES) {
                return text + "/" + hex(rest);
            }
            text.append("/#").append(bucket);
            rest = Buckets.columnsOf(index, key);
        }
        int shown = 0;
        for (; shown < columns.size() && !rest.isEmpty(); shown++) {
            ByteReader in = new ByteReader(rest);
            String value = valueOf(columns.get(shown).type(), index.orders().get(shown), rest, in);
            if (value == null) {
                break;
            }
            text.append('/').append(value);
            rest = rest.slice(rest.length() - in.remaining());
        }
        boolean isWholeRow =
                index.primary() && shown == columns.size() && !owner.table().hasHiddenRowId();
        boolean isPadding = rest.equals(ByteSlice.wrap(new byte[rest.length()]));
        return rest.isEmpty() || (!isExact && (isWholeRow || isPadding))
                ? text.toString()
                : text + "/" + hex(rest);
    }

    /// One ascending key part. Of equal values that print differently it gives any.
    public static String ofValue(
            SqlType type, ColumnOrder order, ByteSlice part, SessionFormat format) {
        if (Collation.equalityOf(order.collation()) != null) {
            return hex(part);
        }
        try {
            Object value = KeyParts.decodeAscending(type, order, new ByteReader(part));
            return value == null ? "NULL" : TypeText.encode(type, value, format);
        } catch (CorruptBytes | QuorateException noValue) {
            return hex(part);
        }
    }

    /// Null for a border that lies between values, and for types whose keys do not tell their values.
    private @Nullable String valueOf(
            SqlType type, ColumnOrder order, ByteSlice bytes, ByteReader in) {
        if (!KeyParts.isExact(type, order)) {
            return null;
        }
        try {
            boolean isWide = type.kind() == TypeKind.BPCHAR && type.typmod() > PADDED_TYPMOD_MAX;
            Object value =
                    KeyParts.decode(
                            isWide ? type.withTypmod(Typmods.NONE) : type, order, bytes, in);
            String text = value == null ? "NULL" : TypeText.encode(type, value, format);
            // The border just after a string decodes with a zero byte, which no text may have.
            return text.indexOf(0) < 0 ? text : null;
        } catch (CorruptBytes | QuorateException noValue) {
            return null;
        }
    }

    private static String hex(ByteSlice bytes) {
        return "\\x" + HexFormat.of().formatHex(bytes.toByteArray());
    }
}
