package io.quorate.sql.ddl.recompute;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.integrity.IndexComparison;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares the stored rows of a table with what its expressions give now. It changes nothing.
public final class StoredRows {
    private StoredRows() {}

    /// Locks the tables that new values would affect. Throws 55000 if one has stored results that
    /// this session would not compute even without the change. A function that is wrongly declared
    /// IMMUTABLE has then read other settings, which only the application knows.
    public static void requireReproducible(Staleness staleness, DdlSession session) {
        Recomputation.lock(staleness, session)
                .forEach((oid, outdated) -> {
                    TableDescriptor table =
                            Check.present(session.changes().known().table(oid), "it is locked");
                    outdated.stream()
                            .filter(each -> each.kind() != Computation.Kind.DOMAIN_CHECK)
                            .forEach(each ->
                                    Recomputation.requireTrust(each.closure(), oid, session));
                    Set<String> columns =
                            outdated.stream()
                                    .filter(each ->
                                            each.kind() == Computation.Kind.GENERATED_COLUMN)
                                    .map(each -> each.computation().name())
                                    .collect(Collectors.toSet());
                    if (!columns.isEmpty() && differ(columns, table, session)) {
                        throw otherResults("a generated column of " + session.described(table));
                    }
                    for (IndexDescriptor index : table.secondary()) {
                        if (differs(index, table, session)) {
                            throw otherResults("index \"" + index.name() + "\"");
                        }
                    }
                });
    }

    /// Whether some row has another value in one of these generated columns than it would get now.
    public static boolean differ(Set<String> columns, TableDescriptor table, DdlSession session) {
        TableDescriptor reduced = reduced(table, columns).withInheritance(Inheritance.NONE);
        UnaryOperator<@Nullable Object[]> computation =
                session.conversion(table, reduced, Map.of());
        boolean[] differs = {false};
        scan(
                table,
                row ->
                        differs[0] =
                                differs[0]
                                        || !generatedIn(reduced, row)
                                                .equals(
                                                        generatedIn(
                                                                reduced, computation.apply(row))),
                session);
        return differs[0];
    }

    /// Throws 23514 if some row violates a check, or lies outside its partition's bounds.
    public static void validate(
            Computation computation, TableDescriptor table, DdlSession session) {
        TableDescriptor reduced = reduced(table, Set.of());
        if (computation.kind() == Computation.Kind.CHECK) {
            reduced =
                    reduced.withInheritance(Inheritance.NONE)
                            .withChecks(
                                    table.checks().stream()
                                            .filter(check ->
                                                    check.expressionSql().equals(computation.sql()))
                                            .toList());
        }
        UnaryOperator<@Nullable Object[]> validation = session.conversion(table, reduced, Map.of());
        scan(
                table,
                row -> {
                    var _ = validation.apply(row);
                },
                session);
    }

    /// An index of built-in functions alone is not read, because a rebuild cannot make it worse.
    private static boolean differs(
            IndexDescriptor index, TableDescriptor table, DdlSession session) {
        return Computation.ofIndex(index, table).stream()
                        .anyMatch(each ->
                                Exprs.callsRoutine(
                                        session.definitions().bindKey(each.sql(), table).value()))
                && compare(index, table, session) == IndexComparison.DIFFERING_ROW;
    }

    /// Compares an index with the entries that its rows give now. Evaluates no other index.
    public static IndexComparison compare(
            IndexDescriptor index, TableDescriptor table, DdlSession session) {
        TableDescriptor alone = table.withSecondary(List.of(index)).withoutUnusedColumns();
        SchemaTransaction changes = session.changes();
        return IndexComparison.of(
                alone,
                index,
                session.hiddenColumns(alone),
                changes.transaction().statement(),
                changes.known());
    }

    /// Returns the table without indexes and checks. It computes only the given columns, and leaves out
    /// the checks of their domains.
    private static TableDescriptor reduced(TableDescriptor table, Set<String> computed) {
        TableDescriptor plain =
                TableRewrites.withoutGeneration(
                        table.withSecondary(List.of()).withoutUnusedColumns().withChecks(List.of()),
                        column -> !computed.contains(column.name()));
        return plain.withColumns(
                plain.columns().stream()
                        .map(column -> column.isGenerated() ? column.withDomain(0) : column)
                        .toList(),
                plain.nextColumnId());
    }

    private static void scan(
            TableDescriptor table, Consumer<@Nullable Object[]> check, DdlSession session) {
        session.actAsOwnerOf(
                table.oid(), () -> Backfill.forEachRow(table, session.changes(), check));
    }

    private static ByteSlice generatedIn(TableDescriptor table, @Nullable Object[] row) {
        ByteWriter out = new ByteWriter(32);
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (column.isGenerated()) {
                Object value = row[table.positionOf(column.id())];
                out.putBoolean(value != null);
                if (value != null) {
                    ValueEncoding.encode(column.type(), value, out);
                }
            }
        }
        return out.intoSlice();
    }

    private static QuorateException otherResults(String object) {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                object + " holds other results than this session computes");
    }
}
