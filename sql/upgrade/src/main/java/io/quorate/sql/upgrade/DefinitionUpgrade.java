package io.quorate.sql.upgrade;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.recompute.Recomputation;
import io.quorate.sql.ddl.recompute.Staleness;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.type.RowTypeUsers;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// ADMIN UPGRADE CATALOG: binds the [UnboundText] of older releases, under the session's formats. Text that
/// does not bind is reported and stays as it is.
public final class DefinitionUpgrade {

    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Set<String> warnings = new LinkedHashSet<>();

    public DefinitionUpgrade(DdlSession session) {
        this.session = session;
        this.changes = session.changes();
    }

    static boolean isNeeded(Schema schema) {
        return Derived.all(schema).stream().anyMatch(view -> !view.query().isBound())
                || schema.tables().stream()
                        .anyMatch(table ->
                                hasUnbound(table.checks())
                                        || table.columns().stream()
                                                .anyMatch(column ->
                                                        UnboundText.isMarked(
                                                                column.expressionSql())))
                || schema.types().stream()
                        .anyMatch(type ->
                                type instanceof DomainType domain
                                        && (hasUnbound(domain.checks())
                                                || UnboundText.isMarked(domain.defaultSql())));
    }

    private static boolean hasUnbound(List<CheckDescriptor> checks) {
        return checks.stream().anyMatch(check -> UnboundText.isMarked(check.expressionSql()));
    }

    /// Takes no lock if nothing can be bound.
    public void run() {
        Schema known = changes.known();
        List<TableDescriptor> tables =
                known.tables().stream().filter(table -> bound(table) != table).toList();
        changes.lock(DdlLock.ALTER, tables);
        for (TypeDescriptor type : known.types()) {
            if (type instanceof DomainType old
                    && !bound(old).equals(old)
                    && changes.known().type(old.oid()) instanceof DomainType domain) {
                changes.put(bound(domain));
            }
        }
        for (TableDescriptor found : tables) {
            TableDescriptor table = changes.current(found);
            changes.put(reindexed(table, bound(table)));
        }
        for (ViewDescriptor old : known.views()) {
            if (bound(old.query(), old) != old.query()
                    && changes.known().relation(old.oid()) instanceof ViewDescriptor view) {
                changes.put(view.withQuery(bound(view.query(), view)));
            }
        }
        report();
        RowTypeUsers.update(known, session);
        if (changes.known() != known) {
            Recomputation.run(Staleness.ofStatement(known, session), session);
        }
    }

    /// Binds the text of a table whose indexes are about to be built anew.
    TableDescriptor withBoundText(TableDescriptor table) {
        TableDescriptor bound = bound(table);
        report();
        return bound;
    }

    private void report() {
        warnings.forEach(warning -> session.notice("01000", warning));
    }

