package io.quorate.sql.session.setting;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.collation.CaseMapping;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// The value of `search_path`: a comma-separated list of identifiers.
public final class SearchPath {
    public static final String SETTING = "search_path";

    private SearchPath() {}

    /// Returns the form in which a path is stored: its names without quotes are in lower case.
    public static String toStored(String value) {
        return mapCapitalized(value, SearchPath::nameOf);
    }

    /// Returns the value that a stored path stands for. An older catalog may have a name with
    /// capitals and no quotes, which means the schema of that exact spelling if there is one.
    public static String ofStored(String value, Schema schema) {
        return mapCapitalized(
                value, name -> schema.hasNamespace(name) ? Identifiers.quote(name) : name);
    }

    /// Replaces the names that have capitals and no quotes. A path without any keeps its spacing.
    private static String mapCapitalized(String value, UnaryOperator<String> replace) {
        if (value.equals(CaseMapping.asciiLower(value))) {
            return value;
        }
        List<String> before = split(value);
        List<String> after =
                before.stream()
                        .map(each ->
                                each.startsWith("\"") || each.equals(nameOf(each))
                                        ? each
                                        : replace.apply(each))
                        .toList();
        return after.equals(before) ? value : String.join(", ", after);
    }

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

    /// The ASCII letters of an unquoted name are folded to lower case.
    private static String nameOf(String element) {
        if (element.length() > 1 && element.startsWith("\"") && element.endsWith("\"")) {
            return element.substring(1, element.length() - 1).replace("\"\"", "\"");
        }
        return CaseMapping.asciiLower(element);
    }
}
