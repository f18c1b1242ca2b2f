package io.quorate.sql.ddl.legacy;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.integrity.IndexComparison;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Compares what a table has stored with what its expressions compute now. It only reads, and
/// writers go on meanwhile.
///
/// A difference proves nothing if the expression fails in this session, or depends on the
/// session. The check leaves such a rule as it is, and passes on a warning. An index with stray
/// entries is wrong for every session, so it is outdated all the same.
final class ComputedDataCheck {
    private final TableDescriptor table;
    private final DdlSession session;
    private final Consumer<String> warnings;

    /// A rule that the scan of a table still evaluates.
    private record Watched(
            String name,
            RowRule rule,
            UnaryOperator<@Nullable Object[]> evaluation,
            Supplier<List<String>> remedies) {}

    /// Throws SERIALIZATION_FAILURE if the table has changed.
    ComputedDataCheck(TableDescriptor table, DdlSession session, Consumer<String> warnings) {
        this.table = table;
        this.session = session;
        this.warnings = warnings;
        TableDescriptor now = session.changes().known().table(table.oid());
        if (now == null || now.version() != table.version()) {
            throw SchemaPin.schemaChanged();
        }
    }

    /// Whether a table has rules about rows, judging by its descriptor alone. A partitioned table
    /// stands for the bounds of its partitions.
    static boolean hasRowRules(TableDescriptor table) {
        Inheritance.Key key = table.inheritance().key();
        if (key != null) {
            return key.keys().stream()
                    .anyMatch(sql ->
                            !(Parser.parseExpression(sql) instanceof Expression.ColumnReference));
        }
        return table.checks().stream().anyMatch(CheckDescriptor::validated)
                || table.visibleColumns().stream().anyMatch(ColumnDescriptor::isGenerated);
    }

    /// Returns whether an index differs from what its expressions give, so that a rebuild mends it.
    boolean isOutdated(IndexDescriptor index) {
        String name = "index " + Identifiers.quote(index.name());
        try {
            // The expressions of other indexes may fail.
            TableDescriptor alone = table.withSecondary(List.of(index)).withoutUnusedColumns();
            StatementAccess statement = session.changes().transaction().statement();
            return switch (IndexComparison.of(
                    alone,
                    index,
                    session.hiddenColumns(alone),
                    statement,
                    session.changes().known())) {
                case IndexComparison.Equal _ -> false;
                case IndexComparison.SurplusEntry _ -> true;
                case IndexComparison.DifferingRow(List<@Nullable Object> row) ->
                        IndexComparison.hasStrayEntry(alone, index, statement)
                                || isConclusive(
                                        name,
                                        RowRule.ofIndex(alone, index, session),
                                        row.toArray());
            };
        } catch (QuorateException error) {
            skip(name, error);
            return false;
        }
    }

    /// Describes the duplicates that a rebuild of the index would fail on; null if there are none.
    @Nullable String duplicatesIn(IndexDescriptor index) {
        if (!index.isDistinct()) {
            return null;
        }
        Remedies remedies = new Remedies(table, session);
        return hasDuplicates(index, ColumnDescriptor::isHidden, remedies)
                ? remedies.ofDuplicates(index)
                : null;
    }

    /// @param isComputed chooses the columns whose expressions count instead of their stored values
    private boolean hasDuplicates(
            IndexDescriptor index, Predicate<ColumnDescriptor> isComputed, Remedies remedies) {
        UniqueKeySql key = UniqueKeySql.of(table, index, isComputed, remedies::storedValueOf);
        Query query = (Query) Parser.parseStatement(key.duplicatesIn(remedies.rows()) + " LIMIT 1");
        return session.firstRow(table.oid(), query) != null;
    }

    /// Describes a stored column that differs, after the duplicates that its update would fail on.
    private List<String> remediesOf(ColumnDescriptor column, Remedies remedies) {
        List<String> found = new ArrayList<>();
        for (IndexDescriptor index : table.indexes()) {
            if (index.isDistinct() && index.columnIds().contains(column.id())) {
                try {
                    if (hasDuplicates(index, ColumnDescriptor::isGenerated, remedies)) {
                        found.add(remedies.ofRecomputedDuplicates(index));
                    }
                } catch (QuorateException error) {
                    skip("index " + Identifiers.quote(index.name()), error);
                }
            }
        }
        found.add(remedies.ofColumn(column));
        return found;
    }

    /// Describes each stored column, check and partition bound that some row no longer fits.
    List<String> rowProblems() {
        List<String> problems = new ArrayList<>();
        if (!table.isPartitioned()) {
            scan(table, ownRules(), problems);
            return problems;
        }
        Schema schema = session.changes().known();
        for (TableDescriptor partition : Hierarchy.withPartitions(table, schema)) {
            if (!partition.isPartitioned() && hasRowRules(table)) {
                scan(partition, boundsOf(partition, schema), problems);
            }
        }
        return problems;
    }

