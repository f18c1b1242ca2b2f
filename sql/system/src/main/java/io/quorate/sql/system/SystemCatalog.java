package io.quorate.sql.system;

import io.quorate.common.metrics.Metrics;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.system.cluster.ClusterFamily;
import io.quorate.sql.system.cluster.ConnectionFamily;
import io.quorate.sql.system.cluster.LockFamily;
import io.quorate.sql.system.cluster.TimeZoneFamily;
import io.quorate.sql.system.informationschema.InformationColumns;
import io.quorate.sql.system.informationschema.InformationPrivileges;
import io.quorate.sql.system.informationschema.InformationRoutines;
import io.quorate.sql.system.informationschema.InformationSchema;
import io.quorate.sql.system.informationschema.InformationTypes;
import io.quorate.sql.system.informationschema.InformationUsage;
import io.quorate.sql.system.pgcatalog.CatalogNames;
import io.quorate.sql.system.pgcatalog.ClassFamily;
import io.quorate.sql.system.pgcatalog.CollationFamily;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.pgcatalog.DependFamily;
import io.quorate.sql.system.pgcatalog.IndexFamily;
import io.quorate.sql.system.pgcatalog.LargeObjectFamily;
import io.quorate.sql.system.pgcatalog.ListingFamily;
import io.quorate.sql.system.pgcatalog.ObjectIndex;
import io.quorate.sql.system.pgcatalog.PartitionFamily;
import io.quorate.sql.system.pgcatalog.PolicyFamily;
import io.quorate.sql.system.pgcatalog.RoleFamily;
import io.quorate.sql.system.pgcatalog.RoutineNames;
import io.quorate.sql.system.pgcatalog.SequenceFamily;
import io.quorate.sql.system.pgcatalog.TextSearchFamily;
import io.quorate.sql.system.pgcatalog.TriggerFamily;
import io.quorate.sql.system.pgcatalog.TypeFamily;
import io.quorate.sql.system.pgcatalog.UsageFamily;
import io.quorate.sql.system.replication.PublicationCatalogs;
import io.quorate.sql.system.routine.RoutineFamily;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.Shape;
import io.quorate.sql.system.view.TypeTable;
import io.quorate.sql.system.view.ViewCache;
import io.quorate.sql.type.SessionFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The system's own relations and the functions over them.
///
/// What a relation looks like stands in the files `*.relations`, which list all of PostgreSQL's. What is
/// in it is computed by the family of its kind. To fill a relation, register its content with the
/// family.
public final class SystemCatalog {
    /// Built when a database first needs them.
    private final Map<PostgresVersion, Views> byVersion = new ConcurrentHashMap<>();

    private final Metrics metrics;
    private final Functions functions;
    private final ViewCache cache;
    private final Function<PostgresVersion, List<SystemView>> ofNode;
    private final Consumer<Contents> stored;
    private final RoutineNames routines;

    private final Binder binder;

    /// @param cacheBytesMax the limit of the [ViewCache]
    /// @param ofNode gives the views that read the running node, and bring their own columns
    /// @param stored registers the contents that are read from the cluster
    public SystemCatalog(
            Metrics metrics,
            Functions functions,
            long cacheBytesMax,
            Function<PostgresVersion, List<SystemView>> ofNode,
            Consumer<Contents> stored) {
        binder = new Binder(functions);
        routines = new RoutineNames(functions);
        cache = new ViewCache(metrics, cacheBytesMax);
        this.metrics = metrics;
        this.functions = functions;
        this.ofNode = ofNode;
        this.stored = stored;
    }

    public Schema.SystemViews views() {
        return viewsOf(PostgresVersion.DEFAULT);
    }

    private Views viewsOf(PostgresVersion version) {
        return byVersion.computeIfAbsent(version, this::build);
    }

