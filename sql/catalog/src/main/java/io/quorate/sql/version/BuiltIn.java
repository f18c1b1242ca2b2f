package io.quorate.sql.version;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SqlType;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// The kinds of built-in objects, with the first cluster version of each object.
///
/// `released.tsv` lists the objects of earlier releases. Any other object has the newest version, so a new one needs no
/// entry.
public enum BuiltIn {
    /// By oid. Includes aggregates, window functions and trigger functions.
    FUNCTION,
    /// By oid.
    OPERATOR,
    /// By oid.
    TYPE,
    /// By lower-case name.
    SETTING,
    /// By name.
    EXTENSION;

    private static final Map<Key, Integer> RELEASED = readReleased();

    private record Key(BuiltIn kind, String id) {}

    /// 0 for a user's object, and for the binder's own functions, whose oids are negative.
    public int since(long oid) {
        return oid > 0 && oid < SqlType.FIRST_USER_OID ? since(Long.toString(oid)) : 0;
    }

    public int since(String name) {
        return RELEASED.getOrDefault(new Key(this, name), VersionRange.SUPPORTED.newest());
    }

    /// Whether it was added after the first cluster version in which users could create objects of its kind.
    public boolean postdatesUserObjects(long oid) {
        return switch (this) {
            case TYPE -> since(oid) > 2;
            case FUNCTION -> since(oid) > 3;
            case OPERATOR -> since(oid) > 4;
            case SETTING, EXTENSION -> false;
        };
    }

    String noun() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static Map<Key, Integer> readReleased() {
        Map<Key, Integer> versions = new HashMap<>();
        ResourceLines.of(BuiltIn.class, "released.tsv")
                .forEach(line -> addRow(line.split("\t", -1), versions));
        return Collections.unmodifiableMap(versions);
    }

    private static void addRow(String[] row, Map<Key, Integer> versions) {
        int since = Integer.parseInt(row[0]);
        BuiltIn kind = valueOf(row[1].toUpperCase(Locale.ROOT));
        for (String id : row[2].split(" ", -1)) {
            int dots = id.indexOf("..");
            if (dots < 0) {
                versions.put(new Key(kind, id), since);
            } else {
                IntStream.rangeClosed(
                                Integer.parseInt(id.substring(0, dots)),
                                Integer.parseInt(id.substring(dots + 2)))
                        .forEach(oid -> versions.put(new Key(kind, Integer.toString(oid)), since));
            }
        }
    }
}
