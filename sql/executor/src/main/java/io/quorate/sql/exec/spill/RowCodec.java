package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonBytes;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.numeric.Numeric;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Rows as bytes of a temporary file. Each value says what it is, so that a step need not know the types
/// of its input: a tag, then the value as [ValueEncoding] has it, after its length where that varies.
///
/// Types inside of arrays and records are numbers in a list that stays in memory: the bytes are read by
/// a codec with the same list. Values without such types are also a wire format: [ShuffleOutput] sends them to
/// other nodes, which may run an earlier release.
public final class RowCodec {
    /// Of tags and values.
    static final int VERSION = 1;

    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int LONG = 3;
    private static final int TEXT = 4;
    private static final int FLOAT = 5;
    private static final int DOUBLE = 6;
    private static final int NUMERIC = 7;
    private static final int BYTES = 8;
    private static final int UUID = 9;
    private static final int INTERVAL = 10;
    private static final int JSON = 11;
    private static final int PATH = 12;
    private static final int ARRAY = 13;
    private static final int RECORD = 14;
    private static final int TIMETZ = 15;
    private static final int BITS = 16;
    private static final int TYPED = 17;
    private static final int LONG_VALUE = 18;
    private static final int SHUFFLED_LONG_VALUE = 19;

    private final List<SqlType> types;
    private final ByteWriter part = new ByteWriter();

    /// The readers that its long values refer to by number; null unless the codec is [#local].
    private @Nullable List<LongValueReader> readers;

    /// Whether it writes long values as references that other nodes can read.
    private boolean sendsReferences;

    /// The reader for such references; null unless the codec is [#receiving].
    private @Nullable LongValueReader receiver;

    public RowCodec() {
        this(List.of());
    }

    /// @param types those of the codec whose rows it reads
    public RowCodec(List<SqlType> types) {
        this.types = new ArrayList<>(types);
    }

    /// Returns a codec whose rows only it reads. It leaves long values unread.
    static RowCodec local() {
        RowCodec codec = new RowCodec();
        codec.readers = new ArrayList<>(0);
        return codec;
    }

    /// Returns a codec that writes rows for other nodes. It leaves long values unread.
    static RowCodec sending() {
        RowCodec codec = new RowCodec();
        codec.sendsReferences = true;
        return codec;
    }

    /// Returns a codec that reads the rows of a [#sending] one.
    static RowCodec receiving(LongValueReader reader) {
        RowCodec codec = new RowCodec();
        codec.receiver = reader;
        return codec;
    }

    /// The types that its rows refer to by number.
    public List<SqlType> types() {
        return List.copyOf(types);
    }

    public void write(@Nullable Object[] row, ByteWriter out) {
        out.putVarInt(row.length);
        for (Object value : row) {
            put(value, out);
        }
    }

    public @Nullable Object[] read(ByteReader in) {
        @Nullable Object[] row = new Object[in.getCount()];
        for (int i = 0; i < row.length; i++) {
            row[i] = get(in);
        }
        return row;
    }

    private void put(@Nullable Object value, ByteWriter out) {
        switch (value) {
            case null -> out.putByte(NULL);
            case Boolean flag -> out.putByte(flag ? TRUE : FALSE);
            case Long number -> {
                out.putByte(LONG);
                out.putVarLong(number << 1 ^ number >> 63);
            }
            case String text -> {
                out.putByte(TEXT);
                out.putString(text);
            }
            case Float _ -> stored(FLOAT, SqlType.FLOAT4, value, out);
            case Double _ -> stored(DOUBLE, SqlType.FLOAT8, value, out);
            case Numeric _ -> stored(NUMERIC, SqlType.NUMERIC, value, out);
            case UUID _ -> stored(UUID, SqlType.UUID, value, out);
            case Interval _ -> stored(INTERVAL, SqlType.INTERVAL, value, out);
            case BitString _ -> stored(BITS, SqlType.VARBIT, value, out);
            case ZonedTime _ -> stored(TIMETZ, SqlType.TIMETZ, value, out);
            case ByteSlice bytes -> {
                out.putByte(BYTES);
                out.putBytes(bytes);
            }
            case Json json -> {
                out.putByte(JSON);
                JsonBytes.write(json, out);
            }
            case JsonPath path -> {
                out.putByte(PATH);
                out.putString(path.toString());
            }
            case SqlArray array -> {
                out.putByte(ARRAY);
                putArray(array, out);
            }
            case List<?> record -> {
                out.putByte(RECORD);
                putRecord(record, out);
            }
            case TypedValue typed -> putTyped(typed, out);
            case LongValue stored -> putLongValue(stored, out);
            default ->
                    throw Check.unreachable(
                            "a row has values of SQL types, not " + value.getClass().getName());
        }
    }

