package io.quorate.sql.ddl.recompute;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.Computation.Kind;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.integrity.IndexComparison;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.stored.OutdatedIndexes;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares what a table has stored with what its [Computation]s give now. It only reads, and
/// writers go on meanwhile.
///
/// A difference proves a corrected built-in only if built-ins alone decide the result. A user's
/// function may have been replaced, or may read settings that only the application knows. The check
/// passes on a warning for such a difference, and for an expression that fails.
public final class ComputedDataCheck {
    private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

    private final TableDescriptor table;
    private final DdlSession session;
    private final Schema schema;
    private final Consumer<String> warnings;

    /// Throws SERIALIZATION_FAILURE if the table has changed.
    public ComputedDataCheck(TableDescriptor table, DdlSession session, Consumer<String> warnings) {
        this.table = table;
        this.session = session;
        this.warnings = warnings;
        schema = session.changes().known();
        TableDescriptor now = schema.table(table.oid());
        if (now == null || now.version() != table.version()) {
            throw SchemaPin.schemaChanged();
        }
    }

    /// Lists the stored columns and checks of a table. A partitioned table has no rows, and its key
    /// expressions stand for the bounds of its partitions.
    static List<Computation> ofRows(TableDescriptor table) {
        return Computation.definedBy(table).stream()
                .filter(each -> each.kind() != Kind.INDEX)
                .filter(each -> (each.kind() == Kind.PARTITION_KEY) == table.isPartitioned())
                .filter(each ->
                        each.kind() != Kind.PARTITION_KEY
                                || !(Parser.parseExpression(each.sql())
                                        instanceof Expression.ColumnReference))
                .toList();
    }

    /// Returns whether queries must avoid an index, because a corrected built-in can have made it
    /// differ from its rows.
    boolean isOutdated(IndexDescriptor index) {
        String name = "index " + Identifiers.quote(index.name());
        return unlessFailing(
                name,
                () -> {
                    if (StoredRows.compare(index, table, session) == IndexComparison.EQUAL) {
                        return false;
                    }
                    if (expressionsOf(index).stream()
                                    .anyMatch(each -> OutdatedIndexes.isAtRisk(table, index, each))
                            || !(dependsOnApplication(index) || printsFloat(index))) {
                        return true;
                    }
                    warnings.accept(Remedies.ofUnprovenIndex(table, index));
                    return false;
                });
    }

    /// Returns whether a rebuild under default settings could give an index other keys than the
    /// application computes.
    public boolean isUnsafeToRebuild(IndexDescriptor index) {
        return dependsOnApplication(index) || (printsFloat(index) && !hasOldTextOfFloats(index));
    }

    /// Whether the correction of the text of floats explains an index's entries. It is older than
    /// records, and has not changed the rounded text that some clients choose.
    private boolean hasOldTextOfFloats(IndexDescriptor index) {
        return !IndexRecords.isRecorded(index)
                && session.withSetting(
                                "extra_float_digits",
                                "0",
                                () -> StoredRows.compare(index, table, session))
                        == IndexComparison.DIFFERING_ROW;
    }

    /// Describes why the job must not rebuild an outdated index; null if it may.
    @Nullable String obstacleTo(IndexDescriptor index) {
        if (isUnsafeToRebuild(index)) {
            return Remedies.ofApplicationIndex(table, index);
        }
        if (!index.isDistinct()) {
            return null;
        }
        Remedies remedies = new Remedies(table, session);
        Query query =
                (Query)
                        Parser.parseStatement(
                                remedies.duplicatesIn(index, sql -> "(" + sql + ")") + " LIMIT 1");
        return session.firstRow(table.oid(), query) == null ? null : remedies.ofDuplicates(index);
    }

    /// Describes each stored column, check and partition bound that a corrected built-in has made
    /// unfit for some row.
    List<String> rowProblems() {
        List<String> problems = new ArrayList<>();
        List<Computation> all = ofRows(table);
        // The bounds of a partition are validated together, with those of all tables above it.
        for (TableDescriptor holder : Hierarchy.withPartitions(table, schema)) {
            if (!holder.isPartitioned()) {
                for (Computation each : all) {
                    if (hasProblem(each, holder)) {
                        problems.add(new Remedies(holder, session).ofRows(each));
                    }
                }
            }
        }
        return problems.stream().distinct().toList();
    }

