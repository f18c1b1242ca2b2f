package io.quorate.sql.system.view;

import io.quorate.common.check.Check;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import java.util.LinkedHashMap;
import java.util.Map;

/// What `pg_type` says of the built-in types beyond what [SqlType] knows, from `types.tsv`.
public final class TypeTable {
    private final Map<Integer, Entry> byOid = new LinkedHashMap<>();

    /// @param byValue `typbyval`
    /// @param type `typtype`: `b` base, `p` pseudo
    /// @param align `typalign`
    /// @param storage `typstorage`: `p` plain, `x` extended, `m` main
    /// @param collation `pg_type.typcollation`
    /// @param element `typelem`
    public record Entry(
            boolean byValue,
            String type,
            String align,
            String storage,
            long collation,
            long element,
            Support support) {}

    /// The functions of a type, by oid, 0 for none.
    public record Support(
            long input,
            long output,
            long receive,
            long send,
            long modifierIn,
            long modifierOut,
            long subscript,
            long analyze) {}

    public TypeTable() {
        for (String[] row : ResourceLines.table(TypeTable.class, "types.tsv")) {
            byOid.put(
                    Integer.parseInt(row[0]),
                    new Entry(
                            row[2].equals("t"),
                            row[3],
                            row[4],
                            row[5],
                            Long.parseLong(row[6]),
                            Long.parseLong(row[7]),
                            new Support(
                                    Long.parseLong(row[8]),
                                    Long.parseLong(row[9]),
                                    Long.parseLong(row[10]),
                                    Long.parseLong(row[11]),
                                    Long.parseLong(row[12]),
                                    Long.parseLong(row[13]),
                                    Long.parseLong(row[14]),
                                    Long.parseLong(row[15]))));
        }
    }

    /// That of a user's enum.
    static final Entry ENUM =
            new Entry(true, "e", "i", "p", 0, 0, new Support(3506, 3507, 3532, 3533, 0, 0, 0, 0));

    /// That of a user's composite type.
    static final Entry COMPOSITE =
            new Entry(false, "c", "d", "x", 0, 0, new Support(2290, 2291, 2402, 2403, 0, 0, 0, 0));

    /// Its functions are those of `text`: clients ask only whether it has any.
    private static final Entry OF_EXTENSION =
            new Entry(false, "b", "i", "x", 0, 0, new Support(46, 47, 2414, 2415, 0, 0, 0, 0));

    /// Vectors have the storage `external`.
    private static final Entry OF_VECTOR =
            new Entry(false, "b", "i", "e", 0, 0, OF_EXTENSION.support());

    /// That of arrays of a user's type.
    public static Entry ofArray(long element) {
        return new Entry(
                false,
                "b",
                "i",
                "x",
                0,
                element,
                new Support(750, 751, 2400, 2401, 0, 0, 6179, 3816));
    }

    public Entry of(SqlType type) {
        SqlType element = type.element();
        if (type.kind() == TypeKind.ENUM) {
            return ENUM;
        }
        if (RangeTypes.isRangeOrMultirange(type) && !byOid.containsKey(type.oid())) {
            SqlType model =
                    of(RangeTypes.elementOf(type)).align().equals("d")
                            ? RangeTypes.INT8RANGE
                            : RangeTypes.INT4RANGE;
            return of(type.kind() == TypeKind.RANGE ? model : RangeTypes.multirangeOf(model));
        }
        if (type.kind() == TypeKind.CITEXT) {
            return of(SqlType.TEXT);
        }
        if (ExtensionTypes.has(type.oid())) {
            return ExtensionTypes.isVector(type) ? OF_VECTOR : OF_EXTENSION;
        }
        if (type.hasKnownFields()) {
            return COMPOSITE;
        }
        if (element != null && (Types.builtIn(element.oid()) == null || element.hasKnownFields())) {
            return ofArray(element.oid());
        }
        return Check.present(byOid.get(type.oid()), "types.tsv knows the type " + type.name());
    }
}
