package io.quorate.sql.system.pgcatalog;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.system.pgcatalog.ObjectIndex.OfTable;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Objects as the statements that would make them.
public record Definitions(CatalogNames names, SessionFormat format, Binder binder) {

    /// The statement for an index, or one of its columns.
    ///
    /// @param column from 1, 0 for the whole
    /// @param pretty with the table's name as short as the search path allows
    public @Nullable String index(long oid, int column, boolean pretty) {
        OfTable<IndexDescriptor> found = names.objects().index(oid);
        if (found == null) {
            return null;
        }
        List<ColumnDescriptor> all = found.table().columnsOf(found.part());
        if (column > 0) {
            return column > all.size() ? null : indexed(all.get(column - 1), found.table(), pretty);
        }
        String predicate = IndexFamily.predicate(found.table(), found.part());
        return "CREATE "
                + (found.part().isDistinct() ? "UNIQUE " : "")
                + "INDEX "
                + Identifiers.quote(found.part().name())
                + (found.table().isPartitioned() && !pretty ? " ON ONLY " : " ON ")
                + tableName(found.table(), pretty)
                + " USING "
                + found.part().methodName()
                + " ("
                + IntStream.range(0, found.part().orders().size())
                        .mapToObj(i ->
                                indexed(all.get(i), found.table(), pretty)
                                        + (found.part().btreeClass(i).impliesCollation()
                                                ? ""
                                                : collation(
                                                        found.part().orders().get(i), all.get(i)))
                                        + AccessMethods.classClause(
                                                found.part(), i, all.get(i).type(), names)
                                        + found.part().orders().get(i).sql())
                        .collect(Collectors.joining(", "))
                + ")"
                + included(found)
                + (found.part().nullsNotDistinct() ? " NULLS NOT DISTINCT" : "")
                + AccessMethods.withClause(found.part())
                + (predicate == null
                        ? ""
                        : " WHERE " + expression(predicate, found.table(), pretty));
    }

    /// Empty unless the index column has a collation of its own.
    private String collation(ColumnOrder order, ColumnDescriptor column) {
        Collation own = order.ownCollation(column);
        return own == null
                ? ""
                : " COLLATE " + CollationNames.quoted(own, names.schema(), names.searchPath());
    }

    private static String included(OfTable<IndexDescriptor> index) {
        List<Integer> ids = index.part().includedIds();
        return ids.isEmpty() ? "" : " INCLUDE (" + columnList(columns(index.table(), ids)) + ")";
    }

    private String indexed(ColumnDescriptor column, TableDescriptor table, boolean pretty) {
        String sql = column.expressionSql();
        return column.isHidden() && sql != null
                ? Deparser.element(stored().deparse(sql, table), pretty)
                : Identifiers.quote(column.name());
    }

    public DefinitionBinder stored() {
        return binder.definitions(new BindContext(names.schema(), names.searchPath(), format));
    }

    /// Null for what is no view, and for a temporary view whose sources another session has dropped.
    public @Nullable String view(long oid, boolean pretty) {
        Derived view = Derived.find(names.schema(), oid);
        if (view == null
                || (Schema.isTemporary(view.relation().schema())
                        && !Sources.exist(view.query(), names.schema()))) {
            return null;
        }
        List<? extends RelationColumn> columns =
                view.relation() instanceof TableDescriptor table
                        ? table.visibleColumns()
                        : view.relation().columns();
        return AstPrinter.definition(
                        stored().deparse(
                                        view.query(),
                                        columns.stream().map(RelationColumn::name).toList()),
                        pretty)
                + ";";
    }

    /// The domain of each column of a view, 0 for none. Descriptors hold base types only, so the query is bound.
    public List<Long> domains(ViewDescriptor view) {
        Schema schema = names.schema();
        boolean possible =
                schema.types().stream()
                        .anyMatch(type ->
                                type instanceof TypeDescriptor.DomainType
                                        && view.columns().stream()
                                                .anyMatch(column ->
                                                        column.type().sameTypeAs(type.type())
                                                                || column.type().oid()
                                                                        == type.type().arrayOid()));
        boolean isRecorded = view.columns().stream().anyMatch(column -> column.domain() != 0);
        List<OutputColumn> outputs = possible || isRecorded ? outputs(view.query()) : List.of();
        return outputs.isEmpty()
                ? Collections.nCopies(view.columns().size(), 0L)
                : outputs.stream().map(column -> column.declared().domain()).toList();
    }

