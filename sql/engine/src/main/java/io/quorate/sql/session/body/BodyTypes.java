package io.quorate.sql.session.body;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks up the types that a routine declares.
final class BodyTypes {
    private BodyTypes() {}

    static BodyType named(SessionScope session, TypeName name) {
        BindContext context =
                new BindContext(session.schema(), session.searchPath(), session.format());
        TypeDescriptor made = TypeBinder.made(name, context);
        QualifiedName written = name.name();
        Relation relation = find(session, written);
        if (made == null
                && !name.isArray()
                && TypeNames.resolve(written.last(), List.of()) == null
                && relation != null
                && context.schema().rowTypeOf(relation) == null) {
            return row(session, written);
        }
        return BodyType.of(
                TypeBinder.resolve(name, context),
                DeclaredDomains.oidOf(made, name.isArray()),
                context.schema());
    }

    static BodyType column(SessionScope session, QualifiedName relation, String name) {
        for (OutputColumn field : row(session, relation).fields()) {
            if (field.name().equals(name)) {
                return BodyType.of(field);
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_COLUMN,
                "column \"" + name + "\" of relation \"" + relation.last() + "\" does not exist");
    }

    static BodyType row(SessionScope session, QualifiedName name) {
        Schema schema = session.schema();
        TypeDescriptor made = schema.findType(namespaceOf(name), name.last(), session.searchPath());
        if (made != null && made.type().hasKnownFields()) {
            return BodyType.of(made.type(), 0, schema);
        }
        Relation relation = session.requireRelation(name, schema);
        List<OutputColumn> fields = new ArrayList<>();
        for (RelationColumn column : relation.columns()) {

            fields.add(
                    OutputColumn.computed(column.name(), column.type())
                            .withDeclared(DeclaredType.of(column)));
        }
        TypeDescriptor rowType = schema.rowTypeOf(relation);
        SqlType type = rowType == null ? SqlType.RECORD : rowType.type();
        return new BodyType(type, 0, List.copyOf(fields));
    }

    /// `SELECT $1::domain`, or `$1::domain[]`.
    static Query domainCheck(TypeDescriptor domain, boolean isArray) {
        return Statements.valueOf(
                new Expression.Parameter(1, 0),
                new TypeName(
                        Statements.name(domain.schema(), domain.name()),
                        List.of(),
                        isArray ? List.of(TypeName.UNBOUNDED) : List.of(),
                        null,
                        false,
                        0));
    }

    private static @Nullable Relation find(SessionScope session, QualifiedName name) {
        return session.schema().find(namespaceOf(name), name.last(), session.searchPath());
    }

    private static @Nullable String namespaceOf(QualifiedName name) {
        return name.qualifier().isEmpty() ? null : name.qualifier().getLast();
    }
}
