package io.quorate.sql.ddl.backfill;

import io.quorate.sql.backfill.BuildPlan;
import io.quorate.sql.backfill.RowMapping;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.cast.Casts;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the rows of a table anew, with all index entries, under a number that nobody reads before the
/// change of the schema commits. If this node dies on the way, the table is as it was.
public final class TableRewrites {
    private TableRewrites() {}

    /// Puts `after`, which is taken over, in the place of `before`.
    ///
    /// @param using the values of columns, by number, over the old row; the others keep theirs, cast to a
    ///     new type, and new ones have their default
    public static void rewrite(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            BuildSession session) {
        rewrite(before, after, using, Author.OWNER, session.writerId(), session);
    }

    /// As [#rewrite], for an ALTER TABLE that has [written][Author#CALLER] the new values.
    public static void alter(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            BuildSession session) {
        rewrite(before, after, using, Author.CALLER, session.writerId(), session);
    }

    /// As [#rewrite], for a change of the primary index alone. The rows keep their values and their `xmin`.
    public static void rekey(TableDescriptor before, TableDescriptor after, BuildSession session) {
        // Asking for the id makes the xmin of the transaction's own rows final, before they are
        // copied.
        var _ = session.writerId();
        rewrite(before, after, Map.of(), Author.OWNER, RowMapping.SAME_WRITER, session);
    }

    private static void rewrite(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author,
            long writer,
            BuildSession session) {
        SchemaTransaction changes = session.changes();
        TableDescriptor moved = withoutMissingValues(after).withStorage(changes.newId());
        load(changes.transaction(), before, moved, using, author, writer, session);
        changes.put(moved.withStatistics(keptStatistics(before, after, using)));
        changes.storageChanges()
                .noteTransformed(
                        moved,
                        using.keySet().stream()
                                .filter(id -> !isColumnItself(using.get(id), id, before))
                                .toList());
    }

    /// Whether a USING clause is the column or a cast of it, which leaves the meaning of its values alone.
    private static boolean isColumnItself(
            @Nullable Expression using, int columnId, TableDescriptor table) {
        Expression value = using instanceof Expression.Cast cast ? cast.operand() : using;
        ColumnDescriptor named =
                value instanceof Expression.ColumnReference reference
                        ? table.column(reference.last())
                        : null;
        return named != null && named.id() == columnId;
    }

    /// Rewrites a table that this transaction has created, with changed values. Only unique indexes are checked.
    ///
    /// @param change changes the visible columns of a row in place
    static void changeValues(
            TableDescriptor table, Consumer<@Nullable Object[]> change, BuildSession session) {
        SchemaTransaction changes = session.changes();
        TableDescriptor moved = withoutMissingValues(table).withStorage(changes.newId());
        Consumer<@Nullable Object[]> hiddenColumns = session.hiddenColumns(moved);
        RowMapping mapping =
                RowMapping.ofRewrite(
                        table,
                        moved,
                        row -> {
                            change.accept(row);
                            hiddenColumns.accept(row);
                            return row;
                        },
                        session.writerId());
        Backfill backfill = new Backfill(session);
        session.actAsOwnerOf(
                table.oid(),
                () -> backfill.runExclusive(changes.transaction(), mapping, () -> null));
        changes.put(moved.withStatistics(null));
    }

    /// Empties `table`, which is taken over, and loads the rows that `source` sees under an older descriptor.
    ///
    /// @param using as for [#rewrite]
    public static void refill(
            Transaction source,
            TableDescriptor older,
            TableDescriptor table,
            Map<Integer, Expression> using,
            BuildSession session) {
        SchemaTransaction changes = session.changes();
        changes.empty(withoutMissingValues(table), changes.newId());
        TableDescriptor emptied = changes.current(table);
        load(source, older, emptied, using, Author.OWNER, session.writerId(), session);
        changes.put(emptied.withStatistics(older.statistics()));
    }

    /// Returns the table with some of its stored generated columns as plain ones. A rewrite from such
    /// a descriptor computes their values again.
    public static TableDescriptor withoutGeneration(
            TableDescriptor table, Predicate<ColumnDescriptor> chosen) {
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(column ->
                column.generation() == ColumnDescriptor.Generation.STORED && chosen.test(column)
                        ? column.generated(ColumnDescriptor.Generation.NONE, null)
                        : column);
        return table.withColumns(columns, table.nextColumnId());
    }

    /// Whether a stored column was generated before, and has a type to which its values can be assigned.
    /// As in PostgreSQL, it then keeps them, since an earlier body of a function may have computed them.
    private static boolean keepsValues(ColumnDescriptor column, TableDescriptor from) {
        int position = from.positionOf(column.id());
        ColumnDescriptor old = position < 0 ? null : from.columns().get(position);
        return old != null
                && old.isGenerated()
                && (old.type().sameTypeAs(column.type())
                        || Casts.canCoerce(old.type(), column.type(), CastContext.ASSIGNMENT));
    }

    private static TableDescriptor withoutMissingValues(TableDescriptor table) {
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(column -> column.withMissing(null));
        return table.withColumns(columns, table.nextColumnId());
    }

    private static void load(
            Transaction source,
            TableDescriptor from,
            TableDescriptor to,
            Map<Integer, Expression> using,
            Author author,
            long writer,
            BuildSession session) {
        Backfill backfill = new Backfill(session);
        TableDescriptor converted = withoutGeneration(to, column -> keepsValues(column, from));
        RowMapping mapping =
                RowMapping.ofRewrite(
                        from, to, session.conversion(from, converted, using, author), writer);
        Supplier<@Nullable BuildPlan> plan =
                () ->
                        new BuildPlan(
                                from,
                                session.conversionPlan(from, converted, using, author),
                                true,
                                writer);
        Runnable build = () -> backfill.runExclusive(source, mapping, plan);
        switch (author) {
            case OWNER -> session.actAsOwnerOf(to.oid(), build);
            case CALLER -> build.run();
        }
        to.exclusions().forEach(index -> Backfill.checkExclusion(to, index, session));
        for (IndexDescriptor index : to.secondary()) {
            // The index of a deferrable constraint takes duplicates. A unique copy finds them, and
            // is left to garbage collection.
            if (index.isDistinct() && !index.unique()) {
                IndexDescriptor copy = index.asUnique().withStorage(session.newId(), 1);
                new Backfill(session).index(to, copy);
            }
        }
    }

    /// The row count, and the statistics of the columns whose values stay the same.
    private static @Nullable TableStatistics keptStatistics(
            TableDescriptor before, TableDescriptor after, Map<Integer, Expression> using) {
        TableStatistics known = after.statistics();
        if (known == null) {
            return null;
        }
        List<ColumnStatistics> kept = new ArrayList<>();
        for (ColumnDescriptor column : after.visibleColumns()) {
            ColumnStatistics statistics = known.column(column.id());
            if (statistics != null
                    && !using.containsKey(column.id())
                    && before.columnById(column.id()).type().equals(column.type())) {
                kept.add(statistics);
            }
        }
        return new TableStatistics(known.rows(), known.madeMillis(), kept);
    }

    /// The rows of a table that is taken over move under hidden row ids. Its columns stay NOT NULL.
    public static void dropPrimaryKey(TableDescriptor table, BuildSession session) {
        rekey(table, table.withPrimary(IndexDescriptor.hiddenPrimary(1)), session);
    }
}
