package io.quorate.sql.ddl.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.integrity.IndexComparison;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Brings tables that were filled under another [ValuesVersion] into agreement with the session's
/// database. It rebuilds their indexes, computes their stored columns again, and validates their
/// checks and partition bounds, all in the session's transaction.
///
/// It needs no list of changed functions. An expression is affected if the binder makes something
/// else of it under the former values, or if it calls a user's routine, whose body may do anything.
public final class Recomputation {
    private final DdlSession session;
    private final SchemaTransaction changes;

    /// The session's database with the rules under which the tables were filled.
    private final Schema former;

    private final Cause cause;

    /// The change that makes stored results outdated.
    public interface Cause {
        /// Returns what the notices say that objects are rebuilt for.
        String description();

        /// Whether a bound expression of the table has to be evaluated again.
        boolean affects(Purpose purpose, String sql, TableDescriptor table);

        /// Throws 42501 unless the session's role may have expressions evaluated with the privileges
        /// of the table's owner.
        ///
        /// @param table has only the checks and indexes that will be evaluated
        void authorize(TableDescriptor table);
    }

    /// What a table uses an expression for.
    public enum Purpose {
        INDEX,
        GENERATED_COLUMN,
        CHECK,
        PARTITION_KEY
    }

    /// A change of the whole database's values or character classes.
    private final class NewValues implements Cause {
        @Override
        public String description() {
            return "the values of PostgreSQL " + changes.known().database().valuesVersion().major();
        }

        @Override
        public boolean affects(Purpose purpose, String sql, TableDescriptor table) {
            Expr now = session.definitions().bindKey(sql, table).value();
            return Exprs.callsRoutine(now)
                    || !now.equals(session.definitionsIn(former).bindKey(sql, table).value());
        }

        @Override
        public void authorize(TableDescriptor table) {
            // The right to alter the database, or to restore the table, has been checked.
        }
    }

    /// What is affected in one table.
    private record Work(
            TableDescriptor table,
            List<ColumnDescriptor> storedColumns,
            List<IndexDescriptor> indexes,
            List<CheckDescriptor> checks,
            boolean hasPartitionKey) {
        boolean isEmpty() {
            return storedColumns.isEmpty() && indexes.isEmpty() && !validatesRows();
        }

        boolean validatesRows() {
            return !checks.isEmpty() || hasPartitionKey;
        }

        /// The partitions of an earlier release share the keys of their table.
        boolean needsRewrite() {
            return !storedColumns.isEmpty() || (hasPartitionKey && table.partitioning() != null);
        }

        /// Returns the table without its indexes, and with only the affected checks.
        TableDescriptor withOnlyChecks(TableDescriptor current) {
            return current.withSecondary(List.of()).withoutUnusedColumns().withChecks(checks);
        }
    }

    /// @param source the database in which the tables were filled, as it was then; for
    ///     [#requireReproducible], the database as it is to become
    public Recomputation(DatabaseDescriptor source, DdlSession session) {
        this.session = session;
        changes = session.changes();
        DatabaseDescriptor live = changes.known().database();
        DatabaseDescriptor old = live.with(source.valuesVersion());
        // Tables may move between the locales C and C.UTF-8, whose character classes can differ.
        if (source.locale().locale() == null && live.locale().locale() == null) {
            old = old.with(source.locale());
        }
        former =
                changes.catalog()
                        .with(old)
                        .schemaWith(live.oid(), changes.temporary().mark().objects());
        cause = new NewValues();
    }

    /// For [#recompute] after a change within the session's database.
    ///
    /// @param former the schema before that change
    public Recomputation(Schema former, Cause cause, DdlSession session) {
        this.session = session;
        this.former = former;
        this.cause = cause;
        changes = session.changes();
    }

    /// Names the columns whose lexemes an application has stored, if the stems differ between the
    /// two versions. Nothing can compute those again.
    public static List<String> columnsWithStems(
            Collection<TableDescriptor> tables, ValuesVersion from, ValuesVersion to) {
        List<String> names = new ArrayList<>();
        if (from.has(Difference.NEWER_STEMS) != to.has(Difference.NEWER_STEMS)) {
            for (TableDescriptor table : tables) {
                for (ColumnDescriptor column : table.visibleColumns()) {
                    if (!column.isGenerated() && holdsLexemes(column.type())) {
                        names.add(table.schema() + "." + table.name() + "." + column.name());
                    }
                }
            }
        }
        return names;
    }

