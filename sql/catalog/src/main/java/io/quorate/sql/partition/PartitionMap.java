package io.quorate.sql.partition;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Limit;
import io.quorate.sql.catalog.part.Partitioning.Strategy;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.value.PartitionHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The bounds of one table's partitions, which are known by their positions in the list that it was made from. Immutable.
///
/// The bounds of lists and ranges cut the key space into *slots*, each owned by one partition or by none. Conditions are
/// intersected as sets of slots, so the default partition drops out where other partitions cover a range. With hashing, a
/// slot is a partition.
public final class PartitionMap {
    public static final int NONE = -1;

    /// Below or above all values.
    private enum Infinity {
        BELOW,
        ABOVE
    }

    /// The keys from `from` to below `to`. A point has leading key values and ends with an [Infinity], so no key equals it.
    private record Piece(List<Object> from, List<Object> to, int partition) {}

    private final Strategy strategy;
    private final List<SqlType> types;
    private final List<ColumnOrder> orders;

    /// Ascending. Slot `i` ends at point `i`; the last two slots are the rest and the keys with a NULL.
    private final List<List<Object>> points = new ArrayList<>();

    private final List<Integer> owners = new ArrayList<>();

    /// By modulus and remainder.
    private final Map<Integer, Map<Integer, Integer>> hashed = new TreeMap<>();

