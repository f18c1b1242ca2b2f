package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A view: a query that stands for a table where it is read.
///
/// @param checkOption of WITH CHECK OPTION
/// @param updatable whether rows can be changed through it
/// @param isSecurityBarrier whether a reader's conditions apply only after the view's own
/// @param isSecurityInvoker whether its query needs the reader's privileges instead of the owner's
/// @param triggers by name, the order in which they fire
public record ViewDescriptor(
        long oid,
        String schema,
        String name,
        List<ViewColumn> columns,
        StoredQuery query,
        CheckOption checkOption,
        boolean updatable,
        boolean isSecurityBarrier,
        boolean isSecurityInvoker,
        List<TriggerDescriptor> triggers)
        implements Relation, CatalogObject.InSchema {
    /// Which new rows a change through the view may make.
    public enum CheckOption {
        /// Any.
        NONE,
        /// Those that the view's own condition shows.
        LOCAL,
        /// Those that it shows.
        CASCADED
    }

    public ViewDescriptor {
        columns = List.copyOf(columns);
        triggers = List.copyOf(triggers);
    }

    @Override
    public String kind() {
        return "view";
    }

    /// @param updatable whether it is a column of the table that changes through the view are about
    /// @param collation null for the default
    /// @param domain its [declared oid][DeclaredDomains]; 0 before cluster version 8
    public record ViewColumn(
            String name,
            SqlType type,
            boolean updatable,
            @Nullable Collation collation,
            long domain)
            implements RelationColumn {
        public ViewColumn(String name, SqlType type, boolean updatable) {
            this(name, type, updatable, null, 0);
        }

        public ViewColumn withType(SqlType newType) {
            return new ViewColumn(name, newType, updatable, collation, domain);
        }

        public ViewColumn withDomain(long newDomain) {
            return new ViewColumn(name, type, updatable, collation, newDomain);
        }

        @Override
        public boolean notNull() {
            return false;
        }

        public ViewColumn renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(ViewColumn::type, ids::type)
                    .map(ViewColumn::collation, ids::collation)
                    .map(ViewColumn::domain, ids::id)
                    .build();
        }
    }

    public boolean hasDomains() {
        return columns.stream().anyMatch(column -> column.domain() != 0);
    }

    /// Open to changes of those columns that say so.
    public ViewDescriptor withUpdatable(List<ViewColumn> newColumns) {
        return RecordCopy.of(this)
                .set(ViewDescriptor::columns)
                .to(newColumns)
                .set(ViewDescriptor::updatable)
                .to(true)
                .build();
    }

    public ViewDescriptor withColumns(List<ViewColumn> newColumns) {
        return RecordCopy.of(this).set(ViewDescriptor::columns).to(newColumns).build();
    }

    @Override
    public ViewDescriptor withName(String newSchema, String newName) {
        return RecordCopy.of(this)
                .set(ViewDescriptor::schema)
                .to(newSchema)
                .set(ViewDescriptor::name)
                .to(newName)
                .build();
    }

    public ViewDescriptor withQuery(StoredQuery newQuery) {
        return RecordCopy.of(this).set(ViewDescriptor::query).to(newQuery).build();
    }

    public ViewDescriptor withTriggers(List<TriggerDescriptor> newTriggers) {
        return RecordCopy.of(this).set(ViewDescriptor::triggers).to(newTriggers).build();
    }

    public boolean hasInsteadTrigger(TriggerDescriptor.Event event) {
        return triggers.stream()
                .anyMatch(each ->
                        each.timing() == TriggerDescriptor.Timing.INSTEAD_OF
                                && each.events().contains(event));
    }

    /// A table with its oid, name, columns and triggers, and without storage. It stands for the view wherever triggers are
    /// defined or fired.
    public TableDescriptor asTable() {
        List<ColumnDescriptor> all = new ArrayList<>();
        for (ViewColumn column : columns) {
            all.add(
                    new ColumnDescriptor(
                                    all.size() + 1,
                                    column.name(),
                                    column.type(),
                                    false,
                                    null,
                                    ColumnDescriptor.Identity.NONE,
                                    null)
                            .withCollation(column.collation())
                            .withDomain(column.domain()));
        }
        return new TableDraft(oid, schema, name)
                .columns(all)
                .primary(new IndexDescriptor(oid, 1, name, true, true, List.of(), null))
                .triggers(triggers)
                .build();
    }

    @Override
    public ViewDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(ViewDescriptor::oid, ids::id)
                .mapEach(ViewDescriptor::columns, each -> each.renumbered(ids))
                .map(ViewDescriptor::query, old -> old.renumbered(ids))
                .mapEach(ViewDescriptor::triggers, each -> each.renumbered(ids))
                .build();
    }
}
