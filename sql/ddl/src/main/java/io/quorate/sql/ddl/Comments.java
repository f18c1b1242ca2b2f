package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.ddl.policy.PolicyChanges;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.role.Roles;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// COMMENT ON objects and their parts.
final class Comments {
    private Comments() {}

    static void comment(ObjectStatement.CommentOn statement, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Schema schema = changes.known();
        if (statement.kind() == ObjectKind.CONSTRAINT
                && !schema.has(Difference.NAMED_NOT_NULL)
                && namesNotNull(statement.name(), schema, session)) {
            session.notice("01000", "a comment on a NOT NULL constraint is not kept");
            return;
        }
        CommentTarget target = target(statement, schema, session);
        String text = statement.comment();
        // PostgreSQL, too, takes an empty comment for none.
        String none = target.hasInitialComment() ? "" : null;
        changes.comment(target, text == null || text.isEmpty() ? none : text);
    }

    /// Whether the name is of the form that PostgreSQL 18 gives to a NOT NULL constraint.
    private static boolean namesNotNull(QualifiedName name, Schema schema, DdlSession session) {
        return owner(name, schema, session) instanceof TableDescriptor table
                && !table.hasConstraint(name.last())
                && table.visibleColumns().stream()
                        .anyMatch(each ->
                                each.notNull() && name.last().endsWith(each.name() + "_not_null"));
    }

    private static CommentTarget target(
            ObjectStatement.CommentOn statement, Schema schema, DdlSession session) {
        QualifiedName name = statement.name();
        return switch (statement.kind()) {
            case TABLE, VIEW, MATERIALIZED_VIEW, INDEX, SEQUENCE ->
                    new CommentTarget(
                            CommentTarget.RELATION,
                            relationOid(statement.kind(), name, session),
                            0);
            case ROLE -> Roles.commented(String.join(".", name.parts()), session).address();
            case COLUMN -> column(name, schema, session);
            case CONSTRAINT -> constraint(name, schema, session);
            case TRIGGER ->
                    new CommentTarget(
                            CommentTarget.TRIGGER, new TriggerChanges(session).oidOf(name), 0);
            case POLICY ->
                    new CommentTarget(
                            CommentTarget.POLICY, new PolicyChanges(session).oidOf(name), 0);
            case TYPE, DOMAIN -> type(statement.kind(), name, schema, session).address();
            case DOMAIN_CONSTRAINT -> domainConstraint(name, schema, session);
            default -> {
                if (CatalogKind.of(statement.kind()) == null) {
                    throw DdlErrors.unsupported(
                            "COMMENT ON " + statement.kind().sql(), statement.position());
                }
                yield new ObjectChanges(session).require(statement.kind(), name).address();
            }
        };
    }

    private static TypeDescriptor type(
            ObjectKind kind, QualifiedName name, Schema schema, DdlSession session) {
        TypeDescriptor type = UserTypes.find(name, schema, session);
        if (type == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "type \"" + String.join(".", name.parts()) + "\" does not exist");
        }
        if (kind == ObjectKind.DOMAIN && !(type instanceof TypeDescriptor.DomainType)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not a domain");
        }
        return type;
    }

    private static CommentTarget domainConstraint(
            QualifiedName name, Schema schema, DdlSession session) {
        QualifiedName owner = new QualifiedName(name.qualifier(), name.position());
        var domain = (TypeDescriptor.DomainType) type(ObjectKind.DOMAIN, owner, schema, session);
        for (CheckDescriptor check : domain.checks()) {
            if (check.name().equals(name.last())) {
                return new CommentTarget(CommentTarget.CONSTRAINT, check.oid(), 0);
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "constraint \""
                        + name.last()
                        + "\" for domain "
                        + domain.name()
                        + " does not exist");
    }

    private static long relationOid(ObjectKind kind, QualifiedName name, DdlSession session) {
        ObjectKind actual;
        long oid;
        Relation relation = Relations.find(name, session);
        SequenceDescriptor sequence = Relations.findSequence(name, session);
        Relations.NamedIndex found = Relations.findIndex(name, session);
        if (relation != null) {
            refuseSystem(relation);
            actual = Relations.kindOf(relation);
            oid = relation.oid();
        } else if (sequence != null) {
            actual = ObjectKind.SEQUENCE;
            oid = sequence.oid();
        } else if (found != null) {
            actual = ObjectKind.INDEX;
            oid = found.index().oid();
        } else {
            throw DdlErrors.noRelation(name);
        }
        if (actual != kind) {
            throw DdlErrors.notA(kind, name.last());
        }
        return oid;
    }

    /// The last part of the name is the column.
    private static CommentTarget column(QualifiedName name, Schema schema, DdlSession session) {
        if (!name.qualifier().isEmpty()
                && UserTypes.find(
                                new QualifiedName(name.qualifier(), name.position()),
                                schema,
                                session)
                        instanceof TypeDescriptor.CompositeType composite) {
            for (SqlType.Field field : composite.fields()) {
                if (field.name().equals(name.last())) {
                    return new CommentTarget(
                            CommentTarget.RELATION, composite.relationOid(), field.number());
                }
            }
        }
        Relation relation = owner(name, schema, session);
        refuseSystem(relation);
        int number = numberOf(relation, name.last());
        if (number == 0) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \""
                            + name.last()
                            + "\" of relation \""
                            + relation.name()
                            + "\" does not exist");
        }
        return new CommentTarget(CommentTarget.RELATION, relation.oid(), number);
    }

    private static int numberOf(Relation relation, String column) {
        if (relation instanceof TableDescriptor table) {
            var found = table.column(column);
            return found == null ? 0 : found.id();
        }
        List<? extends RelationColumn> columns = relation.columns();
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(column)) {
                return i + 1;
            }
        }
        return 0;
    }

    private static CommentTarget constraint(QualifiedName name, Schema schema, DdlSession session) {
        Relation relation = owner(name, schema, session);
        Long oid =
                relation instanceof TableDescriptor table
                        ? ConstraintChanges.constraintsOf(table).get(name.last())
                        : null;
        if (oid == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "constraint \""
                            + name.last()
                            + "\" for table \""
                            + relation.name()
                            + "\" does not exist");
        }
        return new CommentTarget(CommentTarget.CONSTRAINT, oid, 0);
    }

    /// The relation that a part's name begins with.
    private static Relation owner(QualifiedName name, Schema schema, DdlSession session) {
        QualifiedName owner = new QualifiedName(name.qualifier(), name.position());
        Relation relation =
                schema.find(ObjectNames.schemaOf(owner), owner.last(), session.searchPath());
        if (relation == null) {
            throw DdlErrors.noRelation(owner);
        }
        return relation;
    }

    private static void refuseSystem(Relation relation) {
        if (relation instanceof SystemView) {
            throw DdlErrors.systemCatalog(relation);
        }
    }
}
