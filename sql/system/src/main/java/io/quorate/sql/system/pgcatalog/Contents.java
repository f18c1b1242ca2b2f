package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.system.view.CatalogListing;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import io.quorate.sql.system.view.ViewCache;
import io.quorate.sql.system.view.ViewKeys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// What computes the rows of each relation. A relation for which nothing is registered is empty, and
/// the manual must list it.
public final class Contents {
    private final Map<String, Function<Shape, SystemView.Rows>> makers = new LinkedHashMap<>();

    private final Map<String, SystemView.StoredRows> stored = new LinkedHashMap<>();
    private final Function<SystemContext, Definitions> definitions;
    private final ViewCache cache;

    public Contents(Function<SystemContext, Definitions> definitions, ViewCache cache) {
        this.cache = cache;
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
        put(schemaName, relation, shape -> cache.register(shape, schemaOf, content::fill));
    }

    /// Rows of a table of pg_catalog that can also list `quorate_internal`.
    public void ofListing(String relation, BiConsumer<CatalogListing, RowSet> content) {
        put(
                Schema.PG_CATALOG,
                relation,
                shape -> cache.register(shape, CatalogListing::of, content));
    }

    /// Rows that are kept until the schema, or the reader's search path or formats, differ.
    public void ofDefinitions(String schemaName, String relation, OfDefinitions content) {
        put(
                schemaName,
                relation,
                shape ->
                        cache.register(
                                shape,
                                definitions,
                                (shown, rows) ->
                                        content.fill(shown.names().schema(), shown, rows)));
    }

    public void ofSession(String schemaName, String relation, OfSession content) {
        put(
                schemaName,
                relation,
                shape ->
                        (context, scan) ->
                                RowSet.stream(
                                        shape, context, scan, rows -> content.fill(context, rows)));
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
                maker == null ? SystemView.NO_ROWS : maker.apply(shape),
                stored.remove(shape.schema() + "." + shape.name()),
                new ViewKeys(shape).all(),
                shape.traits());
    }

    /// To be called when all views are made.
    public void checkAllUsed() {
        Check.that(makers.isEmpty(), "each content has its relation: %s", makers.keySet());
        Check.that(stored.isEmpty(), "each content has its relation: %s", stored.keySet());
    }

    private void put(String schemaName, String relation, Function<Shape, SystemView.Rows> maker) {
        var before = makers.put(schemaName + "." + relation, maker);
        Check.that(before == null, "%s is registered once", relation);
    }
}
