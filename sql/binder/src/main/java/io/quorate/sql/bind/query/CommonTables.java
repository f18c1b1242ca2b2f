package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollatedSets;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.SearchAndCycle;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.CommonTableDefinition;
import io.quorate.sql.bind.scope.CommonTableName;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.encoding.TypmodCoercion;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds WITH: each table once, then either put in the place of its only use, or computed once.
public final class CommonTables {
    private static final int WITHOUT_ROUNDING_OID = -997_250;

    private record Bound(
            CommonTableDefinition definition, Rel rel, With.Materialization materialization) {}

    private final Binding binding;
    private final QueryBinder queries;
    private final List<Bound> bound = new ArrayList<>();
    private final Deque<Pending> open = new ArrayDeque<>();
    private int usesInSource;
    private Scope scope;

    /// @param scope of the query that has the WITH
    public CommonTables(Binding binding, QueryBinder queries, Scope scope) {
        this.binding = binding;
        this.queries = queries;
        this.scope = scope;
    }

    /// The scope with the tables in it.
    public Scope define(@Nullable With with) {
        if (with == null) {
            return scope;
        }
        Set<String> names = new HashSet<>();
        List<Pending> tables = new ArrayList<>();
        for (With.CommonTable table : with.tables()) {
            if (!names.add(table.name().text())) {
                throw Errors.error(
                        ErrorCode.DUPLICATE_ALIAS,
                        "WITH query name \"" + table.name().text() + "\" specified more than once",
                        table.position());
            }
            tables.add(new Pending(table, with));
        }
        if (with.recursive()) {
            scope = with(scope, tables);
            tables.forEach(Pending::definition);
        } else {
            for (Pending table : tables) {
                table.definition();
                scope = with(scope, List.of(table));
            }
        }
        return scope;
    }

    /// A table that is bound when it is first named, so that under RECURSIVE each is bound after those that it
    /// reads, whatever their written order.
    private final class Pending implements CommonTableName {
        private final With.CommonTable table;
        private final With with;
        private boolean started;
        private @Nullable CommonTableDefinition definition;

        Pending(With.CommonTable table, With with) {
            this.table = table;
            this.with = with;
        }

        @Override
        public String name() {
            return table.name().text();
        }

        @Override
        public @Nullable CommonTableDefinition definition() {
            if (!started) {
                started = true;
                open.push(this);
                Bound done =
                        table.statement() instanceof DataStatement change
                                ? defineChange(table, change, with)
                                : define(table, with.recursive());
                open.pop();
                bound.add(done);
                definition = done.definition();
            }
            return definition;
        }

        QuorateException circular(int position) {
            if (open.peek() != this) {
                return Errors.error(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "mutual recursion between WITH items is not implemented",
                        position);
            }
            boolean isUnion =
                    table.statement() instanceof Query query
                            && query.body() instanceof Query.SetOperation operation
                            && operation.kind() == Query.SetKind.UNION;
            return Errors.error(
                    ErrorCode.INVALID_RECURSION,
                    isUnion
                            ? "recursive reference to query \""
                                    + name()
                                    + "\" must not appear within its non-recursive term"
                            : "recursive query \""
                                    + name()
                                    + "\" does not have the form non-recursive-term UNION [ALL] recursive-term",
                    position);
        }
    }

    private static Scope with(Scope outer, List<? extends CommonTableName> tables) {
        List<CommonTableName> visible = new ArrayList<>(tables);
        visible.addAll(outer.commonTables());
        return outer.withCommonTables(visible);
    }

