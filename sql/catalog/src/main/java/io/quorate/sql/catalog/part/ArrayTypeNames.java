package io.quorate.sql.catalog.part;

import io.quorate.common.check.Check;
import io.quorate.sql.parse.lex.Lexer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// Derives the names of array types, which are not stored. As in PostgreSQL 15, an array has its element's name after
/// as many underscores as make it unique, cut to 63 bytes, and is renamed when a later type takes that name.
///
/// Only types with the same [stem][#stemOf] compete for names. Where further underscores would cut into the stem, the
/// name ends in the element's oid instead.
public final class ArrayTypeNames {
    /// Leaves room for two underscores.
    private static final int STEM_BYTES_MAX = Lexer.NAME_BYTES_MAX - 2;

    private final Set<String> taken = new HashSet<>();
    private final Map<String, Long> elementByArrayName = new HashMap<>();
    private final Map<Long, String> arrayNameByElement = new HashMap<>();

    private ArrayTypeNames() {}

    /// The beginning of a name, after its leading underscores. Most names are their own stem.
    public static String stemOf(String name) {
        int start = 0;
        while (name.startsWith("_", start)) {
            start++;
        }
        return Lexer.truncated(name.substring(start), STEM_BYTES_MAX);
    }

    /// Replays the creation of the types, and returns the name of the element's array.
    ///
    /// @param types by oid, the names in the element's schema that have its stem, including its own
    public static String of(long element, SortedMap<Long, String> types) {
        ArrayTypeNames names = new ArrayTypeNames();
        types.forEach(names::addType);
        return Check.present(
                names.arrayNameByElement.get(element), "the types include the element");
    }

    private void addType(long oid, String name) {
        taken.add(name);
        Long displaced = elementByArrayName.remove(name);
        if (displaced != null) {
            nameArray(displaced, name);
        }
        nameArray(oid, name);
    }

    private void nameArray(long element, String base) {
        String name = freeName(element, base);
        taken.add(name);
        elementByArrayName.put(name, element);
        arrayNameByElement.put(element, name);
    }

    private String freeName(long element, String base) {
        String stem = stemOf(base);
        for (int underscores = 1; underscores < Lexer.NAME_BYTES_MAX; underscores++) {
            String name = Lexer.truncated("_".repeat(underscores) + base);
            if (!stemOf(name).equals(stem)) {
                break;
            }
            if (!taken.contains(name)) {
                return name;
            }
        }
        String suffix = "_" + element;
        return Lexer.truncated("_" + base, Lexer.NAME_BYTES_MAX - suffix.length()) + suffix;
    }
}
