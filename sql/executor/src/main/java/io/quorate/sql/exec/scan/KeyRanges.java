package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.IndexAccess.Constraint;
import io.quorate.sql.plan.IndexAccess.Span;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.Buckets;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Tids;
import io.quorate.sql.type.zone.Zone;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Evaluates the spans of an [IndexAccess] for one outer row, and encodes them as keys.
public final class KeyRanges {
    /// What a key takes besides its bytes, with the range that it may become.
    static final long KEY_BYTES = 128;

    private static final KeyRange NOTHING = new KeyRange(ByteSlice.EMPTY, ByteSlice.EMPTY);

    private final TableRows rows;
    private final Span span;
    private final Frame frame;
    private final @Nullable Object[] row;

    /// The key parts that the constraints of one column allow.
    ///
    /// @param values null where all of `range` is allowed
    private record Allowed(@Nullable Collection<ByteSlice> values, KeyRange range) {}

    private KeyRanges(TableRows rows, Span span, Frame frame, @Nullable Object[] row) {
        this.rows = rows;
        this.span = span;
        this.frame = frame;
        this.row = row;
    }

    /// The keys of a point access, distinct and in the order of the index's columns.
    public static List<ByteSlice> points(
            TableRows rows, IndexAccess access, Frame frame, @Nullable Object[] row) {
        if (!frame.admits(access.guard(), row)) {
            return List.of();
        }
        if (access.isSingleLookup()) {
            ByteSlice key = new KeyRanges(rows, access.spans().getFirst(), frame, row).onlyPrefix();
            return key == null ? List.of() : List.of(key);
        }
        List<ByteSlice> keys = new ArrayList<>(1);
        for (Span span : access.spans()) {
            KeyRanges ranges = new KeyRanges(rows, span, frame, row);
            keys.addAll(span.byRowKey() ? ranges.rowKeys() : ranges.wholePrefixes());
        }
        if (keys.size() <= 1) {
            return keys;
        }
        List<ByteSlice> distinct = new ArrayList<>(new TreeSet<>(keys));
        if (access.index().hashBuckets() > 0) {
            distinct.sort(Buckets.BY_COLUMNS);
        }
        return distinct;
    }

    /// The ranges of the access within one index, ascending and disjoint. In a hash-sharded index each lies in one bucket.
    public static List<KeyRange> ranges(
            TableRows rows,
            IndexAccess access,
            IndexDescriptor index,
            Frame frame,
            @Nullable Object[] row) {
        if (!frame.admits(access.guard(), row)) {
            return List.of();
        }
        List<KeyRange> ranges = new ArrayList<>();
        for (Span span : access.spans()) {
            if (span.index().equals(index)) {
                new KeyRanges(rows, span, frame, row).addTo(ranges);
            }
        }
        ranges.sort(Comparator.comparing(KeyRange::start));
        // The ranges of one span are disjoint, and a lookup join needs them apart.
        return access.spans().size() == 1 ? ranges : merged(ranges, index.hashBuckets() > 0);
    }

    /// The ranges of one span whose operands need no row.
    public static List<KeyRange> of(TableRows rows, Span span, Frame frame) {
        List<KeyRange> ranges = new ArrayList<>(1);
        new KeyRanges(rows, span, frame, new Object[0]).addTo(ranges);
        return ranges;
    }

    /// Returns the ranges of [Span#skipTo] without the bytes of the skipped columns, ascending and
    /// disjoint. One without an end reaches to the end of its group.
    static List<KeyRange> withinGroup(
            TableRows rows, Span skipTo, Frame frame, @Nullable Object[] row) {
        List<KeyRange> ranges = new ArrayList<>();
        new KeyRanges(rows, skipTo, frame, row)
                .addTo(ranges, List.of(ByteSlice.EMPTY), skipTo.skippedColumns());
        return ranges;
    }

    /// Returns the keys that begin with a prefix, and whose rest lies in a range.
    static KeyRange behind(ByteSlice prefix, KeyRange rest) {
        ByteSlice end = rest.end();
        return new KeyRange(
                prefix.concat(rest.start()), end == null ? prefix.prefixEnd() : prefix.concat(end));
    }

