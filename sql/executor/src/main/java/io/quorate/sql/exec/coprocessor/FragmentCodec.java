package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.RuntimeFilter;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Fragments as bytes: a version, then the fields in the order of the records
/// (docs/internals/rpc.md).
public final class FragmentCodec {
    private static final int VERSION = 1;

    /// Has key filters behind the filter.
    private static final int WITH_KEY_FILTERS = 2;

    private static final int KEY = 1;
    private static final int STORED = 2;
    private static final int CTID = 3;
    private static final int XMIN = 4;
    private static final int ROWS = 1;
    private static final int GROUPS = 2;
    private static final int SAMPLE = 3;
    private static final int ROWS_BY_COMPUTED = 4;

    /// Has the needed long values and the computed keys before the rest of [#ROWS].
    private static final int ROWS_WITH_REFERENCES = 5;

    private final ExprCodec expressions;

    public FragmentCodec(Functions functions) {
        expressions = new ExprCodec(functions);
    }

    /// Its arguments have been replaced by their values.
    public static ByteSlice write(Fragment fragment) {
        ByteWriter out = new ByteWriter(256);
        out.putByte(fragment.keyFilters().isEmpty() ? VERSION : WITH_KEY_FILTERS);
        ExprCodec.writeTypes(fragment.keyTypes(), out);
        out.putVarInt(fragment.columns().size());
        for (ColumnSource column : fragment.columns()) {
            ExprCodec.writeType(column.type(), out);
            switch (column) {
                case ColumnSource.Key key -> {
                    out.putByte(KEY);
                    out.putVarInt(key.position());
                }
                case ColumnSource.Derived derived ->
                        out.putByte(
                                switch (derived.column()) {
                                    case CTID -> CTID;
                                    case XMIN -> XMIN;
                                });
                case ColumnSource.Stored stored -> {
                    out.putByte(STORED);
                    out.putVarInt(stored.columnId());
                    ByteSlice missing = stored.missing();
                    out.putBoolean(missing != null);
                    if (missing != null) {
                        out.putBytes(missing);
                    }
                }
            }
        }
        ExprCodec.writeAll(fragment.filter(), out);
        if (!fragment.keyFilters().isEmpty()) {
            out.putVarInt(fragment.keyFilters().size());
            for (RuntimeFilter each : fragment.keyFilters()) {
                out.putVarInt(each.slot());
                out.putBytes(each.keys());
            }
        }
        switch (fragment.output()) {
            case Fragment.Output.Rows rows -> writeRows(rows, out);
            case Fragment.Output.Groups groups -> writeGroups(groups, out);
            case Fragment.Output.Sample sample -> {
                out.putByte(SAMPLE);
                out.putLong(sample.seed());
                out.putLong(sample.lotEnd());
            }
        }
        return out.toSlice();
    }

    private static void writeRows(Fragment.Output.Rows rows, ByteWriter out) {
        if (!rows.needed().isAll()) {
            out.putByte(ROWS_WITH_REFERENCES);
            rows.needed().write(out);
            ExprCodec.writeAll(rows.computed(), out);
        } else if (rows.computed().isEmpty()) {
            out.putByte(ROWS);
        } else {
            out.putByte(ROWS_BY_COMPUTED);
            ExprCodec.writeAll(rows.computed(), out);
        }
        out.putVarInt(rows.slots().size());
        rows.slots().forEach(out::putVarInt);
        out.putVarInt(rows.order().size());
        for (SortKey key : rows.order()) {
            out.putVarInt(key.slot());
            ExprCodec.writeType(key.type(), out);
            out.putBoolean(key.descending());
            out.putBoolean(key.nullsFirst());
        }
        out.putVarLong(rows.limit());
    }

    private static void writeGroups(Fragment.Output.Groups groups, ByteWriter out) {
        out.putByte(GROUPS);
        ExprCodec.writeAll(groups.keys(), out);
        out.putVarInt(groups.calls().size());
        for (Fragment.Call call : groups.calls()) {
            out.putInt(call.aggregate());
            ExprCodec.writeTypes(call.argumentTypes(), out);
            ExprCodec.writeType(call.resultType(), out);
            ExprCodec.writeAll(call.arguments(), out);
            Expr filter = call.filter();
            ExprCodec.writeAll(filter == null ? List.of() : List.of(filter), out);
        }
    }

    public Fragment read(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION && version != WITH_KEY_FILTERS) {
            throw new CorruptBytes("a fragment of version " + version);
        }
        List<SqlType> keyTypes = ExprCodec.readTypes(in);
        List<ColumnSource> columns = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            SqlType type = ExprCodec.readType(in);
            int kind = in.getByte();
            columns.add(
                    switch (kind) {
                        case KEY -> new ColumnSource.Key(in.getVarInt(), type);
                        case CTID -> new ColumnSource.Derived(VersionColumn.CTID);
                        case XMIN -> new ColumnSource.Derived(VersionColumn.XMIN);
                        case STORED ->
                                new ColumnSource.Stored(
                                        in.getVarInt(),
                                        type,
                                        in.getBoolean() ? in.getBytes() : null);
                        default -> throw new CorruptBytes("a column of kind " + kind);
                    });
        }
        List<Expr> filter = expressions.readAll(in);
        List<RuntimeFilter> keyFilters = new ArrayList<>();
        for (int left = version == WITH_KEY_FILTERS ? in.getCount() : 0; left > 0; left--) {
            keyFilters.add(new RuntimeFilter(in.getVarInt(), in.getBytes()));
        }
        int kind = in.getByte();
        Fragment.Output output =
                switch (kind) {
                    case ROWS -> readRows(NeededValues.ALL, List.of(), in);
                    case ROWS_BY_COMPUTED ->
                            readRows(NeededValues.ALL, expressions.readAll(in), in);
                    case ROWS_WITH_REFERENCES ->
                            readRows(NeededValues.read(in), expressions.readAll(in), in);
                    case GROUPS -> readGroups(in);
                    case SAMPLE -> new Fragment.Output.Sample(in.getLong(), in.getLong());
                    default -> throw new CorruptBytes("an output of kind " + kind);
                };
        in.expectEnd();
        return new Fragment(keyTypes, columns, filter, keyFilters, output);
    }

    private static Fragment.Output readRows(
            NeededValues needed, List<Expr> computed, ByteReader in) {
        List<Integer> slots = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            slots.add(in.getVarInt());
        }
        List<SortKey> order = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            order.add(
                    new SortKey(
                            in.getVarInt(),
                            ExprCodec.readType(in),
                            in.getBoolean(),
                            in.getBoolean()));
        }
        return new Fragment.Output.Rows(slots, order, computed, in.getVarLong(), needed);
    }

    private Fragment.Output readGroups(ByteReader in) {
        List<Expr> keys = expressions.readAll(in);
        List<Fragment.Call> calls = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            int aggregate = in.getInt();
            List<SqlType> argumentTypes = ExprCodec.readTypes(in);
            SqlType resultType = ExprCodec.readType(in);
            List<Expr> arguments = expressions.readAll(in);
            List<Expr> filter = expressions.readAll(in);
            calls.add(
                    new Fragment.Call(
                            aggregate,
                            argumentTypes,
                            resultType,
                            arguments,
                            filter.isEmpty() ? null : filter.getFirst()));
        }
        return new Fragment.Output.Groups(keys, calls);
    }
}
