package io.quorate.sql.exec.scan;

import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ValueUses;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.LazyValue;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decodes and filters the stored rows or index entries of a scan. Once a row has been rejected, it decodes the tested
/// columns first, and the others only for rows that pass.
public final class RowDecoder implements LongValuePrefetch.Rows<KeyValue> {
    private final TableRows table;
    private final @Nullable IndexDescriptor covering;
    private final boolean withKey;
    private final int width;
    private final @Nullable Scalar condition;
    private final @Nullable Evaluator filter;
    private final Frame frame;
    private final LongValueReader longValues;

    private final NeededValues needed;

    /// The needed values and those that the filter reads; null until a row has long values.
    private @Nullable NeededValues expected;

    private int cutOffSlot;
    private @Nullable Predicate<@Nullable Object> cutOff;

    /// The columns that are decoded before the tests, and those after them.
    private TableRows early;

    private @Nullable TableRows late;
    private boolean hasRejected;
    private boolean isDivided;

    /// @param needed the long values to load. The rows keep a [LongValue] for each of the others
    /// @param covering the index whose entries are read in place of rows
    /// @param withKey whether the row's key follows its columns
    public RowDecoder(
            NeededValues needed,
            TableRows table,
            @Nullable IndexDescriptor covering,
            boolean withKey,
            @Nullable Scalar condition,
            Frame frame) {
        this.table = table;
        this.covering = covering;
        this.withKey = withKey;
        this.condition = condition;
        this.frame = frame;
        width = table.table().columns().size() + (withKey ? 1 : 0);
        filter = frame.optionalEvaluator(condition);
        early = table;
        longValues = frame.run().longValues();
        this.needed = needed;
    }

    /// Expects no values once a row has been rejected, since this one might be too.
    @Override
    public List<LongValue> expectedValues(KeyValue stored) {
        if (hasRejected || !hasLongValues(stored)) {
            return List.of();
        }
        if (expected == null) {
            expected = needed.plus(ValueUses.of(condition));
        }
        return table.longValues(stored.key(), stored.value(), longValues, expected);
    }

    @Override
    public long bytesOf(KeyValue stored) {
        return stored.value().length();
    }

    private boolean hasLongValues(KeyValue stored) {
        return covering == null && LongReference.areIn(stored.value());
    }

    /// Completes a row that has passed its tests.
    private @Nullable Object[] accepted(KeyValue stored, @Nullable Object[] row) {
        if (hasLongValues(stored)) {
            if (withKey) {
                frame.run().wideTargets().note(stored.key(), stored.value());
            }
            longValues.load(row, needed);
        }
        return row;
    }

    public int width() {
        return width;
    }

    /// See [io.quorate.sql.exec.runtime.Operator#cutOff].
    void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
        if (slot < width) {
            cutOffSlot = slot;
            cutOff = isWanted;
        }
    }

    /// Null for a row that is rejected.
    public @Nullable Object @Nullable [] decode(KeyValue stored) {
        if (hasRejected) {
            divide();
        }
        @Nullable Object[] row = tested(stored);
        if (row == null) {
            hasRejected = true;
            return null;
        }
        if (late != null) {
            decodeInto(late, stored, row);
        }
        return accepted(stored, row);
    }

    /// As [#decode], for a row that an inverted index has found and that must pass its recheck first.
    public @Nullable Object @Nullable [] decode(
            KeyValue stored, IndexAccess.Recheck recheck, @Nullable Object[] outer) {
        @Nullable Object[] row =
                TableScanOperator.decodeLazily(recheck.rows(), withKey, stored, frame);
        return frame.passes(
                                recheck.condition(),
                                outer.length == 0 ? row : RowArrays.joined(outer, row))
                        && passes(row)
                ? accepted(stored, row)
                : null;
    }

    /// Whether [#decode] would return a row.
    public boolean accepts(KeyValue stored) {
        if (filter == null && cutOff == null) {
            return true;
        }
        divide();
        return tested(stored) != null;
    }

    /// Rejects entries of a secondary index whose rows [#decode] would reject. Null unless the entries hold all tested columns
    /// and the filter may run twice.
    @Nullable Predicate<KeyValue> entryTest(IndexDescriptor index) {
        BitSet tested = testedSlots();
        if (tested.isEmpty()
                || tested.length() > table.table().columns().size()
                || !table.areInEntry(index, tested)
                || (condition != null
                        && (Exprs.isVolatile(condition.expr())
                                || Exprs.containsSubquery(condition.expr())
                                || Exprs.callsRoutine(condition.expr())))) {
            return null;
        }
        TableRows columns = new TableRows(table.table(), tested);
        return entry -> {
            @Nullable Object[] row = columns.decodeEntry(index, entry.key(), entry.value());
            try {
                return passes(row);
            } catch (QuorateException _) {
                // It is raised again if the scan gets as far as this row.
                return true;
            }
        };
    }

    private BitSet testedSlots() {
        BitSet slots = condition == null ? new BitSet() : Exprs.slots(condition.expr());
        if (cutOff != null) {
            slots.set(cutOffSlot);
        }
        return slots;
    }

    private @Nullable Object @Nullable [] tested(KeyValue stored) {
        @Nullable Object[] row = new Object[width];
        if (withKey) {
            row[width - 1] = stored.key();
        }
        decodeInto(early, stored, row);
        return passes(row) ? row : null;
    }

    private boolean passes(@Nullable Object[] row) {
        return (filter == null || filter.holds(frame, row))
                && (cutOff == null || cutOff.test(LazyValue.resolve(row[cutOffSlot])));
    }

    private void decodeInto(TableRows columns, KeyValue stored, @Nullable Object[] row) {
        if (covering == null) {
            columns.decodeInto(stored.key(), stored.value(), longValues, row);
        } else {
            columns.decodeEntryInto(covering, stored.key(), stored.value(), row);
        }
    }

    private void divide() {
        if (isDivided) {
            return;
        }
        isDivided = true;
        BitSet tested = testedSlots();
        BitSet others = table.wantedPositions();
        tested.and(others);
        others.andNot(tested);
        if (!others.isEmpty()) {
            early = new TableRows(table.table(), tested);
            late = new TableRows(table.table(), others);
        }
    }
}
