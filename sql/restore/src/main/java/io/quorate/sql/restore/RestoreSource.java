package io.quorate.sql.restore;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A database as it was, in the cluster's past or in a backup.
///
/// @param ownPast null for a backup
/// @param catalogRows gives the catalog's rows of that time, for the counters of sequences
public record RestoreSource(
        Schema schema,
        @Nullable OwnPast ownPast,
        Function<ByteSlice, @Nullable ByteSlice> catalogRows) {
    /// A moment in the cluster's own history.
    public record OwnPast(History history, Timestamp at) {}

    /// Whether its oids mean the same objects in the live catalog. Otherwise only names relate them.
    boolean isOwnPast() {
        return ownPast != null;
    }

    SequencePosition positionOf(SequenceDescriptor sequence) {
        return CounterStore.positionIn(catalogRows, sequence);
    }

    /// Of a table's descriptor, what a restore brings back: nothing continues the index jobs that were running.
    public static TableDescriptor withoutUnfinishedIndexes(TableDescriptor table) {
        TableDescriptor finished = table;
        for (IndexDescriptor index : table.secondary()) {
            if (!index.isValid()) {
                finished = finished.withoutIndex(index.oid());
            }
        }
        return finished;
    }

    /// As [TableDescriptor#withStorage], for keys that are copied as they are.
    public static TableDescriptor movedTo(TableDescriptor table, long storage) {
        TableDescriptor moved = table.withStorage(storage);
        IndexAttribute.IcuVersion ofRows =
                table.primary().attribute(IndexAttribute.IcuVersion.class);
        if (ofRows != null) {
            moved = moved.withPrimary(moved.primary().with(ofRows));
        }
        for (IndexDescriptor index : table.secondary()) {
            IndexAttribute.IcuVersion built = index.attribute(IndexAttribute.IcuVersion.class);
            if (built != null) {
                moved =
                        moved.withIndex(
                                Check.present(moved.index(index.oid()), "it has moved")
                                        .with(built));
            }
        }
        List<ComputedData.Entries> outdated = new ArrayList<>();
        for (int i = 0; i < table.secondary().size(); i++) {
            if (table.computed().isOutdated(table.secondary().get(i))) {
                outdated.add(ComputedData.Entries.of(moved.secondary().get(i)));
            }
        }
        return moved.withStatistics(table.statistics())
                .withComputed(table.computed().withOutdated(outdated));
    }

    /// Without its unfinished indexes, with a warning for each.
    static TableDescriptor restorable(TableDescriptor table, DdlSession session) {
        for (IndexDescriptor index : table.secondary()) {
            if (!index.isValid()) {
                session.warn(
                        "01000",
                        "index \"%s\" was being built or dropped, and is not restored"
                                .formatted(index.name()));
            }
        }
        return withoutUnfinishedIndexes(table);
    }
}
