package io.quorate.sql.type;

import io.quorate.common.internal.TimestampLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of built-in types, by OID and by name. Filled once, immutable.
public final class Types {
    private static final long NORMAL_XIDS = (1L << 31) - 3;

    private static final Map<Integer, SqlType> BY_OID = new LinkedHashMap<>();
    private static final Map<String, SqlType> BY_NAME = new LinkedHashMap<>();

    /// The types of extensions. Their names belong to the schema that an extension is installed in.
    private static final List<SqlType> OF_EXTENSIONS =
            ExtensionTypes.ALL.stream()
                    .flatMap(type -> Stream.of(type, Objects.requireNonNull(SqlType.arrayOf(type))))
                    .toList();

    static {
        for (SqlType type : scalars()) {
            add(type);
        }
        for (SqlType type : scalars()) {
            SqlType array = SqlType.arrayOf(type);
            if (array != null) {
                add(array);
            }
        }
    }

    private Types() {}

    /// Every built-in type, arrays included, in the order of `pg_type` within each group.
    public static Collection<SqlType> all() {
        return List.copyOf(BY_OID.values());
    }

    /// A type that needs no descriptor: one that is built in, or an extension's.
    public static @Nullable SqlType byOid(int oid) {
        SqlType type = builtIn(oid);
        for (int i = 0; type == null && i < OF_EXTENSIONS.size(); i++) {
            type = OF_EXTENSIONS.get(i).oid() == oid ? OF_EXTENSIONS.get(i) : null;
        }
        return type;
    }

    /// A type that every database has.
    public static @Nullable SqlType builtIn(int oid) {
        return BY_OID.get(oid);
    }

    /// As [#byName], for the data files, which also name the types of extensions.
    public static @Nullable SqlType byNameWithExtensions(String name) {
        return OF_EXTENSIONS.stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElse(byName(name));
    }

    /// By `pg_type.typname`, such as `int4` or `_text`; SQL's spellings are [TypeNames]'.
    public static @Nullable SqlType byName(String name) {
        return BY_NAME.get(name);
    }

    private static void add(SqlType type) {
        BY_OID.put(type.oid(), type);
        BY_NAME.put(type.name(), type);
    }

    private static List<SqlType> scalars() {
        List<SqlType> types = new ArrayList<>();
        types.addAll(
                List.of(
                        SqlType.BOOL,
                        SqlType.BYTEA,
                        SqlType.CHAR,
                        SqlType.NAME,
                        SqlType.INT8,
                        SqlType.INT2,
                        SqlType.INT2VECTOR,
                        SqlType.INT4,
                        SqlType.REGPROC,
                        SqlType.TEXT,
                        SqlType.OID,
                        SqlType.TID,
                        SqlType.XID,
                        SqlType.CID,
                        SqlType.OIDVECTOR,
                        SqlType.JSON,
                        SqlType.XML,
                        SqlType.PG_NODE_TREE,
                        SqlType.FLOAT4,
                        SqlType.FLOAT8,
                        SqlType.UNKNOWN,
                        SqlType.MONEY,
                        SqlType.ACLITEM,
                        SqlType.BPCHAR,
                        SqlType.VARCHAR,
                        SqlType.DATE,
                        SqlType.TIME,
                        SqlType.TIMETZ,
                        SqlType.TIMESTAMP,
                        SqlType.TIMESTAMPTZ,
                        SqlType.INTERVAL,
                        SqlType.BIT,
                        SqlType.VARBIT,
                        SqlType.NUMERIC,
                        SqlType.REFCURSOR));
        types.addAll(
                List.of(
                        SqlType.REGPROCEDURE,
                        SqlType.REGOPER,
                        SqlType.REGOPERATOR,
                        SqlType.REGCLASS,
                        SqlType.REGTYPE,
                        SqlType.RECORD,
                        SqlType.ANY,
                        SqlType.ANYARRAY,
                        SqlType.VOID,
                        SqlType.CSTRING,
                        SqlType.ANYELEMENT,
                        SqlType.ANYNONARRAY,
                        SqlType.ANYENUM,
                        SqlType.UUID,
                        SqlType.PG_LSN,
                        SqlType.XID8,
                        SqlType.JSONB,
                        SqlType.JSONPATH,
                        SqlType.REGNAMESPACE,
                        SqlType.REGROLE,
                        SqlType.REGCONFIG,
                        SqlType.REGDICTIONARY,
                        SqlType.ANYCOMPATIBLE,
                        SqlType.ANYCOMPATIBLEARRAY,
                        SqlType.ANYCOMPATIBLENONARRAY,
                        RowTypes.EXPANDED_ELEMENT,
                        RowTypes.KEYWORD));
        types.addAll(NetworkTypes.all());
        types.addAll(SnapshotTypes.all());
        types.addAll(TextSearchTypes.all());
        types.addAll(RangeTypes.ranges());
        types.addAll(RangeTypes.multiranges());
        types.addAll(RangeTypes.pseudoTypes());
        return types;
    }

    /// The `xid` for an `xid8`. A transaction's `xid8` is a timestamp, whose low bits wrap within seconds. Its `xid`
    /// follows the timestamp's ordinal instead, and is a positive `integer`. A number that is no timestamp of the years
    /// 2004 to 2109 keeps its low 32 bits, as in PostgreSQL.
    public static long xid(long xid8) {
        boolean isTimestamp = xid8 >= 1L << 58 && xid8 < 1L << 60;
        return isTimestamp
                ? normalXid(TimestampLayout.ordinal(xid8))
                : Integer.toUnsignedLong((int) xid8);
    }

    /// A counter as an `xid` that fits `integer` and is none of the three special ids.
    public static long normalXid(long counter) {
        return 3 + counter % NORMAL_XIDS;
    }

    /// How many ids `xid` lies before `now`. An eighth of the cycle counts as later, and has a negative age.
    public static long xidAge(long xid, long now) {
        if (xid < 3) {
            // Catalogs show 0 as their frozen id, which monitors must not take for a coming
            // wraparound.
            return xid == 0 ? 0 : Integer.MAX_VALUE;
        }
        return Math.floorMod(now - xid + NORMAL_XIDS / 8, NORMAL_XIDS) - NORMAL_XIDS / 8;
    }
}
