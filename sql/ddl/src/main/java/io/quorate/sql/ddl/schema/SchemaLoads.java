package io.quorate.sql.ddl.schema;

import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.load.PageWriter;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.placement.ChangeLogZones;
import io.quorate.sql.placement.NewStorage;
import io.quorate.sql.placement.RuleChange;
import io.quorate.sql.placement.RuleCheck;
import io.quorate.sql.placement.StorageClaim;
import io.quorate.sql.placement.StoragePlacement;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.VectorKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The bulk loads of a [SchemaTransaction]. Their pages commit by themselves, under key prefixes that become known only with the change.
public final class SchemaLoads {
    private final SchemaManager manager;
    private final SchemaPublisher publisher;
    private final SchemaTransaction changes;
    private final CatalogOverlay overlay;
    private final Set<Long> created = new TreeSet<>();

    /// Numbers under which this transaction put what was a table before.
    private final Set<Long> emptied = new TreeSet<>();

    /// The rules by which this transaction has placed new storages.
    private final Map<Long, PlacementRule> placed = new HashMap<>();

    /// The existing storages to which the commit gives other zones.
    private final SortedMap<Long, PlacementRule> evicted = new TreeMap<>();

    private Catalog beforeStatement;
    private boolean hasClaimed;

    /// Whether a rollback may have given claimed storage an earlier rule back.
    private boolean mayHaveStaleClaims;

    SchemaLoads(
            SchemaManager manager,
            SchemaPublisher publisher,
            SchemaTransaction changes,
            CatalogOverlay overlay) {
        this.publisher = publisher;
        this.overlay = overlay;
        beforeStatement = overlay.working();
        this.manager = manager;
        this.changes = changes;
    }

    void noteCreated(long table) {
        created.add(table);
    }

    void noteEmptied(long storage) {
        emptied.add(storage);
    }

    /// Whether rows may be loaded into a table outside this transaction: nobody else can see them before it commits, and
    /// it has not touched the table's keys itself, nor could a function of the table do so.
    public boolean allowsLoadInto(TableDescriptor table, boolean isReplica) {
        boolean isUnseen =
                !changes.temporary().has(table)
                        && (created.contains(table.oid())
                                || emptied.contains(table.primary().storage()));
        return isUnseen
                && isLoadable(table, isReplica)
                && !changes.keepsSnapshot()
                && Keys.ofTable(table).stream().noneMatch(changes.transaction()::hasTouched)
                && table.secondary().stream().noneMatch(index -> needsQueue(table, index));
    }

    /// Whether it is a vector index that was partitioned. It learns of new entries only by queue records, which a load does not write.
    private boolean needsQueue(TableDescriptor table, IndexDescriptor index) {
        return index.offers(Capability.NEAREST_SEARCH)
                && changes.transaction()
                                .statement()
                                .constraints()
                                .getNewest(
                                        new VectorKeys(table, index).key(VectorKeys.Section.HEAD))
                        != null;
    }

    public SchemaManager manager() {
        return manager;
    }

    /// Whether the table's definition allows a bulk load.
    public static boolean isLoadable(TableDescriptor table, boolean isReplica) {
        return !table.isPartitioned()
                && table.isCheckedByItself(isReplica)
                && !Uses.callRoutine(table);
    }

    /// [Places][StoragePlacement] the new storage of a table that is about to be written, and that
    /// the transaction's catalog need not have yet.
    public void place(TableDescriptor table) {
        if (changes.temporary().has(table)) {
            // A claim lasts as long as the transactions that started before it.
            var _ = changes.transaction().start();
            publisher.placeTemporary(table, changes.temporary().database());
            return;
        }
        // The partitions that an upgrade fills are not in their table's tree yet.
        if (beforeStatement.table(table.oid()) == null && !table.inheritance().isPartition()) {
            manager.placement().check().require(List.of(RuleChange.ofNew(table, changes.known())));
        }
        place(new NewStorage(overlay.base()).add(table, changes.known()));
    }

    void beginStatement() {
        beforeStatement = overlay.working();
    }

    /// [Checks][RuleCheck] the rules that the running statement has set, and places the new storage
    /// that it has put into the catalog. Each DDL statement ends with this, so only one that goes on
    /// to write there has to call it.
    public void placeChanges() {
        checkRulesSince(beforeStatement);
        place(new NewStorage(overlay.base()).addChanges(beforeStatement, overlay.working()));
    }

