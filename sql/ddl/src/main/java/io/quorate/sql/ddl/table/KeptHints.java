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
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/// Stores the storage parameters among the [StorageHints], so that catalogs and dumps show them. It
/// keeps only those that PostgreSQL takes for the kind of relation that Quorate shows.
public record KeptHints(DdlSession session) {
    private static final int AGE_MAX = 2_000_000_000;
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
                String value = option.value() == null ? "true" : option.text();
                boolean sets =
                        !resets && isValid(option.name(), value.strip().toLowerCase(Locale.ROOT));
                if (resets || sets) {
                    hints.removeIf(each -> each.startsWith(option.name() + "="));
                }
                if (sets) {
                    hints.add(option.name() + "=" + value);
                }
            }
        }
        return hints;
    }

    /// Whether PostgreSQL 15 takes the value. Earlier releases accepted every value, so others are
    /// still accepted, but a dump with them would not restore there.
    private static boolean isValid(String name, String value) {
        return switch (name) {
            case "fillfactor" -> isIntegerIn(value, 10, 100);
            case "parallel_workers" -> isIntegerIn(value, 0, 1_024);
            case "toast_tuple_target" -> isIntegerIn(value, 128, 8_160);
            case "gin_pending_list_limit" -> isIntegerIn(value, 64, Integer.MAX_VALUE);
            case "autovacuum_vacuum_cost_limit" -> isIntegerIn(value, 1, 10_000);
            case "autovacuum_vacuum_threshold", "autovacuum_analyze_threshold" ->
                    isIntegerIn(value, 0, Integer.MAX_VALUE);
            case "autovacuum_vacuum_insert_threshold", "log_autovacuum_min_duration" ->
                    isIntegerIn(value, -1, Integer.MAX_VALUE);
            case "autovacuum_freeze_min_age", "autovacuum_multixact_freeze_min_age" ->
                    isIntegerIn(value, 0, AGE_MAX / 2);
            case "autovacuum_freeze_table_age", "autovacuum_multixact_freeze_table_age" ->
                    isIntegerIn(value, 0, AGE_MAX);
            case "autovacuum_freeze_max_age" -> isIntegerIn(value, 100_000, AGE_MAX);
            case "autovacuum_multixact_freeze_max_age" -> isIntegerIn(value, 10_000, AGE_MAX);
            case "autovacuum_vacuum_cost_delay",
                    "autovacuum_vacuum_scale_factor",
                    "autovacuum_vacuum_insert_scale_factor",
                    "autovacuum_analyze_scale_factor" ->
                    value.matches("(\\d+\\.?\\d*|\\.\\d+)(e[-+]?\\d+)?")
                            && Double.parseDouble(value) <= 100;
            case "autovacuum_enabled",
                    "deduplicate_items",
                    "fastupdate",
                    "user_catalog_table",
                    "vacuum_truncate" ->
                    IndexOptions.BOOLEANS.contains(value);
            case "buffering" -> value.matches("on|off|auto");
            case "vacuum_index_cleanup" -> value.matches("on|off|auto|true|false|yes|no|1|0");
            default -> false;
        };
    }

    private static boolean isIntegerIn(String value, long least, long most) {
        return value.matches("-?\\d{1,10}")
                && Long.parseLong(value) >= least
                && Long.parseLong(value) <= most;
    }
}