    /// The same object if nothing changes.
    private TableDescriptor bound(TableDescriptor table) {
        DefinitionBinder binder = binderFor(table.schema());
        String owner = session.described(table);
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.columns()) {
            String sql = column.expressionSql();
            String what =
                    (column.isHidden() ? "an index" : "column " + column.name()) + " of " + owner;
            columns.add(
                    sql == null
                            ? column
                            : column.withDefault(
                                    bound(sql, what, tree -> binder.column(tree, column, table))));
        }
        List<CheckDescriptor> checks =
                bound(table.checks(), owner, tree -> binder.check(tree, table));
        Partitioning parts = table.partitioning();
        MaterializedQuery query = table.query();
        TableDescriptor bound =
                table.change()
                        .columns(columns)
                        .checks(checks)
                        .partitioning(
                                parts == null
                                        ? null
                                        : parts.mapKeys(key ->
                                                bound(
                                                        key,
                                                        "a partition key of " + owner,
                                                        tree -> binder.key(tree, false, table))))
                        .query(
                                query == null
                                        ? null
                                        : new MaterializedQuery(
                                                bound(query.definition(), table),
                                                query.populated()))
                        .build();
        return bound.equals(table.change().build()) ? table : bound;
    }

    private DomainType bound(DomainType domain) {
        DefinitionBinder binder = binderFor(domain.schema());
        String owner = "domain " + session.shown(domain.schema(), domain.name());
        String sql = domain.defaultSql();
        return domain.withDefault(
                        sql == null
                                ? null
                                : bound(
                                        sql,
                                        owner,
                                        tree ->
                                                binder.defaultValue(
                                                        tree, domain.name(), domain.type())))
                .withChecks(
                        bound(
                                domain.checks(),
                                owner,
                                tree -> binder.domainCheck(tree, domain.type())));
    }

    private List<CheckDescriptor> bound(
            List<CheckDescriptor> checks, String owner, Function<Expression, String> bind) {
        return checks.stream()
                .map(check ->
                        check.withExpression(
                                bound(
                                        check.expressionSql(),
                                        "constraint " + check.name() + " of " + owner,
                                        bind)))
                .toList();
    }

    private String bound(String sql, String what, Function<Expression, String> bind) {
        if (!UnboundText.isMarked(sql)) {
            return sql;
        }
        try {
            String bound = bind.apply(withPathMatches(Parser.parseExpression(sql)));
            warnOfSettings(Parser.parseExpression(bound), what);
            return bound;
        } catch (QuorateException error) {
            skip(what, error);
            return sql;
        }
    }

    private StoredQuery bound(StoredQuery query, Relation view) {
        if (query.isBound()) {
            return query;
        }
        try {
            StoredQuery bound =
                    session.definitions(query.searchPath())
                            .keepingRelativeTimes()
                            .view(withPathMatches((Query) Parser.parseStatement(query.sql())))
                            .query();
            warnOfSettings(Parser.parseStatement(bound.sql()), session.described(view));
            return bound;
        } catch (QuorateException error) {
            skip(session.described(view), error);
            return query;
        }
    }

    /// Keeps `@@` between two literals a JSON path match, its only meaning in unbound text.
    private static <T extends Node> T withPathMatches(T tree) {
        return Trees.rewrite(
                tree,
                node ->
                        node instanceof Expression.BinaryOperator match
                                        && match.operator().symbol().equals("@@")
                                        && match.left() instanceof Expression.StringLiteral
                                        && match.right() instanceof Expression.StringLiteral
                                ? new Expression.BinaryOperator(
                                        match.operator(),
                                        new Expression.Cast(
                                                match.left(),
                                                Parser.parseType("pg_catalog.jsonb"),
                                                0),
                                        match.right(),
                                        match.position())
                                : node);
    }

    /// The creator's search path was not stored: the object's own schema comes first, then public, then the rest.
    private DefinitionBinder binderFor(String namespace) {
        List<String> path = new ArrayList<>(List.of(namespace, Schema.PUBLIC));
        changes.known().namespaces().stream()
                .map(NamespaceDescriptor::name)
                .filter(name -> !Schema.isTemporary(name))
                .forEach(path::add);
        return session.definitions(path).keepingRelativeTimes();
    }

    /// Rebuilds the indexes whose entries depended on each writer's settings or on enum labels. One that
    /// cannot be built, say for duplicates that it let in, keeps its unbound text, and queries do not use it.
    private TableDescriptor reindexed(TableDescriptor before, TableDescriptor bound) {
        List<ColumnDescriptor> columns = new ArrayList<>(bound.columns());
        List<IndexDescriptor> indexes = new ArrayList<>();
        for (IndexDescriptor index : bound.secondary()) {
            List<ColumnDescriptor> changed =
                    bound.columns().stream()
                            .filter(column ->
                                    column.isHidden()
                                            && index.isAbout(column.id())
                                            && !before.columns().contains(column))
                            .toList();
            IndexDescriptor kept = index;
            if (changed.stream()
                    .anyMatch(column ->
                            hasConstant(
                                    Parser.parseExpression(String.valueOf(column.expressionSql())),
                                    type ->
                                            isTemporal(type)
                                                    || type.kind() == TypeKind.ENUM
                                                    || type.kind() == TypeKind.OID))) {
                try {
                    IndexDescriptor rebuilt = index.withStorage(changes.newId(), 1);
                    new Backfill(session).index(bound, rebuilt);
                    kept = rebuilt;
                } catch (QuorateException error) {
                    skip("index " + session.shown(bound.schema(), index.name()), error);
                    for (ColumnDescriptor column : changed) {
                        int position = bound.positionOf(column.id());
                        columns.set(position, before.columns().get(position));
                    }
                }
            }
            indexes.add(kept);
        }
        return bound.change().columns(columns).secondary(indexes).build();
    }

    private void warnOfSettings(Node bound, String what) {
        if (hasConstant(bound, DefinitionUpgrade::isTemporal)) {
            warnings.add(
                    "dates and times in "
                            + what
                            + " were read with time zone "
                            + session.format().zone()
                            + " and date order "
                            + session.format().dateOrder());
        }
    }

    private boolean hasConstant(Node bound, Predicate<SqlType> test) {
        return Trees.anyMatch(
                bound,
                node ->
                        BoundSql.read(node) instanceof BoundSql.Value value
                                && contains(
                                        RoutineTypes.of(value.typeOid(), changes.known()), test));
    }

    private static boolean contains(SqlType type, Predicate<SqlType> test) {
        return test.test(type)
                || (type.element() != null && contains(type.element(), test))
                || type.fields().stream().anyMatch(field -> contains(field.type(), test));
    }

    private static boolean isTemporal(SqlType type) {
        return type.category() == TypeCategory.DATE_TIME || type.kind() == TypeKind.INTERVAL;
    }

    /// Reports an error in a definition or its data. Any other error, such as a cancel, ends the statement.
    private void skip(String what, QuorateException error) {
        if (!error.code().isDeterministic()) {
            throw error;
        }
        warnings.add(what + " was not upgraded: " + error.message());
    }
}
