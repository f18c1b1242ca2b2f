package io.quorate.sql.function.json;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.json.path.PathSearch;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The rows of a JSON_TABLE, before its columns are computed. Each is a record of the values of the variables, followed
/// by an item and its ordinal for each path. Both are NULL for a path that has no part in the row.
///
/// @param types of the arguments: the document, a description of the paths, then the variables' names and values in turn
/// @param failsOnError whether the error of a path fails the statement; otherwise the path has no items
public record JsonTableRows(RowPath root, int pathCount, boolean failsOnError, List<SqlType> types)
        implements Implementation {
    private static final int VARIABLES = 2;

    /// @param field the position of its item in the record; the ordinal follows
    public record RowPath(JsonPath path, int field, List<RowPath> nested) {}

    @Override
    public @Nullable Object call(CallContext context, @Nullable Object[] arguments) {
        if (!(arguments[0] instanceof Json document)) {
            return null;
        }
        List<TypedDatum> blank = new ArrayList<>();
        for (int i = VARIABLES + 1; i < arguments.length; i += 2) {
            blank.add(new TypedDatum(types.get(i), arguments[i]));
        }
        for (int i = 0; i < pathCount; i++) {
            blank.add(new TypedDatum(SqlType.JSONB, null));
            blank.add(new TypedDatum(SqlType.INT4, null));
        }
        PathVariables variables = PathVariables.of(types, arguments, VARIABLES, context.format());
        return new Cursor(
                root,
                document,
                blank,
                (path, item) -> items(variables.search(path, item, context)));
    }

    private List<Json> items(PathSearch search) {
        try {
            return search.items();
        } catch (QuorateException error) {
            if (failsOnError || !JsonSearches.isHandled(error)) {
                throw error;
            }
            return List.of();
        }
    }

    /// The rows of one path: an outer join of each item with the union of the nested paths' rows.
    private static final class Cursor implements Iterator<List<TypedDatum>> {
        private final RowPath path;
        private final List<TypedDatum> parent;
        private final BiFunction<JsonPath, Json, List<Json>> search;
        private final Iterator<Json> items;

        /// The nested paths that still have rows for the current item.
        private final Deque<Cursor> pending = new ArrayDeque<>();

        private long ordinal;

        Cursor(
                RowPath path,
                Json document,
                List<TypedDatum> parent,
                BiFunction<JsonPath, Json, List<Json>> search) {
            this.path = path;
            this.parent = parent;
            this.search = search;
            items = search.apply(path.path(), document).iterator();
        }

        @Override
        public boolean hasNext() {
            return !pending.isEmpty() || items.hasNext();
        }

        @Override
        public List<TypedDatum> next() {
            Cancellation.step();
            if (pending.isEmpty()) {
                Json item = items.next();
                List<TypedDatum> own = new ArrayList<>(parent);
                own.set(path.field(), new TypedDatum(SqlType.JSONB, item));
                own.set(path.field() + 1, new TypedDatum(SqlType.INT4, ++ordinal));
                for (RowPath nested : path.nested()) {
                    Cursor rows = new Cursor(nested, item, own, search);
                    if (rows.hasNext()) {
                        pending.add(rows);
                    }
                }
                if (pending.isEmpty()) {
                    return own;
                }
            }
            List<TypedDatum> row = pending.getFirst().next();
            if (!pending.getFirst().hasNext()) {
                pending.removeFirst();
            }
            return row;
        }
    }
}