    /// The columns of a stored query; none if it does not bind.
    List<OutputColumn> outputs(StoredQuery query) {
        return Objects.requireNonNullElse(
                ifBinds(() -> stored().query(query).columns()), List.of());
    }

    /// See [DefinitionBinder#assignableColumns]. A view that does not bind takes no change.
    public @Nullable List<Boolean> assignableColumns(
            ViewDescriptor view, TriggerDescriptor.@Nullable Event event) {
        return ifBinds(() -> stored().assignableColumns(view, event));
    }

    /// Null for a view that does not bind, such as a temporary one whose table is gone. It fails its readers, but not those
    /// of the catalogs.
    private static <T> @Nullable T ifBinds(Supplier<@Nullable T> binding) {
        try {
            return binding.get();
        } catch (QuorateException error) {
            // A cancel or a lack of memory is no fault of the view.
            if (error.code().sqlState().startsWith("5")) {
                throw error;
            }
            return null;
        }
    }

    /// The rule that makes a view, which has the view's oid.
    public @Nullable String rule(long oid, boolean pretty) {
        String query = view(oid, pretty);
        return query == null
                ? null
                : "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO "
                        + names.relationName(oid)
                        + " DO INSTEAD "
                        + query;
    }

    /// A constraint: a check or foreign key by its own oid, a key by that of its index.
    public @Nullable String constraint(long oid, boolean pretty) {
        TableDescriptor owner = names.schema().tableWithPart(oid);
        for (TriggerDescriptor trigger :
                owner == null ? List.<TriggerDescriptor>of() : owner.triggers()) {
            if (trigger.oid() == oid && trigger.constraint() != null) {
                return "TRIGGER" + trigger.deferral().sql();
            }
        }
        OfTable<CheckDescriptor> check = names.objects().check(oid);
        if (check != null) {
            return "CHECK ("
                    + expression(check.part().expressionSql(), check.table(), pretty)
                    + ")"
                    + (check.table().inheritance().noInherit().contains(oid) ? " NO INHERIT" : "")
                    + check.part().validity().sql();
        }
        if (names.schema().typeWithPart(oid) instanceof TypeDescriptor.DomainType domain) {
            for (CheckDescriptor each : domain.checks()) {
                if (each.oid() == oid) {
                    return "CHECK ("
                            + expression(each.expressionSql(), null, pretty)
                            + ")"
                            + each.validity().sql();
                }
            }
        }
        OfTable<NotNullDescriptor> notNull = names.objects().notNull(oid);
        if (notNull != null) {
            return "NOT NULL "
                    + Identifiers.quote(notNull.table().columnOf(notNull.part()).name())
                    + (notNull.part().noInherit() ? " NO INHERIT" : "")
                    + (notNull.part().validated() ? "" : Validity.NOT_VALID.sql());
        }
        OfTable<ForeignKeyDescriptor> foreignKey = names.objects().foreignKey(oid);
        if (foreignKey != null) {
            return foreignKey(foreignKey.table(), foreignKey.part());
        }
        OfTable<IndexDescriptor> key = names.objects().index(oid);
        if (key == null || IndexFamily.constraintName(key.part()) == null) {
            return null;
        }
        IndexAttribute.Exclusion exclusion = key.part().attribute(IndexAttribute.Exclusion.class);
        if (exclusion != null) {
            return exclusion(key, exclusion, pretty);
        }
        return (key.part().isPrimaryKey()
                        ? "PRIMARY KEY ("
                        : key.part().nullsNotDistinct()
                                ? "UNIQUE NULLS NOT DISTINCT ("
                                : "UNIQUE (")
                + columnList(IndexFamily.columns(key.table(), key.part()))
                + ")"
                + included(key)
                + key.part().deferral().sql();
    }

