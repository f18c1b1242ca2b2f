package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.OperatorCommand;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.kind.Persistence;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Authorizes and carries out one statement on operators or casts.
public final class OperatorChanges {
    /// The errors that DROP … IF EXISTS turns into notices.
    private static final Set<ErrorCode> MISSING =
            Set.of(
                    ErrorCode.UNDEFINED_FUNCTION,
                    ErrorCode.UNDEFINED_OBJECT,
                    ErrorCode.INVALID_SCHEMA_NAME);

    private final RoutineSession session;
    private final UsedObjects used;
    private final CastBuilder casts;
    private final StatementPrivileges privileges;

    public OperatorChanges(RoutineSession session) {
        this.session = session;
        used = new UsedObjects(session);
        casts = new CastBuilder(session, used);
        privileges =
                new StatementPrivileges(used.schema(), session.searchPath(), session.principal());
    }

    /// Returns the command tag.
    public String run(OperatorCommand command) {
        return switch (command) {
            case OperatorCommand.CreateOperator create -> {
                builder(create.options()).create(create.name());
                yield "CREATE OPERATOR";
            }
            case OperatorCommand.CreateCast create -> {
                session.changes().put(casts.build(create));
                yield "CREATE CAST";
            }
            case OperatorCommand.Alter alter -> {
                builder(alter.options()).alter((OperatorDescriptor) owned(alter.operator()));
                yield "ALTER OPERATOR";
            }
            case OperatorCommand.Move move -> {
                move((OperatorDescriptor) owned(move.operator()), move.action());
                yield "ALTER OPERATOR";
            }
            case OperatorCommand.Drop drop -> {
                drop(drop);
                yield "DROP " + drop.kind().sql();
            }
            case OperatorCommand.Comment comment -> {
                String text = comment.text();
                session.changes()
                        .comment(
                                owned(comment.target()).address(),
                                text == null || text.isEmpty() ? null : text);
                yield "COMMENT";
            }
        };
    }

    private OperatorBuilder builder(List<RoutineCommand.DefinitionOption> options) {
        return new OperatorBuilder(session, new DefinitionOptions(options), this::schemaFor);
    }

    private String schemaFor(OperatorName operator) {
        QualifiedName name =
                new QualifiedName(
                        Stream.concat(operator.schema().stream(), Stream.of(operator.symbol()))
                                .toList(),
                        0);
        used.schema().refuseOtherDatabase(name.parts());
        String namespace = ObjectNames.creationSchema(name, Persistence.PERMANENT, session);
        if (Schema.isTemporary(namespace)) {
            throw DdlErrors.unsupported("a temporary operator", 0);
        }
        session.principal().requireOnSchema(Right.CREATE, namespace);
        return namespace;
    }

    private void move(OperatorDescriptor operator, AlterAction.Common action) {
        privileges.alter(Securable.of(operator, used.schema()), action);
        if (action instanceof AlterAction.OwnerTo change) {
            Ownership.change(operator.oid(), change.owner(), session);
            return;
        }
        String target =
                schemaFor(
                        new OperatorName(
                                List.of(((AlterAction.SetSchema) action).schema().text()),
                                operator.name(),
                                0));
        move(operator, target, session);
    }

    /// Moves an operator to another schema, without checking privileges.
    public static void move(OperatorDescriptor operator, String target, CatalogSession session) {
        OperatorDescriptor taken =
                session.changes()
                        .known()
                        .findOperator(target, operator.name(), operator.operandTypes(), List.of());
        if (taken != null && taken.oid() != operator.oid()) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_FUNCTION,
                    "operator %s already exists in schema \"%s\""
                            .formatted(operator.name(), target));
        }
        session.changes().put(operator.withName(target, operator.name()));
    }

    private void drop(OperatorCommand.Drop drop) {
        List<CommentTarget> addresses = new ArrayList<>();
        for (OperatorCommand.Target target : drop.targets()) {
            CatalogObject object = drop.ifExists() ? findOrNotice(target) : require(target);
            if (object instanceof OperatorDescriptor) {
                privileges.drop(Securable.of(object, used.schema()));
            }
            if (object != null) {
                addresses.add(object.address());
            }
        }
        new Cascade(addresses, session).drop(drop.cascade());
    }

    private @Nullable CatalogObject findOrNotice(OperatorCommand.Target target) {
        try {
            return require(target);
        } catch (QuorateException error) {
            if (!MISSING.contains(error.code())) {
                throw error;
            }
            String missing =
                    target.name() != null && error.code() == ErrorCode.UNDEFINED_FUNCTION
                            ? "operator " + target.name().text() + " does not exist"
                            : error.message();
            session.notice("00000", missing + ", skipping");
            return null;
        }
    }

    private CatalogObject owned(OperatorCommand.Target target) {
        CatalogObject object = require(target);
        if (object instanceof OperatorDescriptor) {
            session.principal().requireOwner(Securable.of(object, used.schema()));
        }
        return object;
    }

    /// Finds an operator, or a cast that the role may change.
    private CatalogObject require(OperatorCommand.Target target) {
        List<Long> types = target.types().stream().map(used::type).toList();
        OperatorName name = target.name();
        if (name == null) {
            return ownedCast(types.getFirst(), types.getLast());
        }
        if (!name.schema().isEmpty()) {
            DdlErrors.requireSchema(name.schema().getLast(), used.schema(), 0);
            session.principal().requireOnSchema(Right.USAGE, name.schema().getLast());
        }
        long oid = used.lookup().operator(name, types);
        if (used.schema().object(oid) instanceof OperatorDescriptor operator) {
            return operator;
        }
        throw oid == 0 || (name.schema().isEmpty() && LaterBuiltIns.isOperator((int) oid))
                ? used.lookup().missingOperator(name, types)
                : DdlErrors.unsupported("changing a built-in operator", 0);
    }

    private CastDescriptor ownedCast(long source, long target) {
        CastDescriptor cast = used.schema().findCast(source, target);
        if (cast == null) {
            throw casts.isBuiltIn(source, target)
                    ? DdlErrors.unsupported("changing a built-in cast", 0)
                    : new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            casts.describe(source, target) + " does not exist");
        }
        casts.requireOwner(source, target);
        return cast;
    }
}
