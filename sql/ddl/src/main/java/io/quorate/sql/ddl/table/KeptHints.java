package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.parse.ast.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Stores the storage parameters among the [StorageHints], so that catalogs and dumps show them. It
/// keeps only those that PostgreSQL takes for the kind of relation that Quorate shows.
public record KeptHints(DdlSession session) {
    private static final Set<String> OF_BTREE = Set.of("fillfactor", "deduplicate_items");
    private static final Set<String> OF_GIST = Set.of("fillfactor", "buffering");
    private static final Set<String> OF_GIN = Set.of("fastupdate", "gin_pending_list_limit");

    /// Returns the parameters that a new table keeps.
    public List<String> ofTable(TableDescriptor table, List<Option> options) {
        return changed(List.of(), options, false, keptBy(table));
    }

    /// Returns the parameters that a new B-tree index keeps.
    List<String> ofBtree(List<Option> options) {
        return changed(List.of(), options, false, OF_BTREE::contains);
    }

    /// Returns a new index with the parameters that its access method keeps.
    IndexDescriptor applied(IndexDescriptor index, List<Option> options) {
        return index.withOptions(changed(List.of(), options, false, keptBy(index)::contains));
    }

    /// Carries out ALTER TABLE … SET or RESET. Readers and writers of the table go on.
    void alter(TableDescriptor found, List<Option> options, boolean resets) {
        if (!changed(found.hints(), options, resets, keptBy(found)).equals(found.hints())) {
            TableDescriptor table = locked(found);
            List<String> hints = changed(table.hints(), options, resets, keptBy(table));
            session.changes().put(table.change().hints(hints).build().compatibleWith(table));
        }
    }

    /// Carries out ALTER INDEX … SET or RESET of an ordered or inverted index.
    void alter(TableDescriptor found, IndexDescriptor index, List<Option> options, boolean resets) {
        List<String> hints = changed(index.options(), options, resets, keptBy(index)::contains);
        if (!hints.equals(index.options())) {
            session.principal().requireOwner(Securable.of(found));
            TableDescriptor table = locked(found);
            IndexDescriptor current =
                    Check.present(table.index(index.oid()), "its table is unchanged");
            IndexDescriptor changed = current.withOptions(hints);
            TableDescriptor next =
                    changed.primary() ? table.withPrimary(changed) : table.withIndex(changed);
            session.changes().put(next.compatibleWith(table));
        }
    }

    private TableDescriptor locked(TableDescriptor table) {
        session.changes().lock(DdlLock.ONLINE, table);
        return TableChanges.current(session.changes(), table);
    }

    private static Predicate<String> keptBy(TableDescriptor table) {
        return name ->
                !table.hasPartitionKey()
                        && name.matches(
                                "fillfactor|parallel_workers|toast_tuple_target|user_catalog_table|(log_)?(auto)?vacuum_.*");
    }

    private static Set<String> keptBy(IndexDescriptor index) {
        IndexAttribute.Using using = index.attribute(IndexAttribute.Using.class);
        if (using != null) {
            return using.method().equals(OperatorClass.GIN) ? OF_GIN : OF_GIST;
        }
        IndexAttribute.Exclusion exclusion = index.attribute(IndexAttribute.Exclusion.class);
        return exclusion != null && exclusion.isGist() ? OF_GIST : OF_BTREE;
    }

    private List<String> changed(
            List<String> before, List<Option> options, boolean resets, Predicate<String> isKept) {
        if (!session.changes().allows(ClusterFeature.STORAGE_HINTS)) {
            return before;
        }
        List<String> hints = new ArrayList<>(before);
        for (Option option : options) {
            if (isKept.test(option.name())) {
                hints.removeIf(each -> each.startsWith(option.name() + "="));
                if (!resets) {
                    hints.add(
                            option.name()
                                    + "="
                                    + (option.value() == null ? "true" : option.text()));
                }
            }
        }
        return hints;
    }
}
