package io.quorate.sql.inverted.opclass;

import io.quorate.common.check.Check;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A GiST operator class of ranges or of `btree_gist`. CREATE INDEX builds an inverted index for it, and an exclusion
/// constraint an ordered one.
///
/// @param inputType the oid of the type that it is the default for
public record GistClass(int oid, String name, int inputType) {
    private static final int FIRST_EXTENSION_OID = 13_960;

    /// Name and type oid. A class's oid follows from its place, so new ones go at the end.
    private static final String OF_EXTENSION =
            """
            oid 26, int2 21, int4 23, int8 20, float4 700, float8 701, timestamp 1114, \
            timestamptz 1184, time 1083, timetz 1266, date 1082, interval 1186, cash 790, \
            macaddr 829, text 25, bpchar 1042, bytea 17, numeric 1700, bit 1560, vbit 1562, \
            inet 869, cidr 650, uuid 2950, macaddr8 774, enum 3500, bool 16\
            """;

    public static final List<GistClass> ALL = all();

    private static List<GistClass> all() {
        List<GistClass> all = new ArrayList<>();
        all.add(new GistClass(10_078, "range_ops", RangeTypes.ANYRANGE.oid()));
        all.add(new GistClass(10_082, "multirange_ops", RangeTypes.ANYMULTIRANGE.oid()));
        int oid = FIRST_EXTENSION_OID;
        for (String each : OF_EXTENSION.split(", ", -1)) {
            String[] fields = each.split(" ", -1);
            all.add(new GistClass(oid, "gist_" + fields[0] + "_ops", Integer.parseInt(fields[1])));
            oid++;
        }
        return List.copyOf(all);
    }

    /// The default class of a type, installed or not; null if it has none.
    public static @Nullable GistClass of(SqlType type) {
        SqlType input =
                switch (type.kind()) {
                    case RANGE -> RangeTypes.ANYRANGE;
                    case MULTIRANGE -> RangeTypes.ANYMULTIRANGE;
                    case ENUM -> SqlType.ANYENUM;
                    case VARCHAR -> SqlType.TEXT;
                    default -> type;
                };
        return ALL.stream().filter(each -> each.inputType == input.oid()).findAny().orElse(null);
    }

    OperatorClass inverted() {
        SqlType input = Check.present(Types.builtIn(inputType), "the class is of a built-in type");
        return isOfExtension()
                ? new OperatorClass(
                        oid, OperatorClass.GIST, name, input, true, "btree_gist", new ScalarTerms())
                : new OperatorClass(
                        oid, OperatorClass.GIST, name, input, true, null, new RangeOps());
    }

    public boolean isOfExtension() {
        return oid >= FIRST_EXTENSION_OID;
    }
}
