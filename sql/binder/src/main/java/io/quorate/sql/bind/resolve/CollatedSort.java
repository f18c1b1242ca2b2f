package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The sort of an ORDER BY. A column under an ICU collation is sorted by its key, which becomes a further column.
public final class CollatedSort {
    private final CollationBinder collations;
    private final Rel input;
    private final int width;
    private final List<SortKey> keys = new ArrayList<>();
    private final List<Expr> added = new ArrayList<>();

    /// For each column of the input that is sorted by, the one that it was first sorted by.
    private final Map<Integer, Integer> slots = new HashMap<>();

    /// @param width of the input
    public CollatedSort(Binding binding, Rel input, int width) {
        this.collations = new CollationBinder(binding);
        this.input = input;
        this.width = width;
    }

    public void add(SortKey key, DeclaredType declared, int position) {
        Expr value = new Expr.ColumnRef(key.slot(), key.type());
        Expr by = collations.sortKey(value, declared, position);
        if (by.equals(value)) {
            keys.add(key);
        } else {
            keys.add(
                    new SortKey(
                            width + added.size(), by.type(), key.descending(), key.nullsFirst()));
            added.add(by);
        }
        slots.putIfAbsent(key.slot(), keys.getLast().slot());
    }

    /// A column that is equal for the same rows as one of the input, and is a sort key if that is.
    public int slotOf(int inputSlot) {
        return slots.getOrDefault(inputSlot, inputSlot);
    }

    public boolean addsColumns() {
        return !added.isEmpty();
    }

    /// The input itself if there are no keys.
    public Rel sorted() {
        Rel rows = input;
        if (addsColumns()) {
            List<Expr> columns = new ArrayList<>(BoundRel.references(input));
            columns.addAll(added);
            rows = new Rel.Project(input, columns);
        }
        return keys.isEmpty() ? rows : new Rel.Sort(rows, keys);
    }
}