    private Bound defineChange(With.CommonTable table, DataStatement change, With with) {
        Binding.Changes changes = binding.changesIn(with);
        if (changes == null) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "WITH clause containing a data-modifying statement must be at the top level",
                    table.position());
        }
        refuseSearchAndCycle(table);
        BoundStatement statement = changes.bind(change, scope);
        List<OutputColumn> columns = named(statement.columns(), table.columns(), table);
        return new Bound(
                new CommonTableDefinition(
                        binding.nextCommonTable(),
                        table.name().text(),
                        columns,
                        statement.returnsRows()),
                new Rel.Change(statement),
                With.Materialization.MATERIALIZED);
    }

    private Bound define(With.CommonTable table, boolean recursive) {
        Query query = (Query) table.statement();
        if (recursive) {
            Bound defined = defineRecursive(table, query);
            if (defined != null) {
                return defined;
            }
        }
        refuseSearchAndCycle(table);
        BoundRel rel = queries.bind(query, scope, true);
        List<OutputColumn> columns = named(rel.columns(), table.columns(), table);
        int id = binding.nextCommonTable();
        return new Bound(
                new CommonTableDefinition(id, table.name().text(), columns),
                rel.rel(),
                table.materialization());
    }

    private static void refuseSearchAndCycle(With.CommonTable table) {
        if (table.search() != null || table.cycle() != null) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR, "WITH query is not recursive", table.position());
        }
    }

    /// Null where the query does not use itself.
    private @Nullable Bound defineRecursive(With.CommonTable table, Query query) {
        if (!(query.body() instanceof Query.SetOperation union)
                || union.kind() != Query.SetKind.UNION) {
            return null;
        }
        With own = query.with();
        if (own != null
                && own.tables().stream()
                        .anyMatch(each -> each.name().text().equals(table.name().text()))) {
            return null;
        }
        CommonTables ownTables = new CommonTables(binding, queries, scope);
        Scope inside = ownTables.define(own);
        BoundRel base = queries.bind(union.left(), inside, true);
        List<OutputColumn> columns = named(base.columns(), table.columns(), table);
        SearchAndCycle clauses =
                new SearchAndCycle(
                        binding,
                        inside,
                        table,
                        columns,
                        (row, value) ->
                                new ExpressionBinder(binding, row, Place.WHERE).bind(value));
        base = clauses.first(new BoundRel(base.rel(), columns));
        columns = base.columns();
        Query recursiveTerm = clauses.withParentColumns(union.right());
        String name = table.name().text();
        CommonTableDefinition itself =
                new CommonTableDefinition(binding.nextCommonTable(), name, columns)
                        .hiding(clauses.columnCount());
        BoundRel step = queries.bind(recursiveTerm, with(inside, List.of(itself)), false);
        if (itself.uses() == 0) {
            return null;
        }
        if (itself.uses() > 1) {
            throw Errors.error(
                    ErrorCode.INVALID_RECURSION,
                    "recursive reference to query \"" + name + "\" must not appear more than once",
                    table.position());
        }
        if (!query.withoutWith().isPlain()) {
            throw Errors.unsupported(
                    "a clause after the UNION of a recursive query", query.position());
        }
        if (changesElementLength(columns, step.columns())) {
            // PostgreSQL refuses this. Older releases accepted a path that starts as ARRAY[name],
            // since that had no length.
            columns = columns.stream().map(CommonTables::withoutElementLength).toList();
            itself =
                    new CommonTableDefinition(binding.nextCommonTable(), name, columns)
                            .hiding(clauses.columnCount());
            step = queries.bind(recursiveTerm, with(inside, List.of(itself)), false);
        }
        Rel.Recursive rel =
                new Rel.Recursive(
                        itself.id(),
                        name,
                        union.all(),
                        base.rel(),
                        clauses.next(
                                new BoundRel(
                                        stepOf(step, columns, name, union.position()).rel(),
                                        columns)),
                        union.all()
                                ? List.of()
                                : new CollatedSets(binding, columns, union.position()).locales());
        requireSameCollations(columns, step.columns(), name, union.position());
        return new Bound(
                new CommonTableDefinition(
                        binding.nextCommonTable(), name, united(columns, step.columns())),
                ownTables.around(rel),
                With.Materialization.MATERIALIZED);
    }

    private static boolean changesElementLength(List<OutputColumn> base, List<OutputColumn> step) {
        return IntStream.range(0, Math.min(base.size(), step.size()))
                .anyMatch(i -> {
                    SqlType type = base.get(i).type();
                    return type.isArray()
                            && type.typmod() >= 0
                            && type.typmod() != step.get(i).type().typmod();
                });
    }

    private static OutputColumn withoutElementLength(OutputColumn column) {
        return column.type().isArray()
                ? OutputColumn.computed(column.name(), column.type().withTypmod(-1))
                        .withDeclared(column.declared())
                : column;
    }

    /// The recursive term was bound with the collations of the other one.
    private void requireSameCollations(
            List<OutputColumn> base, List<OutputColumn> step, String name, int position) {
        for (int i = 0; i < base.size(); i++) {
            Derivation own = base.get(i).declared().collation();
            Derivation overall =
                    Collations.combine(
                            own, step.get(i).declared().collation(), binding.context().schema());
            new Derivations(binding).requireNoConflict(overall, position);
            if (Collation.conflict(own.result(), overall.result())) {
                Schema schema = binding.context().schema();
                throw Errors.error(
                                ErrorCode.COLLATION_MISMATCH,
                                "recursive query \"%s\" column %d has collation \"%s\" in non-recursive term but collation \"%s\" overall"
                                        .formatted(
                                                name,
                                                i + 1,
                                                Collations.describe(own.result(), schema).name(),
                                                Collations.describe(overall.result(), schema)
                                                        .name()),
                                position)
                        .withHint(
                                "Use the COLLATE clause to set the collation of the non-recursive term.");
            }
        }
    }

    private List<OutputColumn> united(List<OutputColumn> base, List<OutputColumn> step) {
        List<OutputColumn> columns = new ArrayList<>();
        for (OutputColumn column : base) {
            columns.add(
                    column.withDeclared(
                            DeclaredType.common(
                                    List.of(column.declared(), step.get(columns.size()).declared()),
                                    binding.context().schema())));
        }
        return columns;
    }

    private BoundRel stepOf(BoundRel step, List<OutputColumn> columns, String name, int position) {
        if (step.columns().size() != columns.size()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "each UNION query must have the same number of columns",
                    position);
        }
        Coercer coercer = new Coercer(binding);
        // PostgreSQL always requires equal modifiers. Older releases fitted the values instead if
        // nothing else differed, and that still works for values that need no rounding.
        boolean converts =
                IntStream.range(0, columns.size())
                        .anyMatch(i -> {
                            SqlType type = step.columns().get(i).type();
                            return !type.sameTypeAs(SqlType.UNKNOWN)
                                    && !type.sameTypeAs(columns.get(i).type());
                        });
        return step.coerced(i ->
                expr -> {
                    SqlType wanted = columns.get(i).type();
                    SqlType overall = coercer.commonTypeOrNull(List.of(wanted, expr.type()));
                    Supplier<QuorateException> mismatch =
                            () ->
                                    typeMismatch(
                                            name,
                                            i,
                                            wanted,
                                            overall == null ? expr.type() : overall,
                                            position);
                    boolean needsFit =
                            wanted.typmod() >= 0 && wanted.typmod() != expr.type().typmod();
                    if (overall == null
                            || (converts && needsFit)
                            || !(overall.sameTypeAs(wanted)
                                    || overall.sameTypeAs(SqlType.RECORD))) {
                        throw mismatch.get();
                    }
                    return needsFit && !wanted.kind().isString()
                            ? withoutRounding(
                                    coercer.toCommon(
                                            expr, wanted.withTypmod(-1), "UNION", position),
                                    wanted,
                                    mismatch)
                            : coercer.toCommon(expr, wanted, "UNION", position);
                });
    }

    /// Fits a value to the modifier of its type, and fails where that would change it.
    private static Expr withoutRounding(
            Expr value, SqlType wanted, Supplier<QuorateException> mismatch) {
        Implementation fit =
                (_, arguments) -> {
                    Object given = arguments[0];
                    if (given == null) {
                        return null;
                    }
                    Object fitted = TypmodCoercion.coerceToTypmod(wanted, given, false);
                    if (Datums.compare(wanted, given, fitted) != 0) {
                        throw mismatch.get();
                    }
                    return fitted;
                };
        return new Expr.Call(
                new Callee(
                        WITHOUT_ROUNDING_OID,
                        "without_rounding",
                        null,
                        List.of(value.type()),
                        wanted,
                        true,
                        false,
                        Volatility.IMMUTABLE,
                        fit),
                List.of(value));
    }

    private static QuorateException typeMismatch(
            String name, int column, SqlType first, SqlType overall, int position) {
        return Errors.error(
                        ErrorCode.DATATYPE_MISMATCH,
                        "recursive query \"%s\" column %d has type %s in non-recursive term but type %s overall"
                                .formatted(name, column + 1, first.format(), overall.format()),
                        position)
                .withHint("Cast the output of the non-recursive term to the correct type.");
    }

    private static List<OutputColumn> named(
            List<OutputColumn> columns, List<Name> names, With.CommonTable table) {
        if (names.size() > columns.size()) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "WITH query \""
                            + table.name().text()
                            + "\" has "
                            + columns.size()
                            + " columns available but "
                            + names.size()
                            + " columns specified",
                    table.position());
        }
        List<OutputColumn> named = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            OutputColumn column = columns.get(i);
            named.add(
                    new OutputColumn(
                            i < names.size() ? names.get(i).text() : column.name(),
                            column.type(),
                            column.tableOid(),
                            column.columnNumber(),
                            column.declared()));
        }
        return named;
    }

    /// Puts the tables around (or into) what uses them.
    Rel around(Rel body) {
        Rel result = body;
        List<Rel.CommonTable> kept = new ArrayList<>();
        for (int i = bound.size() - 1; i >= 0; i--) {
            Bound table = bound.get(i);
            int id = table.definition().id();
            if (table.definition().uses() == 0 && !isChange(table)) {
                continue;
            }
            if (!isInlined(table)) {
                kept.addFirst(new Rel.CommonTable(id, table.definition().name(), table.rel()));
                continue;
            }
            result = inlined(result, id, table.rel());
            for (int j = 0; j < kept.size(); j++) {
                Rel.CommonTable other = kept.get(j);
                kept.set(
                        j,
                        new Rel.CommonTable(
                                other.id(), other.name(), inlined(other.rel(), id, table.rel())));
            }
        }
        return kept.isEmpty() ? result : new Rel.With(kept, result);
    }

    private static boolean isChange(Bound table) {
        return table.rel() instanceof Rel.Change;
    }

    /// Says that the source of a change is bound: what is named from now on is named by its other parts.
    public void sourceBound() {
        usesInSource = uses();
    }

    private int uses() {
        return bound.stream().mapToInt(table -> table.definition().uses()).sum();
    }

    /// Whether the tables must stand around a whole change, not only around its source.
    private boolean concernWholeChange() {
        return uses() > usesInSource || bound.stream().anyMatch(CommonTables::isChange);
    }

    /// The source of a change, with the tables around it or in it that only the source needs.
    public Rel aroundSource(Rel source) {
        return concernWholeChange() ? source : around(source);
    }

    /// The tables for a whole change.
    public List<Rel.CommonTable> ofWholeChange() {
        List<Rel.CommonTable> tables = new ArrayList<>();
        for (Bound table : concernWholeChange() ? bound : List.<Bound>of()) {
            if (table.definition().uses() > 0 || isChange(table)) {
                tables.add(
                        new Rel.CommonTable(
                                table.definition().id(), table.definition().name(), table.rel()));
            }
        }
        return tables;
    }

    private boolean isInlined(Bound table) {
        if (bound.stream().anyMatch(CommonTables::isChange)) {
            // A change reads the tables before it by their names.
            return false;
        }
        boolean wanted =
                switch (table.materialization()) {
                    case MATERIALIZED -> false;
                    case NOT_MATERIALIZED -> true;
                    case DEFAULT -> table.definition().uses() == 1;
                };
        return wanted && !Rels.isVolatile(table.rel()) && !Rels.isCorrelated(table.rel());
    }

    private static Rel inlined(Rel rel, int id, Rel definition) {
        return Rels.rewrite(
                rel,
                each -> each instanceof Rel.CommonScan scan && scan.id() == id ? definition : each);
    }

    /// The definition that a bare name means, the innermost; null if there is none. Where a query may not
    /// read itself, its name means whatever else has that name.
    static @Nullable CommonTableDefinition find(Scope scope, QualifiedName name, Binding binding) {
        Pending unfinished = null;
        for (CommonTableName each : scope.commonTables()) {
            if (each.name().equals(name.last())) {
                CommonTableDefinition definition = each.definition();
                if (definition != null) {
                    return definition;
                }
                unfinished = (Pending) each;
            }
        }
        BindContext context = binding.context();
        if (unfinished != null
                && context.schema().find(null, name.last(), context.searchPath()) == null) {
            throw unfinished.circular(name.position());
        }
        return null;
    }
}
