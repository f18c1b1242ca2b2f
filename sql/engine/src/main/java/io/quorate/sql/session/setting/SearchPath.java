package io.quorate.sql.session.setting;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The value of `search_path`: a comma-separated list of identifiers.
final class SearchPath {
    private SearchPath() {}

    /// The listed schemas that exist and that the role may use, each once. The temporary schema comes first unless it is listed.
    ///
    /// @param role also what `"$user"` stands for
    /// @param hasTemporary false to leave the temporary schema out
    static List<String> resolve(String value, Principal role, Schema schema, boolean hasTemporary) {
        String user = RoleDirectory.name(role.schema(), role.oid());
        List<String> names = split(value).stream().map(SearchPath::nameOf).toList();
        Set<String> path = new LinkedHashSet<>();
        String temporary = hasTemporary ? schema.temporaryNamespace() : null;
        if (temporary != null && !names.contains(Schema.TEMPORARY)) {
            path.add(temporary);
        }
        for (String listed : names) {
            String name = listed.equals("$user") ? user : listed;
            if (name.equals(Schema.TEMPORARY) && temporary != null) {
                path.add(temporary);
            } else if ((hasTemporary || !Schema.isTemporary(name))
                    && schema.hasNamespace(name)
                    && role.hasOnSchema(Right.USAGE, name)) {
                path.add(name);
            }
        }
        return List.copyOf(path);
    }

    private static List<String> split(String value) {
        List<String> elements = new ArrayList<>();
        boolean quoted = false;
        int start = 0;
        for (int i = 0; i < value.length(); i++) {
            quoted ^= value.charAt(i) == '"';
            if (value.charAt(i) == ',' && !quoted) {
                elements.add(value.substring(start, i).strip());
                start = i + 1;
            }
        }
        elements.add(value.substring(start).strip());
        return elements;
    }

    /// An unquoted name is folded to lower case.
    private static String nameOf(String element) {
        if (element.length() > 1 && element.startsWith("\"") && element.endsWith("\"")) {
            return element.substring(1, element.length() - 1).replace("\"\"", "\"");
        }
        return element.toLowerCase(Locale.ROOT);
    }
}
