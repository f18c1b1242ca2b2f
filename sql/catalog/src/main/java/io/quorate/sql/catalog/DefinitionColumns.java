package io.quorate.sql.catalog;

import io.quorate.sql.parse.lex.BackslashStrings;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Shows the SQL text in system views to a session with `standard_conforming_strings` off, so that
/// the text keeps its meaning when the session sends it back.
public final class DefinitionColumns {
    private static final Set<String> ROUTINE_BODIES = Set.of("prosrc", "routine_definition");

    private static final Map<String, Set<String>> BY_VIEW =
            Map.ofEntries(
                    Map.entry("pg_proc", ROUTINE_BODIES),
                    Map.entry("routines", ROUTINE_BODIES),
                    Map.entry("pg_views", Set.of("definition")),
                    Map.entry("pg_matviews", Set.of("definition")),
                    Map.entry("pg_indexes", Set.of("indexdef")),
                    Map.entry("pg_policies", Set.of("qual", "with_check")),
                    Map.entry("pg_publication_tables", Set.of("rowfilter")),
                    Map.entry("columns", Set.of("column_default", "generation_expression")),
                    Map.entry("check_constraints", Set.of("check_clause")),
                    Map.entry("domains", Set.of("domain_default")),
                    Map.entry("parameters", Set.of("parameter_default")),
                    Map.entry("triggers", Set.of("action_condition", "action_statement")),
                    Map.entry("views", Set.of("view_definition")));

    private final SystemView view;
    private final Set<String> names;

    private DefinitionColumns(SystemView view, Set<String> names) {
        this.view = view;
        this.names = names;
    }

    /// Returns null if the rows of the view need no change.
    ///
    /// @param settings looks up a setting of the session
    public static @Nullable DefinitionColumns of(
            SystemView view, Function<String, @Nullable String> settings) {
        Set<String> names = BY_VIEW.get(view.name());
        return names != null && "off".equals(settings.apply(BackslashStrings.SETTING))
                ? new DefinitionColumns(view, names)
                : null;
    }

    /// Returns a changed copy of a row, since caches share the rows.
    public @Nullable Object[] show(@Nullable Object[] row) {
        @Nullable Object[] shown = row.clone();
        for (int i = 0; i < view.columns().size(); i++) {
            String name = view.columns().get(i).name();
            if (shown[i] instanceof String text && names.contains(name)) {
                shown[i] =
                        ROUTINE_BODIES.contains(name)
                                ? BackslashStrings.forBothModes(text)
                                : BackslashStrings.fromStandard(text);
            }
        }
        return shown;
    }
}
