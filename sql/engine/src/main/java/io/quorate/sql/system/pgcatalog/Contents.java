package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What computes the rows of each relation. A relation for which nothing is registered is empty: we
/// have no objects of its kind.
public final class Contents {
    private final Map<
                    String, Function<Shape, Function<SystemContext, Iterable<@Nullable Object[]>>>>
            makers = new LinkedHashMap<>();

    private final Map<String, SystemView.StoredRows> stored = new LinkedHashMap<>();
    private final Function<SystemContext, Definitions> definitions;

    public Contents(Function<SystemContext, Definitions> definitions) {
        this.definitions = definitions;
    }

    /// Fills in rows that show stored definitions.
    @FunctionalInterface
    public interface OfDefinitions {
        void fill(Schema schema, Definitions definitions, RowSet rows);
    }

    /// Fills in the rows of one relation.
    @FunctionalInterface
    public interface OfSchema {
        void fill(Schema schema, RowSet rows);
    }

    /// Fills in rows that depend on the session, too.
    @FunctionalInterface
    public interface OfSession {
        void fill(SystemContext context, RowSet rows);
    }

    /// Rows that follow from the schema alone; they are kept until another schema is asked for.
    public void ofSchema(String schemaName, String relation, OfSchema content) {
        ofSchema(schemaName, relation, content, _ -> {});
    }

    /// @param onRead runs at each scan, also if the rows are kept
    void ofSchema(
            String schemaName, String relation, OfSchema content, Consumer<SystemContext> onRead) {
        Function<SystemContext, Schema> schemaOf =
                context -> {
                    onRead.accept(context);
                    return context.schema();
                };
        put(schemaName, relation, shape -> new KeptRows<>(shape, schemaOf, content::fill)::rows);
    }

    /// Rows that are kept until the schema, or the reader's search path or formats, differ.
    public void ofDefinitions(String schemaName, String relation, OfDefinitions content) {
        put(
                schemaName,
                relation,
                shape ->
                        new KeptRows<>(
                                        shape,
                                        definitions,
                                        (shown, rows) ->
                                                content.fill(shown.names().schema(), shown, rows))
                                ::rows);
    }

    public void ofSession(String schemaName, String relation, OfSession content) {
        put(
                schemaName,
                relation,
                shape ->
                        context -> {
                            RowSet rows = new RowSet(shape, context.schema().database().name());
                            content.fill(context, rows);
                            return rows.rows(context);
                        });
    }

    /// Rows that follow the computed ones, if there are any.
    public void ofStorage(String schemaName, String relation, SystemView.StoredRows rows) {
        stored.put(schemaName + "." + relation, rows);
    }

    /// The view of that shape.
    public SystemView view(Shape shape) {
        var maker = makers.remove(shape.schema() + "." + shape.name());
        return new SystemView(
                shape.oid(),
                shape.schema(),
                shape.name(),
                shape.columns(),
                maker == null ? _ -> List.of() : maker.apply(shape),
                stored.remove(shape.schema() + "." + shape.name()));
    }

    /// To be called when all views are made.
    public void checkAllUsed() {
        Check.that(makers.isEmpty(), "each content has its relation: %s", makers.keySet());
        Check.that(stored.isEmpty(), "each content has its relation: %s", stored.keySet());
    }

    private void put(
            String schemaName,
            String relation,
            Function<Shape, Function<SystemContext, Iterable<@Nullable Object[]>>> maker) {
        var before = makers.put(schemaName + "." + relation, maker);
        Check.that(before == null, "%s is registered once", relation);
    }

    /// The rows for the key asked for last. Sessions share them and nobody changes them.
    private static final class KeptRows<K> {
        private final Shape shape;
        private final Function<SystemContext, K> keyOf;
        private final BiConsumer<K, RowSet> content;
        private final AtomicReference<@Nullable Kept> kept = new AtomicReference<>();

        private record Kept(Object key, RowSet rows) {}

        KeptRows(Shape shape, Function<SystemContext, K> keyOf, BiConsumer<K, RowSet> content) {
            this.shape = shape;
            this.keyOf = keyOf;
            this.content = content;
        }

        Iterable<@Nullable Object[]> rows(SystemContext context) {
            K key = keyOf.apply(context);
            Kept last = kept.get();
            if (last == null || !last.key().equals(key)) {
                String database = context.schema().database().name();
                RowSet rows =
                        last == null
                                ? new RowSet(shape, database)
                                : last.rows().successor(shape, database);
                content.accept(key, rows);
                last = new Kept(key, rows);
                kept.set(last);
            }
            return last.rows().rows(context);
        }
    }
}
