package io.quorate.sql.upgrade;

import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.type.SessionFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the domains of the columns of views that were stored without them, before an upgrade or
/// in a backup. The row type of a view checks only the recorded domains.
public final class ViewDomainsUpgrade implements JobSource {
    private static final Logger log = LoggerFactory.getLogger(ViewDomainsUpgrade.class);

    private final SchemaManager schemas;
    private final Binder binder;
    private final BooleanSupplier runsHere;

    /// The views of each database that are known to be complete. Owned by the scheduler's thread.
    private final Map<Long, PersistentTreeMap<Long, ViewDescriptor>> checked = new HashMap<>();

    public ViewDomainsUpgrade(SchemaManager schemas, Binder binder, BooleanSupplier runsHere) {
        this.schemas = schemas;
        this.binder = binder;
        this.runsHere = runsHere;
    }

    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        if (catalog == null
                || !runsHere.getAsBoolean()
                || !ClusterFeature.VIEW_DOMAINS.isActive(schemas.env())) {
            return List.of();
        }
        checked.keySet().removeIf(database -> catalog.database(database) == null);
        List<Due> due = new ArrayList<>();
        for (DatabaseDescriptor database : catalog.databases()) {
            PersistentTreeMap<Long, ViewDescriptor> views = catalog.objects(database.oid()).views();
            List<ViewDescriptor> changed = new ArrayList<>();
            for (Change<Long, ViewDescriptor> change :
                    views.changesSince(
                            checked.getOrDefault(database.oid(), PersistentTreeMap.empty()))) {
                ViewDescriptor view = change.after();
                if (view != null) {
                    changed.add(view);
                }
            }
            if (changed.isEmpty() || completed(changed, catalog.schema(database.oid())).isEmpty()) {
                checked.put(database.oid(), views);
            } else {
                due.add(new Due("view domains " + database.oid(), () -> run(database.oid())));
            }
        }
        return due;
    }

    private void run(long database) {
        schemas.inBackground(publisher ->
                publisher.publish(change -> {
                    if (change.working().database(database) != null) {
                        Schema schema = change.working().schema(database);
                        completed(schema.views(), schema)
                                .forEach(view -> change.put(database, view));
                    }
                }));
    }

    /// Returns the views that lack domains, with those domains.
    private List<ViewDescriptor> completed(Collection<ViewDescriptor> views, Schema schema) {
        if (schema.types().stream().noneMatch(TypeDescriptor.DomainType.class::isInstance)) {
            return List.of();
        }
        List<ViewDescriptor> completed = new ArrayList<>();
        for (ViewDescriptor view : views) {
            List<ViewColumn> columns =
                    view.hasDomains() ? view.columns() : boundColumns(view, schema);
            if (!columns.equals(view.columns())) {
                completed.add(view.withColumns(columns));
            }
        }
        return completed;
    }

    private List<ViewColumn> boundColumns(ViewDescriptor view, Schema schema) {
        List<OutputColumn> outputs;
        try {
            outputs =
                    binder.definitions(new BindContext(schema, List.of(), SessionFormat.DEFAULT))
                            .query(view.query())
                            .columns();
        } catch (QuorateException error) {
            log.info("a view does not bind view={} reason=\"{}\"", view.name(), error.message());
            return view.columns();
        }
        List<ViewColumn> columns = new ArrayList<>();
        for (ViewColumn column : view.columns()) {
            columns.add(column.withDomain(outputs.get(columns.size()).declared().domain()));
        }
        return columns;
    }
}
