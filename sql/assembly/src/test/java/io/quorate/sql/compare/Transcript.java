package io.quorate.sql.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Writes a server's messages as the session scripts have them: notices first, then rows or the tag.
final class Transcript {
    private final List<String> lines = new ArrayList<>();
    private final List<String> rows = new ArrayList<>();

    void clear() {
        lines.clear();
        rows.clear();
    }

    void row(String row) {
        rows.add(row);
    }

    void complete(String tag) {
        lines.addAll(rows.isEmpty() ? List.of(tag) : rows);
        rows.clear();
    }

    /// A notice or an error, by the protocol's field codes.
    void report(Map<Character, String> fields) {
        lines.add(fields.get('V') + " " + fields.get('C') + ": " + fields.get('M'));
        if (fields.containsKey('D')) {
            lines.add("DETAIL: " + fields.get('D'));
        }
        if (fields.containsKey('H')) {
            lines.add("HINT: " + fields.get('H'));
        }
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