    private Views build(PostgresVersion version) {
        List<SystemView> more = new ArrayList<>(ofNode.apply(version));
        more.add(MetricsView.of(metrics));

        List<Shape> shapes = new ArrayList<>(Shape.read(Schema.PG_CATALOG, version));
        shapes.addAll(Shape.read(Oids.INFORMATION_SCHEMA, version));
        List<Shape> internal = new ArrayList<>();
        for (SystemView view : more) {
            (view.schema().equals(Oids.INTERNAL_SCHEMA) ? internal : shapes)
                    .add(new Shape(view.schema(), view.name(), view.oid(), view.columns()));
        }
        Contents contents =
                new Contents(
                        context ->
                                definitions(
                                        context.schema(),
                                        context.searchPath().get(),
                                        context.format().get()),
                        cache);
        TypeTable types = new TypeTable();
        RoleFamily.register(contents);
        new ClassFamily(
                        shapes,
                        internal,
                        version,
                        types,
                        schema -> definitions(schema, List.of(), SessionFormat.DEFAULT))
                .register(contents);
        IndexFamily indexes = new IndexFamily(types, functions.operators());
        indexes.register(contents);
        new TypeFamily(types, indexes).register(contents);
        CollationFamily.register(contents);
        new RoutineFamily(functions).register(contents);
        new ClusterFamily().register(contents, version);
        ConnectionFamily.register(contents);
        LockFamily.register(contents);
        UsageFamily.register(contents);
        SequenceFamily.register(contents);
        LargeObjectFamily.register(contents);
        TriggerFamily.register(
                contents, (schema, path) -> definitions(schema, path, SessionFormat.DEFAULT));
        PolicyFamily.register(contents);
        PublicationCatalogs.register(contents);
        stored.accept(contents);
        DependFamily.register(contents);
        PartitionFamily.register(contents);
        TimeZoneFamily.register(contents);
        TextSearchFamily.register(contents);
        new StatisticsView(routines).register(contents);
        new ListingFamily(shapes).register(contents);
        new InformationSchema(shapes).register(contents);
        new InformationColumns(shapes).register(contents);
        InformationPrivileges.register(contents);
        InformationRoutines.register(contents);
        InformationTypes.register(contents);
        InformationUsage.register(contents);
        Views views = new Views();
        shapes.forEach(shape -> views.add(contents.view(shape)));
        more.forEach(views::add);
        contents.checkAllUsed();
        return views;
    }

    /// The system relations of one version of PostgreSQL.
    private final class Views implements Schema.SystemViews {
        private final Map<String, SystemView> byName = new TreeMap<>();
        private final Map<Long, SystemView> byOid = new TreeMap<>();

        void add(SystemView view) {
            byName.put(view.schema() + "." + view.name(), view);
            byOid.put(view.oid(), view);
        }

        @Override
        public @Nullable SystemView find(String schema, String name) {
            return byName.get(schema + "." + name);
        }

        @Override
        public @Nullable SystemView find(long oid) {
            return byOid.get(oid);
        }

        @Override
        public Collection<SystemView> all() {
            return Collections.unmodifiableCollection(byName.values());
        }

        @Override
        public Schema.SystemViews in(PostgresVersion version) {
            return viewsOf(version);
        }
    }

    /// Calls a function over the catalog, such as `pg_get_indexdef` or `format_type`.
    public @Nullable Object call(
            String function,
            @Nullable Object[] arguments,
            Schema schema,
            List<String> searchPath,
            SessionFormat format) {
        return new Answers(names(schema, searchPath), definitions(schema, searchPath, format))
                .call(function, arguments);
    }

    /// Returns the names behind the `reg…` types in one schema.
    public CatalogNames names(Schema schema, List<String> searchPath) {
        return new CatalogNames(new ObjectIndex(schema), routines, searchPath);
    }

    private Definitions definitions(Schema schema, List<String> searchPath, SessionFormat format) {
        CatalogNames names = names(schema, searchPath);
        return new Definitions(names, format.withNames(names).withTransactionMicros(0), binder);
    }
}
