package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The classes of the extensions `btree_gin` and `btree_gist`. A value is one term, and terms sort as their values do.
final class ScalarTerms implements TermExtractor {
    private static final int FIRST_OID = 13_900;

    /// A type's position here decides the oid of its class.
    private static final List<SqlType> TYPES =
            List.of(
                    SqlType.INT2,
                    SqlType.INT4,
                    SqlType.INT8,
                    SqlType.FLOAT4,
                    SqlType.FLOAT8,
                    SqlType.MONEY,
                    SqlType.OID,
                    SqlType.TIMESTAMP,
                    SqlType.TIMESTAMPTZ,
                    SqlType.TIME,
                    SqlType.TIMETZ,
                    SqlType.DATE,
                    SqlType.INTERVAL,
                    NetworkTypes.MACADDR,
                    NetworkTypes.INET,
                    NetworkTypes.CIDR,
                    SqlType.TEXT,
                    SqlType.VARCHAR,
                    SqlType.CHAR,
                    SqlType.BYTEA,
                    SqlType.BIT,
                    SqlType.VARBIT,
                    SqlType.NUMERIC,
                    NetworkTypes.MACADDR8,
                    SqlType.ANYENUM,
                    SqlType.UUID,
                    SqlType.NAME,
                    SqlType.BOOL,
                    SqlType.BPCHAR);

    static List<OperatorClass> classes() {
        List<OperatorClass> classes = new ArrayList<>();
        for (SqlType type : TYPES) {
            classes.add(
                    new OperatorClass(
                            FIRST_OID + classes.size(),
                            OperatorClass.GIN,
                            (type.isPolymorphic() ? "enum" : type.name()) + "_ops",
                            type,
                            true,
                            "btree_gin",
                            new ScalarTerms()));
        }
        return classes;
    }

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        terms.accept(termOf(type, value));
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        SqlType type = condition.indexedType();
        Function<ByteSlice, TermQuery> comparison = comparison(condition);
        if (comparison == null || !sharesOrder(type, condition.argumentType())) {
            return null;
        }
        return (argument, _) -> TermSearch.exact(comparison.apply(termOf(type, argument)));
    }

    private static @Nullable Function<ByteSlice, TermQuery> comparison(Condition condition) {
        String operator = condition.operator();
        if (operator.equals("=")) {
            return TermQuery::term;
        }
        if (!List.of("<", "<=", ">", ">=").contains(operator)) {
            return null;
        }
        boolean isInclusive = operator.endsWith("=");
        return operator.startsWith("<") == condition.indexedOnLeft()
                ? bound -> TermQuery.range(ByteSlice.EMPTY, isInclusive ? bound.successor() : bound)
                : bound -> TermQuery.range(isInclusive ? bound : bound.successor(), null);
    }

    /// Whether an argument can be encoded as a value of the column, and is compared as one.
    private static boolean sharesOrder(SqlType column, SqlType argument) {
        return (column.kind().isInteger() && argument.kind().isInteger())
                || (isPlainText(column) && isPlainText(argument))
                || (column.kind() == argument.kind() && Casts.isBinaryCoercible(column, argument));
    }

    private static boolean isPlainText(SqlType type) {
        return type.kind() == TypeKind.TEXT
                || type.kind() == TypeKind.VARCHAR
                || type.kind() == TypeKind.NAME;
    }

    static ByteSlice termOf(SqlType type, Object value) {
        ByteWriter out = new ByteWriter(16);
        write(type, value, out);
        return out.intoSlice();
    }

    /// Equal values give equal bytes. The common types are shorter than in [KeyEncoding], since a term needs no end.
    static void write(SqlType type, Object value, ByteWriter out) {
        if (type.kind().isInteger()) {
            writeInteger((Long) value, out);
        } else if (isPlainText(type)) {
            out.putRaw(((String) value).getBytes(StandardCharsets.UTF_8));
        } else {
            KeyEncoding.encode(type, value, out);
        }
    }

    /// The sign and the number of significant bytes, then those bytes.
    private static void writeInteger(long value, ByteWriter out) {
        int bytes = Long.BYTES - Long.numberOfLeadingZeros(value < 0 ? ~value : value) / Byte.SIZE;
        out.putByte(value < 0 ? 0x7f - bytes : 0x80 + bytes);
        for (int i = bytes - 1; i >= 0; i--) {
            out.putByte((int) (value >> (i * Byte.SIZE)) & 0xff);
        }
    }
}
