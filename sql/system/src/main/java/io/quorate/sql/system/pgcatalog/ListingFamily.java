package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/// The views of pg_catalog that show by name what its tables hold by oid: pg_tables, pg_views,
/// pg_indexes and pg_sequences.
public final class ListingFamily {
    private final List<Shape> systemRelations;

    public ListingFamily(List<Shape> systemRelations) {
        this.systemRelations = List.copyOf(systemRelations);
    }

    public void register(Contents contents) {
        contents.ofSchema(PG_CATALOG, "pg_tables", this::tables);
        contents.ofDefinitions(PG_CATALOG, "pg_views", this::views);
        contents.ofDefinitions(PG_CATALOG, "pg_matviews", this::materializedViews);
        contents.ofDefinitions(PG_CATALOG, "pg_indexes", this::indexes);
        contents.ofSession(PG_CATALOG, "pg_sequences", this::sequences);
    }

    private void tables(Schema schema, RowSet rows) {
        for (Shape shape : rows.subjects().among(systemRelations, Shape::oid)) {
            if (shape.table()) {
                table(rows, shape.schema(), shape.name()).set("hasindexes", false);
            }
        }
        for (TableDescriptor table : rows.subjects().tables()) {
            if (table.query() == null) {
                table(rows, table.schema(), table.name())
                        .set("tableowner", RoleFamily.ownerName(schema, table.oid()))
                        .set("hastriggers", !table.triggers().isEmpty())
                        .set("rowsecurity", table.rowSecurity().isEnabled())
                        .set("hasindexes", !ClassFamily.visibleIndexes(table).isEmpty());
            }
        }
    }

    private RowSet.Row table(RowSet rows, String schemaName, String name) {
        return rows.row()
                .set("schemaname", schemaName)
                .set("tablename", name)
                .set("tableowner", RoleDirectory.SUPERUSER_NAME)
                .set("hasrules", false)
                .set("hastriggers", false)
                .set("rowsecurity", false);
    }

    /// The system's own are computed, so that no definition can be shown.
    private void views(Schema schema, Definitions definitions, RowSet rows) {
        for (Shape shape : rows.subjects().among(systemRelations, Shape::oid)) {
            if (!shape.table()) {
                rows.row()
                        .set("schemaname", shape.schema())
                        .set("viewname", shape.name())
                        .set("viewowner", RoleDirectory.SUPERUSER_NAME);
            }
        }
        for (ViewDescriptor view : rows.subjects().views()) {
            if (!rows.admits("schemaname", view.schema())
                    || !rows.admits("viewname", view.name())) {
                continue;
            }
            rows.row()
                    .set("schemaname", view.schema())
                    .set("viewname", view.name())
                    .set("viewowner", RoleFamily.ownerName(schema, view.oid()))
                    .set("definition", definitions.view(view.oid(), false));
        }
    }

    private void materializedViews(Schema schema, Definitions definitions, RowSet rows) {
        for (TableDescriptor table : schema.tables()) {
            MaterializedQuery query = table.query();
            if (query != null) {
                rows.row()
                        .set("schemaname", table.schema())
                        .set("matviewname", table.name())
                        .set("matviewowner", RoleFamily.ownerName(schema, table.oid()))
                        .set("hasindexes", !ClassFamily.visibleIndexes(table).isEmpty())
                        .set("ispopulated", query.populated())
                        .set("definition", definitions.view(table.oid(), false));
            }
        }
    }

    private void indexes(Schema schema, Definitions definitions, RowSet rows) {

        for (TableDescriptor table : rows.subjects().tables()) {
            if (!rows.admits("schemaname", table.schema())
                    || !rows.admits("tablename", table.name())) {
                continue;
            }
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                rows.row()
                        .set("schemaname", table.schema())
                        .set("tablename", table.name())
                        .set("indexname", index.name())
                        .set(
                                "indexdef",
                                Check.present(
                                        definitions.index(index.oid(), 0, false),
                                        "the index is one of this schema"));
            }
        }
    }

    private void sequences(SystemContext context, RowSet rows) {
        Schema schema = context.schema();
        Principal reader = Principal.of(context);
        List<SequenceDescriptor> listed =
                schema.sequences().stream()
                        .filter(each ->
                                rows.admits("schemaname", each.schema())
                                        && rows.admits("sequencename", each.name()))
                        .toList();
        Predicate<SequenceDescriptor> mayRead =
                each ->
                        reader.has(Right.SELECT, Securable.of(each))
                                || reader.has(Right.USAGE, Securable.of(each));
        Iterator<SequencePosition> positions =
                context.positions().apply(listed.stream().filter(mayRead).toList()).iterator();
        for (SequenceDescriptor sequence : listed) {
            SequencePosition at = mayRead.test(sequence) ? positions.next() : null;
            rows.row()
                    .set("last_value", at != null && at.called() ? (Long) at.value() : null)
                    .set("schemaname", sequence.schema())
                    .set("sequencename", sequence.name())
                    .set("sequenceowner", RoleFamily.ownerName(schema, sequence.oid()))
                    .set("data_type", sequence.type().oid())
                    .set("start_value", sequence.start())
                    .set("min_value", sequence.minimum())
                    .set("max_value", sequence.maximum())
                    .set("increment_by", sequence.increment())
                    .set("cycle", sequence.cycles())
                    .set("cache_size", sequence.cache());
        }
    }
}