    private static boolean holdsLexemes(@Nullable SqlType type) {
        return type != null
                && (type.sameTypeAs(TextSearchTypes.TSVECTOR)
                        || type.sameTypeAs(TextSearchTypes.TSQUERY)
                        || holdsLexemes(type.element())
                        || type.fields().stream().anyMatch(field -> holdsLexemes(field.type())));
    }

    /// Locks the affected tables. Throws what their rows violate under the present values.
    ///
    /// @param oids of tables in the session's database
    public void run(Collection<Long> oids) {
        Schema live = changes.known();
        ValuesVersion from = former.database().valuesVersion();
        ValuesVersion to = live.database().valuesVersion();
        if (from == to
                && Collations.codePointClasses(null, former)
                        == Collations.codePointClasses(null, live)) {
            return;
        }
        List<TableDescriptor> tables = withRows(oids);
        recompute(oids);
        for (String column : columnsWithStems(tables, from, to)) {
            session.warn(
                    "01000",
                    "column %s may hold the stems of POSTGRES_VALUES %d, which searches can miss until you compute them again"
                            .formatted(column, from.major()));
        }
    }

    /// As [#run], also if the database's own rules are unchanged.
    public void recompute(Collection<Long> oids) {
        for (Work work : lockAffected(withRows(oids))) {
            session.actAsOwnerOf(work.table().oid(), () -> carryOut(work));
        }
    }

    /// Locks the tables that the change would affect. Throws 55000 if one has
    /// stored results that this session would not compute even without the change. A function that is
    /// wrongly declared IMMUTABLE has then read other settings, which only the application knows.
    ///
    /// @param oids of tables in the session's database
    public void requireReproducible(Collection<Long> oids) {
        for (Work work : lockAffected(withRows(oids))) {
            TableDescriptor table = current(work.table().oid());
            session.actAsOwnerOf(
                    table.oid(),
                    () -> {
                        if (!work.storedColumns().isEmpty()) {
                            requireSameColumns(table);
                        }
                        work.indexes().forEach(index -> requireSameEntries(table, index));
                    });
        }
    }

    private void requireSameColumns(TableDescriptor table) {
        TableDescriptor plain =
                table.withSecondary(List.of()).withoutUnusedColumns().withChecks(List.of());
        UnaryOperator<@Nullable Object[]> computation = session.conversion(table, plain, Map.of());
        Backfill.forEachRow(
                table,
                changes,
                row -> {
                    ByteSlice stored = generatedValues(table, row);
                    if (!stored.equals(generatedValues(plain, computation.apply(row)))) {
                        throw otherResults("a generated column of " + session.described(table));
                    }
                });
    }

    private static ByteSlice generatedValues(TableDescriptor table, @Nullable Object[] row) {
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

    /// An index of built-in functions alone is not read, because a rebuild cannot make it worse.
    private void requireSameEntries(TableDescriptor table, IndexDescriptor index) {
        TableDescriptor alone = table.withSecondary(List.of(index)).withoutUnusedColumns();
        if (alone.columns().stream().noneMatch(each -> isHiddenCall(each, table))) {
            return;
        }
        IndexComparison found =
                IndexComparison.of(
                        alone,
                        index,
                        session.hiddenColumns(alone),
                        changes.transaction().statement(),
                        changes.known());
        if (found instanceof IndexComparison.DifferingRow) {
            throw otherResults("index \"" + index.name() + "\"");
        }
    }

    private boolean isHiddenCall(ColumnDescriptor column, TableDescriptor table) {
        String sql = column.defaultSql();
        return column.isHidden()
                && sql != null
                && !UnboundText.isMarked(sql)
                && Exprs.callsRoutine(session.definitions().bindKey(sql, table).value());
    }

    private static QuorateException otherResults(String object) {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                object + " holds other results than this session computes");
    }

    private List<TableDescriptor> withRows(Collection<Long> oids) {
        return oids.stream().map(this::current).filter(each -> !each.isPartitioned()).toList();
    }

    private List<Work> lockAffected(List<TableDescriptor> tables) {
        List<Work> affected =
                tables.stream().map(this::workIn).filter(work -> !work.isEmpty()).toList();
        for (Work work : affected) {
            cause.authorize(work.needsRewrite() ? work.table() : work.withOnlyChecks(work.table()));
            requireRecomputable(work, changes.known());
        }
        changes.lock(DdlLock.ALTER, affected.stream().map(Work::table).toList());
        return affected;
    }

