package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The sort of an ORDER BY. A column under an ICU collation is sorted by its key, which becomes a further column.
public final class CollatedSort {
    private final CollationBinder collations;
    private final ComparedLocales locales;
    private final Rel input;
    private final int width;
    private final List<SortKey> keys = new ArrayList<>();
    private final List<Expr> added = new ArrayList<>();

    /// For each column of the input that is sorted by, the one that it was first sorted by.
    private final Map<Integer, Sorted> slots = new HashMap<>();

    private record Sorted(int slot, DeclaredType declared) {}

    /// @param width of the input
    public CollatedSort(Binding binding, Rel input, int width) {
        this.collations = new CollationBinder(binding);
        this.locales = new ComparedLocales(binding);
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
        slots.putIfAbsent(key.slot(), new Sorted(keys.getLast().slot(), declared));
    }

    /// Adds a key of DISTINCT ON after those of ORDER BY, and returns a column that is equal for the same rows.
    public int addDistinct(SortKey key, DeclaredType declared, int position) {
        ValueLocales equality = locales.ofEquality(key.type(), declared, position);
        if (keys.isEmpty() && equality.isEmpty()) {
            return key.slot();
        }
        if (keys.isEmpty()) {
            added.add(CollatedExprs.key(new Expr.ColumnRef(key.slot(), key.type()), equality));
            return width + added.size() - 1;
        }
        Sorted sorted = slots.get(key.slot());
        if (sorted == null) {
            add(
                    key,
                    declared.hidesLocale() || !declared.collation().isDetermined()
                            ? DeclaredType.PLAIN
                            : declared,
                    position);
            return keys.getLast().slot();
        }
        if (!equality.equals(locales.ofEquality(key.type(), sorted.declared(), position))) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "SELECT DISTINCT ON expressions must match initial ORDER BY expressions",
                    position);
        }
        return sorted.slot();
    }

    public boolean addsColumns() {
        return !added.isEmpty();
    }

    /// The input itself if there are no keys.
    public Rel sorted() {
        Rel rows =
                addsColumns()
                        ? withKeys(
                                input instanceof Rel.Project list
                                        ? list
                                        : new Rel.Project(input, BoundRel.references(input)))
                        : input;
        return keys.isEmpty() ? rows : new Rel.Sort(rows, keys);
    }

    /// Adds the keys to the select list, which must stay directly under the sort for the planner to postpone its volatile
    /// and costly outputs. Such a value that is sorted by is computed once, below the list.
    private Rel withKeys(Rel.Project list) {
        List<Expr> columns = new ArrayList<>(list.expressions());
        List<Expr> below = new ArrayList<>(BoundRel.references(list.input()));
        int inputWidth = below.size();
        for (Expr key : added) {
            int slot = Exprs.slots(key).nextSetBit(0);
            Expr value = columns.get(slot);
            if (Exprs.isVolatile(value)
                    || Exprs.containsSubquery(value)
                    || Exprs.callsRoutine(value)) {
                columns.set(slot, new Expr.ColumnRef(below.size(), value.type()));
                below.add(value);
            }
            columns.add(Exprs.replaceColumns(key, columns));
        }
        return new Rel.Project(
                below.size() == inputWidth ? list.input() : new Rel.Project(list.input(), below),
                columns);
    }
}
