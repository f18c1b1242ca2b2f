package io.quorate.sql.placement;

import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.catalog.store.CatalogEdits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes those parts of a backup's placement rules that this cluster cannot meet.
///
/// Wider levels come first, since narrower ones inherit from them. A rule keeps its zones if it can
/// be met there with the default number of replicas.
public final class LiftedRules {
    private final RuleCheck check;
    private final CatalogEdits edits = new CatalogEdits();
    private final List<String> messages = new ArrayList<>();
    private Catalog catalog;

    public LiftedRules(Catalog backup, RuleCheck check) {
        this.check = check;
        catalog = backup;
        RuleChange.allIn(backup).forEach(each -> lift(each.owner()));
    }

    /// Returns the catalog's rows that have changed.
    public List<CatalogEdits.Row> rows() {
        return edits.rows();
    }

    /// Describes each rule that has changed.
    public List<String> messages() {
        return List.copyOf(messages);
    }

    /// @param owner a database or table; null for the cluster
    private void lift(@Nullable CatalogObject owner) {
        RuleChange change = RuleChange.ofNew(owner, catalog);
        if (!check.refuses(change)) {
            return;
        }
        PlacementRule rule = change.after();
        boolean liftsZones = check.shortageOf(rule.withReplicas(0), /* countsDead= */ true) != null;
        CatalogObject lifted = owner;
        if (liftsZones) {
            lifted = set(owner, TablePlacement.REPLICA_ZONES, null);
            messages.add(
                    "%s loses replica_zones = '%s'"
                            .formatted(change.subject(), String.join(",", rule.replicaZones())));
        }
        if (check.refuses(RuleChange.ofNew(lifted, catalog))) {
            set(lifted, TablePlacement.REPLICAS, Integer.toString(InheritedRules.DEFAULT_REPLICAS));
            messages.add(
                    "%s gets %d replicas instead of %d"
                            .formatted(
                                    change.subject(),
                                    InheritedRules.DEFAULT_REPLICAS,
                                    rule.replicas()));
        }
    }

    /// Changes one part of a rule, and returns its owner as changed.
    private @Nullable CatalogObject set(
            @Nullable CatalogObject owner, String part, @Nullable String value) {
        if (owner instanceof TableDescriptor table) {
            TableDescriptor changed =
                    part.equals(TablePlacement.REPLICAS)
                            ? table.change()
                                    .replicas(value == null ? 0 : Integer.parseInt(value))
                                    .build()
                            : table.change()
                                    .placement(table.placement().withReplicaZones(value))
                                    .build();
            long scope = catalog.databaseOfTable(table.oid(), Catalog.SHARED);
            edits.writer(scope).put(changed);
            catalog = catalog.with(scope, catalog.objects(scope).with(changed));
            return changed;
        }
        if (owner instanceof DatabaseDescriptor database) {
            DatabaseDescriptor changed = InheritedRules.withPart(database, part, value);
            edits.writer(Catalog.SHARED).put(changed);
            catalog = catalog.with(changed);
            return changed;
        }
        edits.writer(Catalog.SHARED).putSetting(part, value);
        catalog = catalog.withSetting(part, value);
        return null;
    }
}