    /// Adds a range to disjoint ones, which are kept by their starts, unless it is empty or overlaps one of them.
    public static boolean addIfDisjoint(KeyRange range, NavigableMap<ByteSlice, KeyRange> ranges) {
        Map.Entry<ByteSlice, KeyRange> below = ranges.lowerEntry(endOf(range));
        if (range.isEmpty()
                || (below != null && endOf(below.getValue()).compareTo(range.start()) > 0)) {
            return false;
        }
        ranges.put(range.start(), range);
        return true;
    }

    private static List<KeyRange> merged(List<KeyRange> sorted, boolean isSharded) {
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange range : sorted) {
            if (merged.isEmpty()
                    || endOf(merged.getLast()).compareTo(range.start()) < 0
                    || (isSharded
                            && !Buckets.isSameBucket(merged.getLast().start(), range.start()))) {
                merged.add(range);
            } else if (endOf(merged.getLast()).compareTo(endOf(range)) < 0) {
                merged.add(new KeyRange(merged.removeLast().start(), range.end()));
            }
        }
        return merged;
    }

    private static ByteSlice endOf(KeyRange range) {
        return Check.present(range.end(), "an index range has an end");
    }

    /// For a span that [has one value for each column][Span#isSingle]. Null if no key can match.
    private @Nullable ByteSlice onlyPrefix() {
        @Nullable Object[] values = new Object[span.columns().size()];
        boolean canMatch = true;
        for (int column = 0; column < values.length; column++) {
            Constraint constraint = span.columns().get(column).getFirst();
            Object operand = frame.evaluate(constraint.operands().getFirst(), row);
            values[column] =
                    operand == null
                            ? null
                            : constraint.conversion().equalValue(operand, this::zone);
            canMatch &= values[column] != null;
        }
        if (!canMatch) {
            return null;
        }
        ByteSlice prefix = rows.prefix(span.index(), values);
        StatementMemory.need(KEY_BYTES + prefix.length());
        return prefix;
    }

    private void addTo(List<KeyRange> ranges) {
        if (span.isSingle() && span.buckets() == 1) {
            ByteSlice prefix = onlyPrefix();
            if (prefix != null) {
                ranges.add(KeyRange.prefix(prefix));
            }
            return;
        }
        if (span.fixesAllColumns()) {
            wholePrefixes().forEach(key -> ranges.add(KeyRange.prefix(key)));
            return;
        }
        addTo(ranges, Buckets.prefixesOf(rows.table(), span.index()), 0);
    }

    /// Adds the ranges that the columns from `first` on allow behind each start.
    private void addTo(List<KeyRange> ranges, List<ByteSlice> starts, int first) {
        int last = span.columns().size() - 1;
        List<ByteSlice> prefixes = combinations(starts, first, last);
        Allowed allowed = last < 0 ? new Allowed(null, KeyRange.ALL) : allowed(last);
        if (allowed.values() != null) {
            extended(prefixes, allowed.values()).forEach(key -> ranges.add(KeyRange.prefix(key)));
        } else if (!allowed.range().isEmpty()) {
            StatementMemory.need(KEY_BYTES * (ranges.size() + prefixes.size()));
            for (ByteSlice prefix : prefixes) {
                ranges.add(behind(prefix, allowed.range()));
            }
        }
    }

    /// The values of `ctid` that can name a row of this table. They come from the user, and may be any key.
    private List<ByteSlice> rowKeys() {
        KeyRange table = Keys.ofIndex(rows.table(), span.index());
        List<ByteSlice> keys = new ArrayList<>();
        IndexAccess.Constraint named = span.columns().getFirst().getFirst();
        for (Scalar operand : named.operands()) {
            Object value = frame.evaluate(operand, row);
            for (Object each :
                    value instanceof SqlArray array
                            ? array.toArray()
                            : new @Nullable Object[] {value}) {
                Cancellation.step();
                StatementMemory.need(KEY_BYTES * keys.size());
                if (each instanceof ByteSlice given) {
                    Tids.requireRow(given);
                    ByteSlice key =
                            named.conversion().operand().sameTypeAs(SqlType.TID)
                                    ? Tids.keyOf(given)
                                    : given;
                    if (table.contains(key)) {
                        keys.add(key);
                    }
                }
            }
        }
        return keys;
    }

    /// For a span that [fixes all columns][Span#fixesAllColumns]: every combination of their values, in its bucket.
    private List<ByteSlice> wholePrefixes() {
        List<ByteSlice> keys = combinations(List.of(ByteSlice.EMPTY), 0, span.columns().size());
        keys.replaceAll(columns -> Buckets.keyOf(rows.table(), span.index(), columns));
        return keys;
    }

    /// Each start with every combination of the values of the columns from `first` to before `end`.
    private List<ByteSlice> combinations(List<ByteSlice> starts, int first, int end) {
        span.index().requireCurrent();
        List<ByteSlice> prefixes = starts;
        for (int column = first; column < end; column++) {
            prefixes =
                    extended(
                            prefixes,
                            Check.present(
                                    allowed(column).values(), "leading columns are discrete"));
        }
        return prefixes;
    }

    private static List<ByteSlice> extended(List<ByteSlice> prefixes, Collection<ByteSlice> parts) {
        List<ByteSlice> longer = new ArrayList<>(parts.size());
        long bytes = 0;
        for (ByteSlice prefix : prefixes) {
            for (ByteSlice part : parts) {
                Cancellation.step();
                bytes += KEY_BYTES + prefix.length() + part.length();
                StatementMemory.need(bytes);
                longer.add(prefix.concat(part));
            }
        }
        return longer;
    }

    private Allowed allowed(int column) {
        Set<ByteSlice> values = null;
        KeyRange range = KeyRange.ALL;
        for (Constraint constraint : span.columns().get(column)) {
            if (!constraint.comparison().isDiscrete()) {
                range = range.intersect(notNull(column)).intersect(bound(column, constraint));
            } else if (values == null) {
                values = values(column, constraint);
            } else {
                values.retainAll(values(column, constraint));
            }
        }
        if (values != null && !range.equals(KeyRange.ALL)) {
            values.removeIf(Predicate.not(range::contains));
        }
        return new Allowed(values, range);
    }

    /// Without a gap for NULL, the ranges of a row comparison touch and become one.
    private KeyRange notNull(int column) {
        return rows.table().primary().columnIds().contains(span.index().columnIds().get(column))
                ? KeyRange.ALL
                : KeyParts.NOT_NULL;
    }

    private Set<ByteSlice> values(int column, Constraint constraint) {
        Set<ByteSlice> parts = new TreeSet<>();
        if (constraint.comparison() == KeyComparison.IS_NULL) {
            parts.add(part(column, null));
        }
        for (Scalar operand : constraint.operands()) {
            constraint
                    .conversion()
                    .forEachEqual(
                            constraint.comparison(),
                            frame.evaluate(operand, row),
                            this::zone,
                            value -> {
                                StatementMemory.need(KEY_BYTES * parts.size());
                                parts.add(part(column, value));
                            });
        }
        return parts;
    }

    private KeyRange bound(int column, Constraint constraint) {
        KeyComparison comparison = constraint.comparison();
        if (comparison == KeyComparison.NOT_NULL) {
            return KeyRange.ALL;
        }
        Object operand = frame.evaluate(constraint.operands().getFirst(), row);
        if (operand == null) {
            return NOTHING;
        }
        KeyConversion.Bound bound = constraint.conversion().bound(comparison, operand, this::zone);
        boolean inclusive = bound.inclusive();
        if (bound.value() == null) {
            return inclusive ? NOTHING : KeyRange.ALL;
        }
        KeyRange equal = KeyRange.prefix(part(column, bound.value()));
        return bound.lower() != span.index().orders().get(column).descending()
                ? new KeyRange(inclusive ? equal.start() : endOf(equal), null)
                : new KeyRange(ByteSlice.EMPTY, inclusive ? equal.end() : equal.start());
    }

    private Zone zone() {
        return frame.call().format().zone();
    }

    private ByteSlice part(int column, @Nullable Object value) {
        return KeyParts.of(
                rows.typeOf(span.index(), column), span.index().orders().get(column), value);
    }
}
