package io.quorate.sql.session.transaction;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.plan.PhysicalPlan;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The schema in which a session's statements look up names and privileges.
public final class VisibleSchema {
    private final ActiveTransaction active;
    private final SchemaGuard guard;
    private final SchemaManager schemas;
    private final TemporaryObjects temporary;

    /// Replaces the schema during [#withCatalog].
    private @Nullable Catalog substitute;

    VisibleSchema(
            ActiveTransaction active,
            SchemaGuard guard,
            SchemaManager schemas,
            TemporaryObjects temporary) {
        this.active = active;
        this.guard = guard;
        this.schemas = schemas;
        this.temporary = temporary;
    }

    /// The schema to bind the next statement against: with the transaction's own changes, that of its snapshot, or the
    /// newest.
    public Schema schema() {
        if (substitute != null) {
            return temporary.over(substitute);
        }
        return guard.schema();
    }

    /// Whether [#schema] follows the changes that other transactions commit.
    boolean isNewest() {
        return substitute == null && guard.followsChanges();
    }

    /// Where privileges are looked up: unlike rows, they are never those of an older snapshot.
    public Schema newestSchema() {
        SchemaTransaction changes = active.changes();
        return changes != null && changes.isOpen()
                ? (substitute != null ? schema() : changes.known())
                : temporary.withRightsIn(schemas.catalog());
    }

    /// Runs work for which [#schema] is another catalog's.
    public <T> T withCatalog(Catalog catalog, Supplier<T> work) {
        substitute = catalog;
        try {
            return work.get();
        } finally {
            substitute = null;
        }
    }

    /// Looks up names. If that fails only because the snapshot is older than what they name, the client is told to retry.
    ///
    /// @param schema as [#schema] gave it
    public <T> T resolve(Schema schema, Function<Schema, T> lookup) {
        try {
            return lookup.apply(schema);
        } catch (QuorateException error) {
            Catalog newest = schemas.catalog();
            if (!guard.isFixed()
                    || active.hasChosenSnapshot()
                    || substitute != null
                    || schema.version() >= newest.version()) {
                throw error;
            }
            try {
                withCatalog(newest, () -> lookup.apply(schema()));
            } catch (QuorateException again) {
                throw error;
            }
            throw SchemaPin.schemaChanged()
                    .withDetail("In the transaction's snapshot, " + error.message() + ".");
        }
    }

    /// Throws if the transaction is read-only and the plan writes or locks more than temporary tables.
    public void requireWritable(PhysicalPlan plan, String command) {
        if (plan.writes()
                && active.isReadOnly()
                && (active.readsPast()
                        || schema().temporaryNamespace() == null
                        || !plan.changedTables().stream().allMatch(temporary::has)
                        || (plan.changedTables().isEmpty()
                                && !plan.access().locksRows()
                                && !plan.access().scanned().stream().allMatch(temporary::has))
                        || !plan.access().locked().stream().allMatch(temporary::has))) {
            throw active.readOnlyError("execute " + command);
        }
    }

    /// Reads the catalog, which may have a committed change that was not announced yet.
    public void reload() {
        schemas.reload();
    }
}