    /// @param types of the key's columns
    /// @param collations of the key's columns; null for the order of the type
    /// @param bounds which do not overlap
    public PartitionMap(
            Strategy strategy,
            List<SqlType> types,
            List<@Nullable Collation> collations,
            List<Bound> bounds) {
        this.strategy = strategy;
        this.types = List.copyOf(types);
        this.orders = collations.stream().map(ColumnOrder.ASCENDING::withCollation).toList();
        int rest = bounds.indexOf(new Bound.Default());
        int ofNull = rest;
        List<Piece> pieces = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i++) {
            Cancellation.step();
            switch (bounds.get(i)) {
                case Bound.Default _ -> {}
                case Bound.Range range ->
                        pieces.add(new Piece(point(range.from()), point(range.to()), i));
                case Bound.In in -> {
                    for (String text : in.values()) {
                        if (text == null) {
                            ofNull = i;
                        } else {
                            List<Object> value =
                                    List.of(Partitioning.value(types.getFirst(), text));
                            pieces.add(
                                    new Piece(
                                            ended(value, Infinity.BELOW),
                                            ended(value, Infinity.ABOVE),
                                            i));
                        }
                    }
                }
                case Bound.Hash hash -> {
                    hashed.computeIfAbsent(hash.modulus(), _ -> new TreeMap<>())
                            .put(hash.remainder(), i);
                    owners.add(i);
                }
            }
        }
        if (strategy != Strategy.HASH) {
            cut(pieces, rest);
            owners.add(ofNull);
        }
    }

    /// Returns a number that orders range partitions as their keys. Returns [#NONE] for the default
    /// partition, and if the partitions are no ranges in the plain order of their types.
    public int rankOf(int partition) {
        for (int i = 0; i < types.size(); i++) {
            if (orders.get(i).localeFor(types.get(i)) != null) {
                return NONE;
            }
        }
        return strategy != Strategy.RANGE || owners.getLast() == partition
                ? NONE
                : owners.indexOf(partition);
    }

    private List<Object> point(List<Limit> limits) {
        List<Object> values = new ArrayList<>();
        for (Limit limit : limits) {
            String text = limit.text();
            if (text == null) {
                return ended(values, limit.side() < 0 ? Infinity.BELOW : Infinity.ABOVE);
            }
            values.add(Partitioning.value(types.get(values.size()), text));
        }
        return ended(values, Infinity.BELOW);
    }

    private static List<Object> ended(List<Object> values, Object last) {
        List<Object> point = new ArrayList<>(values);
        point.add(last);
        return point;
    }

    private void cut(List<Piece> pieces, int rest) {
        pieces.sort((one, other) -> compare(one.from(), other.from()));
        for (Piece piece : pieces) {
            int gap = points.isEmpty() ? 1 : compare(piece.from(), points.getLast());
            if (gap > 0) {
                points.add(piece.from());
                owners.add(rest);
            }
            // A list may name one value twice, as 1.0 and 1.00.
            if (gap >= 0) {
                points.add(piece.to());
                owners.add(piece.partition());
            }
        }
        owners.add(rest);
    }

    /// @param other a point, or all values of a key
    private int compare(List<Object> point, List<?> other) {
        for (int i = 0; ; i++) {
            Object left = point.get(i);
            Object right = i < other.size() ? other.get(i) : null;
            if (left instanceof Infinity || right instanceof Infinity || right == null) {
                return Integer.compare(side(left), side(right));
            }
            int order =
                    CollationKeys.compare(
                            types.get(i),
                            Collation.localeOf(orders.get(i).collation()),
                            left,
                            right);
            if (order != 0) {
                return order;
            }
        }
    }

    private static int side(@Nullable Object value) {
        return value == Infinity.BELOW ? -1 : value == Infinity.ABOVE ? 1 : 0;
    }

    /// How many points are below this one; with `orEqual`, not above it.
    private int rank(List<?> point, boolean orEqual) {
        int low = 0;
        int high = points.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(points.get(middle), point) < (orEqual ? 1 : 0)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public Strategy strategy() {
        return strategy;
    }

    /// How the values of one column of the key are ordered.
    public ColumnOrder order(int column) {
        return orders.get(column);
    }

    public List<SqlType> types() {
        return types;
    }

    /// The partition that takes a key; [#NONE] if there is none.
    public int find(@Nullable Object[] key) {
        int slot = slotOf(key);
        return slot == NONE ? NONE : owners.get(slot);
    }

    /// [#NONE] for a hash that no partition takes.
    public int slotOf(@Nullable Object[] key) {
        if (strategy != Strategy.HASH) {
            List<@Nullable Object> values = Arrays.asList(key);
            return values.contains(null) ? owners.size() - 1 : rank(values, false);
        }
        long hash = PartitionHash.of(types, withSortKeys(key));
        for (Map.Entry<Integer, Map<Integer, Integer>> modulus : hashed.entrySet()) {
            Integer partition =
                    modulus.getValue().get((int) Long.remainderUnsigned(hash, modulus.getKey()));
            if (partition != null) {
                return partition;
            }
        }
        return NONE;
    }

    /// A string under a nondeterministic collation is hashed by its sort key.
    private @Nullable Object[] withSortKeys(@Nullable Object[] key) {
        @Nullable Object[] hashable = key.clone();
        for (int i = 0; i < key.length; i++) {
            IcuLocale locale = Collation.equalityOf(orders.get(i).collation());
            Object value = key[i];
            if (locale != null && value != null) {
                hashable[i] = CollationKeys.sortKey(types.get(i), value, locale);
            }
        }
        return hashable;
    }

    public BitSet allSlots() {
        BitSet slots = new BitSet();
        slots.set(0, owners.size());
        return slots;
    }

    /// Adds the slot of the keys with a NULL. Not for hashing.
    public void addNull(BitSet slots) {
        slots.set(owners.size() - 1);
    }

    /// One end of a range of values.
    public record End(Object value, boolean inclusive) {}

    /// Adds the slots of the keys that begin with `prefix` and go on with a value in a range. Not for hashing.
    ///
    /// @param from and `to`: null for no limit
    public void addRange(List<Object> prefix, @Nullable End from, @Nullable End to, BitSet slots) {
        int first =
                rank(
                        from == null
                                ? ended(prefix, Infinity.BELOW)
                                : ended(
                                        ended(prefix, from.value()),
                                        from.inclusive() ? Infinity.BELOW : Infinity.ABOVE),
                        true);
        int last =
                rank(
                        to == null
                                ? ended(prefix, Infinity.ABOVE)
                                : ended(
                                        ended(prefix, to.value()),
                                        to.inclusive() ? Infinity.ABOVE : Infinity.BELOW),
                        false);
        if (first <= last) {
            slots.set(first, last + 1);
        }
        // A later column may be NULL.
        if (prefix.size() + 1 < types.size()) {
            addNull(slots);
        }
    }

    /// The partitions that own some of the slots.
    public BitSet partitionsOf(BitSet slots) {
        BitSet partitions = new BitSet();
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (owners.get(slot) != NONE) {
                partitions.set(owners.get(slot));
            }
        }
        return partitions;
    }

    public boolean ownsAny(int partition, BitSet slots) {
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (owners.get(slot) == partition) {
                return true;
            }
        }
        return false;
    }

    /// The partitions in the order of their bounds, the default one last.
    public List<Integer> inOrder(List<Bound> bounds) {
        Set<Integer> order = new LinkedHashSet<>(owners);
        order.remove(NONE);
        int rest = bounds.indexOf(new Bound.Default());
        if (order.remove(rest)) {
            order.add(rest);
        }
        return List.copyOf(order);
    }
}
