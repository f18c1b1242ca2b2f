package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.store.CatalogEdits;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.catalog.store.CatalogWriter;
import io.quorate.sql.catalog.store.RemovalLog.OwnedChange;
import io.quorate.sql.placement.InheritedRules;
import io.quorate.sql.placement.RuleChange;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Uncommitted changes on top of a committed catalog, which can be exchanged for a newer one.
public final class CatalogOverlay {
    private final CatalogStore store;
    private final CatalogEdits edits = new CatalogEdits();

    /// These change no row of the catalog, but need a new version to be logged.
    private final List<OwnedChange> ownedChanges = new ArrayList<>();

    private Catalog base;
    private Catalog working;

    /// The last result of [#over].
    private @Nullable Applied applied;

    private record Applied(Catalog working, Catalog other, Catalog result) {}

    /// A version of the catalog, and the edits that make it from the one before.
    record NewVersion(Catalog catalog, CatalogEdits edits) {}

    CatalogOverlay(CatalogStore store, Catalog base) {
        this.store = store;
        this.base = base;
        this.working = base;
    }

    Catalog base() {
        return base;
    }

    /// The base with the changes, under the base's version.
    public Catalog working() {
        return working;
    }

    /// Another version of the catalog with the changes. The base stays.
    Catalog over(Catalog other) {
        if (other.version() == base.version()) {
            return working;
        }
        Applied last = applied;
        if (last == null || last.working() != working || last.other() != other) {
            last = new Applied(working, other, store.apply(edits.rows(), other));
            applied = last;
        }
        return last.result();
    }

    /// As [#over(Catalog)], without the changes since a mark.
    Catalog over(Catalog other, int mark) {
        return mark >= edits.size() ? over(other) : store.apply(edits.rows(mark), other);
    }

    boolean isEmpty() {
        return edits.size() == 0 && ownedChanges.isEmpty();
    }

    /// The transaction's DROP OWNED and REASSIGN OWNED so far, as a list to change.
    List<OwnedChange> ownedChanges() {
        return ownedChanges;
    }

    long bytes() {
        return edits.bytes();
    }

    /// Whether the changes create, replace or remove the table.
    @SuppressWarnings("ReferenceEquality") // Untouched descriptors are shared with the base.
    boolean hasTable(long oid) {
        return working.table(oid) != base.table(oid);
    }

    /// Replaces a table that exists.
    public void put(TableDescriptor table) {
        change(
                working.databaseOfTable(table.oid(), Catalog.SHARED),
                objects -> objects.with(table));
    }

    public void put(long database, ViewDescriptor view) {
        change(database, objects -> objects.with(view));
    }

    /// Replaces a database that exists.
    void put(DatabaseDescriptor database) {
        changeDatabases(out -> out.put(database), working.with(database));
    }

    public void put(RoleDescriptor role) {
        change(Catalog.SHARED, objects -> objects.with(role));
    }

    /// @param value null to reset the cluster's setting
    public void putSetting(String name, @Nullable String value) {
        changeDatabases(out -> out.putSetting(name, value), working.withSetting(name, value));
    }

    /// Changes the objects of one scope, and removes the comments and rights that lose their object.
    void change(long scope, UnaryOperator<SchemaObjects> change) {
        SchemaObjects before = working.objects(scope);
        SchemaObjects objects = change.apply(before);
        // A row without a footprint could overwrite a concurrent change.
        if (objects.equals(before)) {
            return;
        }
        SchemaObjects after =
                scope == Catalog.SHARED
                        ? objects
                        : objects.withoutOrphans(before, working.database(scope));
        edits.writer(scope).putChanges(before, after);
        working = working.with(scope, after);
    }

    /// Changes the list of databases, or the settings of the cluster.
    void changeDatabases(Consumer<CatalogWriter> write, Catalog changed) {
        write.accept(edits.writer(Catalog.SHARED));
        working = changed;
    }

    int mark() {
        return edits.size();
    }

    void rollbackTo(int mark) {
        if (mark < edits.size()) {
            edits.truncate(mark);
            rebase(base);
        }
    }

    /// The caller has made sure that the changes since the old base do not conflict with these.
    void rebase(Catalog newer) {
        base = newer;
        working = isEmpty() ? newer : store.apply(edits.rows(), newer);
    }

    /// Writes the changes as the version after the base, and returns that version.
    ///
    /// @param newest says when the base was the newest version; the commit fails if it no longer is
    NewVersion writeTo(Transaction transaction, SchemaManager.Newest newest, int clusterVersion) {
        Check.that(
                newest.catalog().version() <= base.version(),
                "a new version follows the newest one");
        dropSamplesOfConfinedRows();
        transaction.dependOn(newest.at());
        edits.writeTo(transaction, base.version() + 1, newest.at(), clusterVersion);
        return new NewVersion(working.withVersion(base.version() + 1), edits);
    }

    /// Removes the sampled values from the statistics of each changed table whose `replica_zones`
    /// exclude a zone of the catalog.
    private void dropSamplesOfConfinedRows() {
        PlacementRule ofCatalog = InheritedRules.ofCluster(working);
        for (RuleChange change : RuleChange.between(base, working)) {
            if (change.owner() instanceof TableDescriptor table
                    && !change.after().includes(ofCatalog)) {
                TableStatistics statistics = table.statistics();
                if (statistics != null && !statistics.equals(statistics.withoutValues())) {
                    put(table.withStatistics(statistics.withoutValues()));
                }
            }
        }
    }
}