    private @Nullable Object get(ByteReader in) {
        int tag = in.getByte();
        return switch (tag) {
            case NULL -> null;
            case FALSE -> false;
            case TRUE -> true;
            case LONG -> {
                long number = in.getVarLong();
                yield number >>> 1 ^ -(number & 1);
            }
            case TEXT -> in.getString();
            case FLOAT -> ValueEncoding.decode(SqlType.FLOAT4, in.getBytes());
            case DOUBLE -> ValueEncoding.decode(SqlType.FLOAT8, in.getBytes());
            case NUMERIC -> ValueEncoding.decode(SqlType.NUMERIC, in.getBytes());
            case UUID -> ValueEncoding.decode(SqlType.UUID, in.getBytes());
            case INTERVAL -> ValueEncoding.decode(SqlType.INTERVAL, in.getBytes());
            case BITS -> ValueEncoding.decode(SqlType.VARBIT, in.getBytes());
            case TIMETZ -> ValueEncoding.decode(SqlType.TIMETZ, in.getBytes());
            // A copy, or the value would keep its whole block in memory.
            case BYTES -> ByteSlice.wrap(in.getBytes().toByteArray());
            case JSON -> JsonBytes.readNext(in);
            case PATH -> JsonPath.parseStored(in.getString());
            case ARRAY -> getArray(in);
            case RECORD -> getRecord(in);
            case LONG_VALUE ->
                    LongValue.readReference(
                            in,
                            Check.present(readers, "the codec is local").get(in.getVarInt()),
                            types.get(in.getVarInt()));
            case SHUFFLED_LONG_VALUE ->
                    LongValue.readReference(
                            in,
                            Check.present(receiver, "the codec is receiving"),
                            DescriptorCodec.readType(in));
            case TYPED -> {
                SqlType type = types.get(in.getVarInt());
                yield ValueEncoding.decode(type, in.getBytes());
            }
            default -> throw new CorruptBytes("a value starts with " + tag);
        };
    }

    private void putLongValue(LongValue value, ByteWriter out) {
        if (sendsReferences) {
            out.putByte(SHUFFLED_LONG_VALUE);
            DescriptorCodec.writeType(value.type(), out);
            value.writeReference(out);
            return;
        }
        if (readers == null) {
            put(value.get(), out);
            return;
        }
        if (!readers.contains(value.reader())) {
            readers.add(value.reader());
        }
        out.putByte(LONG_VALUE);
        out.putVarInt(readers.indexOf(value.reader()));
        out.putVarInt(numberOf(value.type()));
        value.writeReference(out);
    }

    private void putTyped(TypedValue value, ByteWriter out) {
        out.putByte(TYPED);
        out.putVarInt(numberOf(value.type()));
        part.clear();
        ValueEncoding.encode(value.type(), value, part);
        out.putBytes(part.toSlice());
    }

    private void stored(int tag, SqlType type, Object value, ByteWriter out) {
        out.putByte(tag);
        part.clear();
        ValueEncoding.encode(type, value, part);
        out.putVarInt(part.length());
        out.putRaw(part.backingArray(), 0, part.length());
    }

    private void putArray(SqlArray array, ByteWriter out) {
        out.putVarInt(numberOf(array.elementType()));
        out.putByte(array.dimensions());
        for (int i = 0; i < array.dimensions(); i++) {
            out.putInt(array.length(i));
            out.putInt(array.lowerBound(i));
        }
        out.putVarInt(array.size());
        for (int i = 0; i < array.size(); i++) {
            put(array.get(i), out);
        }
    }

    private SqlArray getArray(ByteReader in) {
        SqlType elementType = types.get(in.getVarInt());
        int[] lengths = new int[in.getByte()];
        int[] lows = new int[lengths.length];
        for (int i = 0; i < lengths.length; i++) {
            lengths[i] = in.getInt();
            lows[i] = in.getInt();
        }
        @Nullable Object[] elements = new Object[in.getCount()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = get(in);
        }
        return new SqlArray(elementType, lengths, lows, elements);
    }

    private void putRecord(List<?> record, ByteWriter out) {
        out.putVarInt(record.size());
        for (Object each : record) {
            TypedDatum field = (TypedDatum) each;
            put(field.name(), out);
            out.putVarInt(numberOf(field.type()));
            put(field.unresolved(), out);
        }
    }

    private List<TypedDatum> getRecord(ByteReader in) {
        int count = in.getCount();
        List<TypedDatum> record = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String name = (String) get(in);
            SqlType type = types.get(in.getVarInt());
            record.add(new TypedDatum(name, type, get(in)));
        }
        return record;
    }

    /// Adds a type to the list unless it is there. There are few, and the last ones come again.
    public int numberOf(SqlType type) {
        for (int i = types.size() - 1; i >= 0; i--) {
            if (types.get(i).equals(type)) {
                return i;
            }
        }
        types.add(type);
        return types.size() - 1;
    }
}