    private Work workIn(TableDescriptor table) {
        Cancellation.step();
        List<ColumnDescriptor> computed =
                table.columns().stream()
                        .filter(each ->
                                each.isGenerated()
                                        && isAffected(
                                                each.isHidden()
                                                        ? Purpose.INDEX
                                                        : Purpose.GENERATED_COLUMN,
                                                each.defaultSql(),
                                                table))
                        .toList();
        return new Work(
                table,
                computed.stream().filter(column -> !column.isHidden()).toList(),
                table.secondary().stream()
                        .filter(index ->
                                computed.stream().anyMatch(column -> index.isAbout(column.id())))
                        .toList(),
                table.checks().stream()
                        .filter(each ->
                                each.validated()
                                        && isAffected(Purpose.CHECK, each.expressionSql(), table))
                        .toList(),
                Hierarchy.lineage(table, changes.known()).stream()
                        .anyMatch(owner -> hasAffectedKey(owner, table)));
    }

    private boolean hasAffectedKey(TableDescriptor owner, TableDescriptor partition) {
        // A column's classes may differ from the owner's before the change, or after it.
        TableDescriptor row =
                Collations.asKeyedBy(
                        Collations.asKeyedBy(partition, owner, former), owner, changes.known());
        return owner.partitionKeys().stream()
                .anyMatch(key -> isAffected(Purpose.PARTITION_KEY, key, row));
    }

    /// Unbound text of an old release promises no result, and queries avoid its indexes.
    private boolean isAffected(Purpose purpose, @Nullable String sql, TableDescriptor table) {
        return sql != null && !UnboundText.isMarked(sql) && cause.affects(purpose, sql, table);
    }

    private static void requireRecomputable(Work work, Schema live) {
        TableDescriptor table = work.table();
        // The later steps of a concurrent build would go on with the other values.
        if (!table.secondary().stream().allMatch(IndexDescriptor::isValid)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_IN_USE,
                            "an index of table \"" + table.name() + "\" is being built or dropped")
                    .withHint("Try again when that has finished.");
        }
        for (ColumnDescriptor column : work.storedColumns()) {
            if (isInForeignKey(column, table, live)) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot compute column \"%s\" of table \"%s\" again, because a foreign key uses it"
                                        .formatted(column.name(), table.name()))
                        .withHint("Drop the foreign key, and add it again afterwards.");
            }
        }
    }

    private static boolean isInForeignKey(
            ColumnDescriptor column, TableDescriptor table, Schema live) {
        for (TableDescriptor each : Hierarchy.lineage(table, live)) {
            ColumnDescriptor same = each.column(column.name());
            if (same != null
                    && (each.foreignKeys().stream()
                                    .anyMatch(key -> key.columnIds().contains(same.id()))
                            || live.referencesTo(each).stream()
                                    .anyMatch(to ->
                                            to.key().referencedColumnIds().contains(same.id())))) {
                return true;
            }
        }
        return false;
    }

    private void carryOut(Work work) {
        TableDescriptor table = current(work.table().oid());
        if (work.needsRewrite()) {
            rewrite(table);
            return;
        }
        if (work.validatesRows()) {
            UnaryOperator<@Nullable Object[]> validation =
                    session.conversion(table, work.withOnlyChecks(table), Map.of());
            Backfill.forEachRow(
                    table,
                    changes,
                    row -> {
                        var _ = validation.apply(row);
                    });
        }
        for (IndexDescriptor index : work.indexes()) {
            announce("index \"" + index.name() + "\"");
            IndexRebuilds.recompute(table.oid(), index, session);
        }
    }

    /// A rewrite also builds all indexes, and validates all checks and bounds.
    private void rewrite(TableDescriptor table) {
        announce(session.described(table));
        IndexRebuilds.refusePending(table, "rewrite", session);
        List<IndexDescriptor> indexes =
                table.secondary().stream()
                        .map(index -> IndexCollations.withCurrentClasses(index, table, session))
                        .toList();
        TableRewrites.rewrite(table, table.withSecondary(indexes), Map.of(), session);
    }

    private void announce(String object) {
        session.notice("00000", object + " is rebuilt for " + cause.description());
    }

    private TableDescriptor current(long oid) {
        return Check.present(changes.known().table(oid), "it is in the session's database");
    }
}