    private String exclusion(
            OfTable<IndexDescriptor> found, IndexAttribute.Exclusion exclusion, boolean pretty) {
        IndexDescriptor index = found.part();
        List<ColumnDescriptor> columns = IndexFamily.columns(found.table(), index);
        String predicate = IndexFamily.predicate(found.table(), index);
        return "EXCLUDE USING "
                + index.methodName()
                + IntStream.range(0, columns.size())
                        .mapToObj(i ->
                                indexed(columns.get(i), found.table(), pretty)
                                        + collation(index.orders().get(i), columns.get(i))
                                        + index.orders().get(i).sql()
                                        + " WITH "
                                        + index.exclusionOperator(exclusion.declared().get(i)))
                        .collect(Collectors.joining(", ", " (", ")"))
                + included(found)
                + AccessMethods.withClause(index)
                + (predicate == null
                        ? ""
                        : " WHERE (" + expression(predicate, found.table(), pretty) + ")")
                + index.deferral().sql();
    }

    private @Nullable String foreignKey(TableDescriptor table, ForeignKeyDescriptor key) {
        TableDescriptor referenced = names.schema().table(key.referencedTable());
        if (referenced == null) {
            return null;
        }
        StringBuilder sql = new StringBuilder("FOREIGN KEY (");
        sql.append(columnList(columns(table, key.columnIds())))
                .append(") REFERENCES ")
                .append(names.relationName(referenced.oid()))
                .append('(')
                .append(columnList(columns(referenced, key.referencedColumnIds())))
                .append(')');
        if (key.full()) {
            sql.append(" MATCH FULL");
        }
        if (key.onUpdate() != Action.NO_ACTION) {
            sql.append(" ON UPDATE ").append(key.onUpdate().sql());
        }
        if (key.onDelete() != Action.NO_ACTION) {
            sql.append(" ON DELETE ").append(key.onDelete().sql());
        }
        if (!key.onDeleteColumnIds().isEmpty()) {
            sql.append(" (")
                    .append(columnList(columns(table, key.onDeleteColumnIds())))
                    .append(')');
        }
        return sql.append(key.deferral().sql()).append(key.validity().sql()).toString();
    }

    private static List<ColumnDescriptor> columns(TableDescriptor table, List<Integer> ids) {
        return ids.stream().map(id -> table.columns().get(table.positionOf(id))).toList();
    }

    /// @param table null for an expression of a domain
    public @Nullable String expression(
            @Nullable String sql, @Nullable TableDescriptor table, boolean pretty) {
        if (sql == null) {
            return null;
        }
        Expression shown = stored().deparse(sql, table);
        return table == null
                ? AstPrinter.domainDefinition(shown, pretty)
                : AstPrinter.definition(shown, pretty);
    }

    /// A value of a `pg_node_tree` column: a partition bound, the condition of a policy, or stored expressions separated by commas.
    public @Nullable String nodeTree(String tree, long relationOid, boolean pretty) {
        if (tree.equals("DEFAULT") || tree.startsWith("FOR VALUES ")) {
            return Objects.requireNonNullElse(PartitionFamily.bound(relationOid, this), tree);
        }
        if (PolicyFamily.isCondition(tree)) {
            return PolicyFamily.condition(tree, relationOid, this, pretty);
        }
        TableDescriptor table = names.schema().table(relationOid);
        List<@Nullable String> shown = new ArrayList<>();
        for (Expression each :
                ((Compound.Row) Parser.parseExpression("ROW(" + tree + ")")).elements()) {
            String sql = AstPrinter.expression(each);
            shown.add(
                    expression(
                            UnboundText.isMarked(tree) ? UnboundText.mark(sql) : sql,
                            table,
                            pretty));
        }
        return String.join(", ", shown);
    }

    @Nullable String tableName(TableDescriptor table, boolean pretty) {
        return pretty
                ? names.relationName(table.oid())
                : Identifiers.quote(List.of(table.schema(), table.name()));
    }

    private static String columnList(List<ColumnDescriptor> columns) {
        return columns.stream()
                .map(column -> Identifiers.quote(column.name()))
                .collect(Collectors.joining(", "));
    }
}
