package io.quorate.sql.plpgsql;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.exec.spill.RowCodec;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.plpgsql.syntax.Header;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes a [Part] and its outcome, between nodes of one release. The bytes begin with a list of types, to which the rest refers by
/// number, so they are read without a schema.
final class PartCodec {
    private PartCodec() {}

    /// Null if one of its types cannot be encoded.
    static @Nullable ByteSlice encode(Part part) {
        Writer writer = new Writer();
        writer.header(part.procedure().header());
        writer.out.putString(part.procedure().signature());
        writer.out.putString(part.procedure().precedence().name());
        writer.out.putVarInt(part.command());
        writer.variables(part.variables());
        writer.list(part.columns(), writer::column);
        writer.list(part.rounds(), row -> writer.rows.write(row, writer.out));
        return writer.finish();
    }

    /// Null if one of its types cannot be encoded.
    static @Nullable ByteSlice encode(Part.Outcome outcome) {
        Writer writer = new Writer();
        writer.variables(outcome.variables());
        writer.out.putVarInt(outcome.rounds());
        writer.optional(outcome.last(), writer.out::putVarInt);
        return writer.finish();
    }

    static Part decodePart(String source, ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        Reader reader = new Reader(in);
        return new Part(
                new Part.Procedure(
                        reader.header(),
                        in.getString(),
                        source,
                        Variables.Precedence.valueOf(in.getString())),
                in.getVarInt(),
                reader.variables(),
                reader.list(reader::column),
                reader.rounds());
    }

    static Part.Outcome decodeOutcome(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        return new Part.Outcome(
                new Reader(in).variables(),
                in.getVarInt(),
                in.getBoolean() ? in.getVarInt() : null);
    }

    private static final class Writer {
        final ByteWriter out = new ByteWriter();
        final RowCodec rows = new RowCodec();

        void header(Header header) {
            out.putString(header.kind().name());
            out.putString(header.name());
            list(header.parameters(), this::parameter);
            type(header.result());
            out.putBoolean(header.returnsSet());
            collation(header.collation());
        }

        void parameter(Header.Parameter parameter) {
            out.putString(parameter.name());
            type(parameter.type());
            out.putBoolean(parameter.isInput());
            out.putBoolean(parameter.isOutput());
        }

        void variables(Activation.State state) {
            rows.write(state.values(), out);
            for (int i = 0; i < state.values().length; i++) {
                optional(state.declared()[i], this::type);
                optional(state.shapes()[i], this::type);
            }
            out.putVarLong(state.rowCount());
        }

        void type(BodyType type) {
            out.putVarInt(rows.numberOf(type.type()));
            out.putVarLong(type.domain());
            list(type.fields(), this::column);
            collation(type.collation());
        }

        void column(OutputColumn column) {
            out.putString(column.name());
            out.putVarInt(rows.numberOf(column.type()));
            out.putLong(column.tableOid());
            out.putInt(column.columnNumber());
            DeclaredType declared = column.declared();
            out.putVarLong(declared.domain());
            list(declared.fields(), this::column);
            out.putString(declared.collation().strength().name());
            collation(declared.collation().collation());
            collation(declared.collation().rival());
            out.putBoolean(declared.hidesLocale());
        }

        void collation(@Nullable Collation collation) {
            out.putBoolean(collation != null);
            if (collation != null) {
                out.putVarLong(collation.oid());
                optional(collation.locale(), locale -> out.putString(locale.encoded()));
            }
        }

        <T> void list(List<T> items, Consumer<T> writer) {
            out.putVarInt(items.size());
            items.forEach(writer);
        }

        <T> void optional(@Nullable T value, Consumer<T> writer) {
            out.putBoolean(value != null);
            if (value != null) {
                writer.accept(value);
            }
        }

        /// A `record` may have fields here, which no stored type has.
        static void writeType(SqlType type, ByteWriter all) {
            DescriptorCodec.writeType(type, all);
            if (type.oid() == SqlType.RECORD.oid()) {
                all.putVarInt(type.fields().size());
                for (SqlType.Field field : type.fields()) {
                    all.putVarInt(field.number());
                    all.putString(field.name());
                    writeType(field.type(), all);
                }
            }
        }

        /// Null unless the types are read back as they are.
        @Nullable ByteSlice finish() {
            ByteWriter all = new ByteWriter();
            List<SqlType> types = rows.types();
            all.putVarInt(types.size());
            types.forEach(type -> writeType(type, all));
            all.putRaw(out.intoSlice());
            ByteSlice bytes = all.intoSlice();
            return new Reader(new ByteReader(bytes)).types.equals(types) ? bytes : null;
        }
    }

    private static final class Reader {
        final ByteReader in;
        final List<SqlType> types;
        final RowCodec rows;

        Reader(ByteReader in) {
            this.in = in;
            types = list(this::sqlType);
            rows = new RowCodec(types);
        }

        SqlType sqlType() {
            SqlType type = DescriptorCodec.readType(in);
            List<SqlType.Field> fields =
                    type.oid() == SqlType.RECORD.oid()
                            ? list(() ->
                                    new SqlType.Field(in.getVarInt(), in.getString(), sqlType()))
                            : List.of();
            return fields.isEmpty() ? type : RoutineTypes.record(fields);
        }

        Header header() {
            return new Header(
                    Header.Kind.valueOf(in.getString()),
                    in.getString(),
                    list(this::parameter),
                    type(),
                    in.getBoolean(),
                    collation());
        }

        Header.Parameter parameter() {
            return new Header.Parameter(in.getString(), type(), in.getBoolean(), in.getBoolean());
        }

        Activation.State variables() {
            @Nullable Object[] values = rows.read(in);
            @Nullable BodyType[] declared = new BodyType[values.length];
            @Nullable BodyType[] shapes = new BodyType[values.length];
            for (int i = 0; i < values.length; i++) {
                declared[i] = in.getBoolean() ? type() : null;
                shapes[i] = in.getBoolean() ? type() : null;
            }
            return new Activation.State(values, declared, shapes, in.getVarLong());
        }

        List<@Nullable Object[]> rounds() {
            return list(() -> rows.read(in));
        }

        BodyType type() {
            return new BodyType(
                    types.get(in.getVarInt()), in.getVarLong(), list(this::column), collation());
        }

        OutputColumn column() {
            return new OutputColumn(
                    in.getString(),
                    types.get(in.getVarInt()),
                    in.getLong(),
                    in.getInt(),
                    declared());
        }

        DeclaredType declared() {
            return new DeclaredType(
                    in.getVarLong(),
                    list(this::column),
                    new Derivation(
                            Derivation.Strength.valueOf(in.getString()), collation(), collation()),
                    in.getBoolean());
        }

        @Nullable Collation collation() {
            return in.getBoolean()
                    ? new Collation(
                            in.getVarLong(),
                            in.getBoolean() ? IcuLocale.decode(in.getString()) : null)
                    : null;
        }

        <T> List<T> list(Supplier<T> reader) {
            List<T> items = new ArrayList<>();
            for (int left = in.getCount(); left > 0; left--) {
                items.add(reader.get());
            }
            return items;
        }
    }
}