    /// Returns the rules that have changed since an earlier catalog. Throws 55000 if one is not kept.
    private List<RuleChange> checkRulesSince(Catalog earlier) {
        List<RuleChange> rules = RuleChange.between(earlier, overlay.working());
        manager.placement().check().require(rules);
        ChangeLogZones.require(earlier, overlay.working(), rules);
        return rules;
    }

    void noteUndoneChanges() {
        mayHaveStaleClaims = hasClaimed;
    }

    /// Places new storage again whose rule a rollback to a savepoint has changed. To be called
    /// before a write and before the commit, because the rollback itself must not wait or fail.
    public void placeAfterRollback() {
        if (mayHaveStaleClaims) {
            place(new NewStorage(overlay.base()).addChanges(overlay.base(), overlay.working()));
            mayHaveStaleClaims = false;
        }
    }

    private void place(NewStorage storage) {
        SortedMap<Long, PlacementRule> rules = storage.rules();
        rules.entrySet()
                .removeIf(each ->
                        !manager.placement().needsClaim(each.getValue())
                                || each.getValue().equals(placed.get(each.getKey())));
        if (!rules.isEmpty()) {
            // A claim lasts as long as the transactions that started before it.
            var _ = changes.transaction().start();
            // The primary key may be one of the catalog, whose region is outside the zones.
            changes.transaction().forbidAsyncCommit();
            hasClaimed = true;
            placed.keySet().removeAll(rules.keySet());
            publisher.place(rules);
            placed.putAll(rules);
        }
    }

    /// Checks the transaction's rules again on the newest catalog, and settles the claims: storage
    /// that gets a table loses its claim, and storage that loses its table gets one.
    void beforeCommit() {
        for (RuleChange change : checkRulesSince(overlay.base())) {
            if (change.evictsReplicas()) {
                change.storages().forEach(storage -> evicted.put(storage, change.after()));
            }
        }
        releaseClaims();
        manager.placement()
                .claimDropped(overlay.base(), overlay.working(), manager::newTimestamp)
                .forEach(claim -> overlay.putSetting(claim.key(), claim.value()));
    }

    /// Waits until the replicas of existing storage have moved into the zones that the committed
    /// transaction has set. Its commit cannot fail any more, so a wait that ends early only warns.
    public void awaitMoves(Consumer<String> warnings) {
        if (evicted.isEmpty()) {
            return;
        }
        try {
            manager.placement().await(evicted, manager::catalog);
        } catch (QuorateException ended) {
            warnings.accept(
                    "the new replica_zones are committed, but some replicas have yet to move (%s); quorate_internal.placement shows them"
                            .formatted(ended.message()));
        }
    }

    private void releaseClaims() {
        List<StorageClaim> claims = StorageClaim.allIn(overlay.base());
        if (claims.isEmpty()) {
            return;
        }
        Set<Long> named =
                new NewStorage(overlay.base())
                        .addChanges(overlay.base(), overlay.working())
                        .rules()
                        .keySet();
        for (StorageClaim claim : claims) {
            if (claim.kind() == StorageClaim.Kind.EXACT && named.contains(claim.storage())) {
                overlay.putSetting(claim.key(), null);
            }
        }
    }

    /// Begins a load under key prefixes that no committed schema knows.
    ///
    /// @param indexes the secondary ones to fill
    public TableLoad newLoad(
            TableRows rows,
            List<IndexDescriptor> indexes,
            Workspace workspace,
            TableLoad.Duplicates duplicates) {
        place(rows.table());
        return new TableLoad(
                rows,
                indexes,
                newSink(workspace),
                workspace,
                duplicates,
                manager::newTimestamp,
                LongValueWriter.bytesMin(manager.env()));
    }

    /// Takes keys under prefixes that no committed schema knows.
    public KeySink newSink(Workspace workspace) {
        // A transaction that keeps its snapshot would not see pages that commit by themselves.
        return changes.keepsSnapshot()
                ? KeySink.in(changes.transaction())
                : newPageWriter(workspace);
    }

    public PageWriter newPageWriter(Workspace workspace) {
        return new PageWriter(manager.env(), manager.loader(), changes.transaction(), workspace);
    }
}