    private boolean hasProblem(Computation computation, TableDescriptor holder) {
        String name =
                switch (computation.kind()) {
                    case PARTITION_KEY -> "partition " + Identifiers.quote(holder.name());
                    case CHECK, DOMAIN_CHECK -> "check " + Identifiers.quote(computation.name());
                    case INDEX, GENERATED_COLUMN ->
                            "column " + Identifiers.quote(computation.name());
                };
        return unlessFailing(
                name,
                () -> {
                    if (!canHaveChanged(bound(computation)) || fits(computation, holder)) {
                        return false;
                    }
                    List<Computation> causes =
                            computation.kind() == Kind.PARTITION_KEY
                                    ? Computation.in(holder, schema).stream()
                                            .filter(each -> each.kind() == Kind.PARTITION_KEY)
                                            .toList()
                                    : List.of(computation);
                    if (causes.stream().noneMatch(this::dependsOnApplication)) {
                        return true;
                    }
                    warn(name, "its results depend on a function or a setting of the application");
                    return false;
                });
    }

    private boolean fits(Computation computation, TableDescriptor holder) {
        if (computation.kind() == Kind.GENERATED_COLUMN) {
            return !StoredRows.differ(Set.of(computation.name()), holder, session);
        }
        try {
            StoredRows.validate(computation, holder, session);
            return true;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.CHECK_VIOLATION) {
                throw error;
            }
            return false;
        }
    }

    /// A function that is inlined into immutable built-ins reads no setting. If its index differs,
    /// an earlier release has replaced the function without a rebuild.
    private boolean dependsOnApplication(IndexDescriptor index) {
        return expressionsOf(index).stream()
                .anyMatch(each -> Exprs.callsRoutine(each) || readsSetting(each));
    }

    /// Whether a user's function or a setting, other than the digits of floats, is involved.
    private boolean dependsOnApplication(Computation computation) {
        return DependencyClosure.of(computation, schema).hasRoutine()
                || readsSetting(bound(computation));
    }

    private static boolean readsSetting(Expr expression) {
        return !Exprs.isImmutable(expression) || OutdatedIndexes.printsBytes(expression);
    }

    private boolean printsFloat(IndexDescriptor index) {
        return expressionsOf(index).stream().anyMatch(OutdatedIndexes::printsFloat);
    }

    private List<Expr> expressionsOf(IndexDescriptor index) {
        return Computation.ofIndex(index, table).stream().map(this::bound).toList();
    }

    private Expr bound(Computation computation) {
        return session.definitions().bindKey(computation.sql(), table).value();
    }

    /// Whether a corrected built-in can have changed a result. Comparisons of stored values cannot,
    /// and an expression that is not immutable never promised a result.
    private static boolean canHaveChanged(Expr expression) {
        return Exprs.isImmutable(expression) && Exprs.any(expression, ComputedDataCheck::computes);
    }

    private static boolean computes(Expr expr) {
        if (expr instanceof Expr.Cast cast) {
            TypeKind from = cast.operand().type().kind();
            boolean keepsText =
                    cast.type().kind() == TypeKind.TEXT
                            && (from == TypeKind.VARCHAR || from == TypeKind.BPCHAR);
            return !keepsText && !Exprs.isRowless(cast);
        }
        return Exprs.callees(expr).stream().anyMatch(callee -> !isComparison(callee));
    }

    private static boolean isComparison(Callee callee) {
        return !callee.isUserDefined()
                && callee.operator() != null
                && COMPARISONS.contains(callee.operator().symbol());
    }

    /// Returns the result of a test. Warns and returns false if a stored expression fails in it.
    private boolean unlessFailing(String name, BooleanSupplier test) {
        try {
            return test.getAsBoolean();
        } catch (QuorateException error) {
            if (!Recomputation.blamesDefinition(error)) {
                throw error;
            }
            // The message may quote a row, which an event must not.
            warn(name, "its expression fails with SQLSTATE " + error.code().sqlState());
            return false;
        }
    }

    private void warn(String name, String reason) {
        warnings.accept(
                "%1$s of table %2$s was not checked, because %3$s. Run `ADMIN CHECK TABLE %2$s` with the application's settings"
                        .formatted(name, Remedies.nameOf(table), reason));
    }
}