    private List<Watched> ownRules() {
        Remedies remedies = new Remedies(table, session);
        List<Watched> rules = new ArrayList<>();
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (column.isGenerated()) {
                watch(
                        "column " + Identifiers.quote(column.name()),
                        () -> RowRule.ofColumn(table, column, session),
                        () -> remediesOf(column, remedies),
                        rules);
            }
        }
        for (CheckDescriptor check : table.checks()) {
            if (check.validated()) {
                watch(
                        "check " + Identifiers.quote(check.name()),
                        () -> RowRule.ofCheck(table, check, session),
                        () -> List.of(remedies.ofCheck(check)),
                        rules);
            }
        }
        return rules;
    }

    private List<Watched> boundsOf(TableDescriptor partition, Schema schema) {
        List<String> keys = new ArrayList<>();
        for (TableDescriptor above : Hierarchy.lineage(partition, schema)) {
            Inheritance.Key key = above.inheritance().key();
            keys.addAll(key == null ? List.of() : key.keys());
        }
        List<Watched> rules = new ArrayList<>();
        watch(
                "partition " + Identifiers.quote(partition.name()),
                () -> RowRule.ofBounds(partition, keys, session),
                () -> List.of(new Remedies(partition, session).ofBounds()),
                rules);
        return rules;
    }

    private void watch(
            String name,
            Supplier<RowRule> binding,
            Supplier<List<String>> remedies,
            List<Watched> rules) {
        try {
            RowRule rule = binding.get();
            if (rule.needsCheck()) {
                rules.add(
                        new Watched(
                                name,
                                rule,
                                session.conversion(rule.table(), rule.reduced(), Map.of()),
                                remedies));
            }
        } catch (QuorateException error) {
            skip(name, error);
        }
    }

    /// Reads the columns that the rules use, until each rule is decided or the rows end.
    private void scan(TableDescriptor source, List<Watched> rules, List<String> problems) {
        if (rules.isEmpty()) {
            return;
        }
        BitSet used = new BitSet();
        for (Watched each : rules) {
            each.rule().expressions().forEach(expression -> used.or(Exprs.slots(expression)));
            List<ColumnDescriptor> columns = each.rule().reduced().columns();
            for (int i = 0; i < columns.size(); i++) {
                used.set(i, used.get(i) || columns.get(i).isGenerated());
            }
        }
        int[] positions = used.stream().filter(at -> at < source.visibleColumns().size()).toArray();
        List<String> names = new ArrayList<>();
        for (int position : positions) {
            names.add(source.columns().get(position).name());
        }
        try (Execution rows =
                session.rows(Statements.selectColumns(names, Relations.ownRows(source, null)))) {
            @Nullable Object[] values;
            while (!rules.isEmpty() && (values = rows.next()) != null) {
                Cancellation.step();
                @Nullable Object[] row = new Object[source.columns().size()];
                for (int i = 0; i < positions.length; i++) {
                    row[positions[i]] = values[i];
                }
                rules.removeIf(each -> isDecidedBy(row, each, problems));
            }
        }
    }

    private boolean isDecidedBy(@Nullable Object[] row, Watched watched, List<String> problems) {
        RowRule rule = watched.rule();
        try {
            if (rule.computedValues(watched.evaluation().apply(row))
                    .equals(rule.computedValues(row))) {
                return false;
            }
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.CHECK_VIOLATION) {
                skip(watched.name(), error);
                return true;
            }
        }
        if (isConclusive(watched.name(), rule, row)) {
            watched.remedies().get().stream()
                    .filter(each -> !problems.contains(each))
                    .forEach(problems::add);
        }
        return true;
    }

    private boolean isConclusive(String name, RowRule rule, @Nullable Object[] differingRow) {
        if (rule.dependsOnSession(differingRow, session)) {
            warn(name, "its function depends on the session or the clock");
            return false;
        }
        return true;
    }

    /// Warns of a rule whose expression fails. Throws any other error.
    private void skip(String name, QuorateException error) {
        if (!RowRule.isAboutExpression(error)) {
            throw error;
        }
        // The message may quote a row, which an event must not.
        warn(name, "its expression fails with SQLSTATE " + error.code().sqlState());
    }

    private void warn(String name, String reason) {
        warnings.accept(
                "%1$s of table %2$s was not checked, because %3$s. Run `ADMIN CHECK TABLE %2$s` with the application's settings"
                        .formatted(name, Remedies.nameOf(table), reason));
    }
}
