package io.quorate.sql.stored;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/// The form in which cluster version 3 stores the statements of a `RETURN` or `BEGIN ATOMIC` body. Routines, types and
/// `reg…` constants are oids. Relations and columns are names, which each call resolves again.
public final class TextBodies {
    private final Resolution resolution;
    private final Schema schema;
    private final List<String> searchPath;
    private final Set<Long> relations = new LinkedHashSet<>();

    /// @param relations the oids of those that it names
    public record Stored(String text, Set<Long> relations) {}

    private TextBodies(Resolution resolution, Schema schema, List<String> searchPath) {
        this.resolution = resolution;
        this.schema = schema;
        this.searchPath = searchPath;
    }

    /// @param statement a query or a change of rows, with what binding it found
    public static Stored write(
            Statement statement, Resolution resolution, Schema schema, List<String> searchPath) {
        TextBodies writer = new TextBodies(resolution, schema, searchPath);
        return new Stored(
                AstPrinter.statement((Statement) writer.visit(statement)), writer.relations);
    }

    /// Parses a stored statement for binding. Users' types are oids there, so a plain name means a built-in type.
    public static Statement parse(String text) {
        return Trees.rewrite(
                Parser.parseStatement(text),
                node -> node instanceof TypeName type ? BuiltInNames.qualified(type) : node);
    }

    /// Whether each name of a statement means the same in two schemas. A `*` may gain columns if no output moves.
    public static boolean resolvesAlike(Statement statement, Resolution before, Resolution after) {
        List<Node> nodes = Trees.findAll(statement, Node.class);
        Map<RangeEntry, RangeEntry> successors = new IdentityHashMap<>();
        Set<Node> lastOutputs = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Node node : nodes) {
            if (before.entries.containsKey(node)) {
                successors.put(before.entryOf(node), after.entryOf(node));
            }
            List<Query.SelectItem> outputs = Outputs.of(node);
            if (!outputs.isEmpty()) {
                lastOutputs.add(outputs.getLast().expression());
            }
        }
        for (Node node : nodes) {
            List<RangeEntry.Column> old = before.columns.getOrDefault(node, List.of());
            List<RangeEntry.Column> now = after.columns.getOrDefault(node, List.of());
            boolean mayGrow = node instanceof Expression.Star && lastOutputs.contains(node);
            if ((mayGrow ? now.size() < old.size() : now.size() != old.size())
                    || !IntStream.range(0, old.size())
                            .allMatch(i -> isSame(old.get(i), now.get(i), successors))
                    || before.parameters.containsKey(node) != after.parameters.containsKey(node)
                    || !Objects.equals(before.expandedRows.get(node), after.expandedRows.get(node))
                    || !Objects.equals(before.joinColumns.get(node), after.joinColumns.get(node))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSame(
            RangeEntry.Column old, RangeEntry.Column now, Map<RangeEntry, RangeEntry> successors) {
        RangeEntry expected = old.origin() == null ? null : successors.get(old.origin().entry());
        RangeEntry actual =
                now.origin() == null || now.origin().entry().merge() != null
                        ? null
                        : now.origin().entry();
        return old.name().equals(now.name()) && expected == actual;
    }

    private Node visit(Node node) {
        Expr.Constant literal = resolution.literals.get(node);
        if (literal != null && literal.value() != null && References.namesObject(literal.type())) {
            return BoundSql.write(BoundSql.Value.of(literal.type(), literal.value()));
        }
        Long collation = resolution.collations.get(node);
        if (collation != null) {
            return CollationNames.bound((QualifiedName) node, collation);
        }
        Long oid = resolution.userTypes.get(node);
        String name = resolution.outputNames.get(node);
        return switch (node) {
            case TypeName type when oid != null -> BoundSqlWriter.typeById(type, oid);
            case Expression.FunctionCall call -> call(call);
            case Query.SelectItem item
                    when item.alias() == null
                            && item.expression() instanceof Expression.Cast
                            && name != null ->
                    new Query.SelectItem(
                            (Expression) visit(item.expression()), new Name(name, 0), 0);
            case TableExpression.TableReference reference
                    when resolution.relations.containsKey(reference) ->
                    qualified(reference, reference.name());
            case DataStatement.Insert insert -> qualified(insert, insert.table());
            case DataStatement.Update update -> withTarget(update, update.table());
            case DataStatement.Delete delete -> withTarget(delete, delete.table());
            case DataStatement.Merge merge -> withTarget(merge, merge.table());
            default -> Trees.mapChildren(node, this::visit);
        };
    }

    private Node call(Expression.FunctionCall call) {
        BoundSql.Form form = BoundSql.read(call);
        if (form != null) {
            return form instanceof BoundSql.RoutineCall bound
                    ? routine(bound.oid(), bound.call())
                    : call;
        }
        RoutineDescriptor routine = resolution.routines.get(call);
        if (routine != null) {
            return routine((int) routine.oid(), call);
        }
        Expression.FunctionCall visited =
                (Expression.FunctionCall) Trees.mapChildren(call, this::visit);
        return call.name().qualifier().equals(List.of("information_schema"))
                ? visited
                : BoundSqlWriter.renamed(visited, QualifiedName.system(call.name().last(), 0));
    }

    private Node routine(int oid, Expression.FunctionCall call) {
        return BoundSql.write(
                new BoundSql.RoutineCall(
                        oid, (Expression.FunctionCall) Trees.mapChildren(call, this::visit)));
    }

    private Node withTarget(Node change, TableExpression.TableReference target) {
        return Trees.mapChildren(
                change, child -> child == target ? qualified(target, target.name()) : visit(child));
    }

    private Node qualified(Node node, QualifiedName name) {
        Relation relation =
                Check.present(
                        schema.find(
                                name.qualifier().isEmpty() ? null : name.qualifier().getLast(),
                                name.last(),
                                searchPath),
                        "it was bound");
        relations.add(relation.oid());
        return Trees.mapChildren(
                node,
                child ->
                        child == name
                                ? Statements.name(relation.schema(), relation.name())
                                : visit(child));
    }

    /// As users see it.
    public static Statement deparse(String text, Deparser deparser) {
        return (Statement) unqualified(deparser.visit(Parser.parseStatement(text)), deparser);
    }

    /// Without the `pg_catalog` that this form puts before built-in functions, unless a user's routine has the name too.
    static Node unqualified(Node node, Deparser deparser) {
        Node shown = Trees.mapChildren(node, child -> unqualified(child, deparser));
        return shown instanceof Expression.FunctionCall call
                        && call.syntax() == Expression.FunctionCall.Syntax.CALL
                        && call.name().qualifier().equals(List.of(Schema.PG_CATALOG))
                        && !deparser.findsRoutine(call.name().last())
                ? BoundSqlWriter.renamed(call, new QualifiedName(List.of(call.name().last()), 0))
                : shown;
    }
}
