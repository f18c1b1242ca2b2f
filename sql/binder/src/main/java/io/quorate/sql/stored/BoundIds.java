package io.quorate.sql.stored;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Replaces the object ids in bound SQL, for the copy of a database.
public final class BoundIds {
    private final Schema schema;
    private final LongUnaryOperator ids;

    /// @param schema in which the old ids resolve
    public BoundIds(Schema schema, LongUnaryOperator ids) {
        this.schema = schema;
        this.ids = ids;
    }

    /// @param sql an expression, or the query of a view, or a statement of a routine
    public String replaceIn(String sql, boolean isQuery) {
        if (UnboundText.isMarked(sql) || !sql.contains(BoundSql.SCHEMA)) {
            return sql;
        }
        return isQuery
                ? AstPrinter.statement(Trees.rewrite(Parser.parseStatement(sql), this::replace))
                : AstPrinter.expression(Trees.rewrite(Parser.parseExpression(sql), this::replace));
    }

    /// Whether values of the type are, or contain, ids of objects in a database.
    private static boolean holdsIds(SqlType type) {
        SqlType element = type.element();
        return References.namesObject(type)
                || (element != null && holdsIds(element))
                || type.fields().stream().anyMatch(field -> holdsIds(field.type()));
    }

    private Node replace(Node node) {
        BoundSql.Form form = BoundSql.read(node);
        if (form instanceof BoundSql.Value value) {
            return BoundSql.write(replace(value));
        }
        if (form instanceof BoundSql.CompositeRow row) {
            Map<Integer, Expression> fields = new TreeMap<>(row.fields());
            fields.replaceAll((_, field) -> Trees.rewrite(field, this::replace));
            return BoundSql.write(new BoundSql.CompositeRow(id(row.typeOid()), fields));
        }
        if (form instanceof BoundSql.RoutineCall routine) {
            return BoundSql.write(
                    new BoundSql.RoutineCall(
                            id(routine.oid()), Trees.rewrite(routine.call(), this::replace)));
        }
        if (form instanceof BoundSql.UserOperator operator) {
            return BoundSql.write(
                    new BoundSql.UserOperator(
                            id(operator.oid()), Trees.rewrite(operator.use(), this::replace)));
        }
        if (form instanceof BoundSql.UserCast(BoundSql.Conversion old, Expression operand)) {
            var conversion =
                    new BoundSql.Conversion(
                            id(old.typeOid()),
                            old.typmod(),
                            id(old.function()),
                            old.isExplicit(),
                            old.isOfElements());
            return BoundSql.write(
                    new BoundSql.UserCast(conversion, Trees.rewrite(operand, this::replace)));
        }
        if (BoundSql.constraintOid(node) >= 0) {
            return new DataStatement.ConflictTarget.Constraint(
                    BoundSql.constraintName(id(BoundSql.constraintOid(node))), 0);
        }
        if (BoundSql.collationOid(node) >= 0) {
            return BoundSql.collationName(ids.applyAsLong(BoundSql.collationOid(node)));
        }
        if (node instanceof TypeName type && BoundSql.id(type.name()) >= 0) {
            return new TypeName(
                    BoundSql.name(id(BoundSql.id(type.name()))),
                    type.modifiers(),
                    type.arrayBounds(),
                    type.intervalFields(),
                    type.setOf(),
                    0);
        }
        BoundSql.FieldId old =
                node instanceof Expression.Accessor.Field field
                        ? BoundSql.FieldId.parse(field.name())
                        : null;
        if (old != null) {
            return new Expression.Accessor.Field(
                    new BoundSql.FieldId(id(old.typeOid()), old.number()).text(), 0);
        }
        return node;
    }

    private BoundSql.Value replace(BoundSql.Value value) {
        Expr.Constant constant = BoundForms.constant(value, schema);
        if (!holdsIds(constant.type())) {
            return new BoundSql.Value(id(value.typeOid()), value.typmod(), value.data());
        }
        Object replaced = Objects.requireNonNull(replaceIds(constant.type(), constant.value()));
        return new BoundSql.Value(
                id(value.typeOid()),
                value.typmod(),
                BoundSql.Value.of(constant.type(), replaced).data());
    }

    private @Nullable Object replaceIds(SqlType type, @Nullable Object value) {
        if (value == null || !holdsIds(type)) {
            return value;
        }
        if (value instanceof SqlArray array) {
            @Nullable Object[] elements = array.toArray();
            for (int i = 0; i < elements.length; i++) {
                elements[i] = replaceIds(Objects.requireNonNull(type.element()), elements[i]);
            }
            return array.withElements(array.elementType(), elements);
        }
        if (value instanceof List<?> record) {
            return record.stream()
                    .map(TypedDatum.class::cast)
                    .map(field ->
                            new TypedDatum(
                                    field.name(),
                                    field.type(),
                                    replaceIds(field.type(), field.value())))
                    .toList();
        }
        return ids.applyAsLong((Long) value);
    }

    private int id(int old) {
        return (int) ids.applyAsLong(old);
    }
}
