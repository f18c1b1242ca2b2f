package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.routine.ParameterVariables;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.type.ExtensionTypes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Binds `RETURN` and `BEGIN ATOMIC` bodies, and keeps later schema changes from altering what they mean.
public final class StandardBodies {
    /// Lower oids are those of built-in objects.
    private static final long FIRST_ASSIGNED = 16_384;

    private StandardBodies() {}

    static Standard bound(
            RoutineDescriptor routine, RoutineCommand.StandardBody body, RoutineSession session) {
        Schema schema = session.changes().known();
        Variables parameters =
                new ParameterVariables(
                        TypedRoutine.declared(routine, schema, List.of()), new Object[0]);
        List<String> statements = new ArrayList<>();
        Set<RoutineDescriptor.Use> uses = new LinkedHashSet<>();
        for (Statement statement : body.statements()) {
            if (!(statement instanceof Query || statement instanceof DataStatement)) {
                throw DdlErrors.unsupported(
                        "a utility statement in an unquoted SQL function body",
                        statement.position());
            }
            DefinitionBinder.BoundBody bound = session.definitions().body(statement, parameters);
            statements.add(bound.text());
            bound.targets().stream()
                    .filter(target ->
                            (target.oid() >= FIRST_ASSIGNED || ExtensionTypes.has(target.oid()))
                                    && target.oid() != routine.oid())
                    .forEach(target ->
                            uses.add(new RoutineDescriptor.Use(target.oid(), target.column())));
        }
        if (uses.stream()
                .anyMatch(use ->
                        session.changes().temporary().hasRelation(use.object())
                                || session.changes()
                                        .temporary()
                                        .mark()
                                        .objects()
                                        .routines()
                                        .containsKey(use.object()))) {
            throw DdlErrors.unsupported("a temporary object in an unquoted SQL function body", 0);
        }
        return new Standard(body.isReturn(), statements, List.copyOf(uses));
    }

    /// Runs after a statement that may have changed relations or types. Throws 0A000 if a body that uses one of them would
    /// now fail, or mean other objects.
    ///
    /// @param before the schema as the statement found it
    public static void requireIntact(Schema before, RoutineSession session) {
        Schema after = session.changes().known();
        if (after == before || after.routines().isEmpty()) {
            return;
        }
        Set<RoutineDescriptor> users = new LinkedHashSet<>();
        SchemaObjects old = before.objects();
        SchemaObjects now = after.objects();
        Stream.of(
                        now.tables().changesSince(old.tables()),
                        now.views().changesSince(old.views()),
                        now.types().changesSince(old.types()))
                .flatMap(List::stream)
                .filter(change -> change.before() != null)
                .forEach(change ->
                        users.addAll(after.mentioning(change.key(), RoutineDescriptor.class)));
        for (RoutineDescriptor routine : users) {
            if (routine.body() instanceof Standard body && !isIntact(routine, body, session)) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot make this change because the body of "
                                        + session.described(routine)
                                        + " depends on what it alters")
                        .withHint("Drop the function, and create it again afterwards.");
            }
        }
    }

    private static boolean isIntact(
            RoutineDescriptor routine, Standard body, RoutineSession session) {
        try {
            List<Statement> statements =
                    body.statements().stream().map(Parser::parseStatement).toList();
            Standard again =
                    bound(
                            routine,
                            new RoutineCommand.StandardBody(body.isReturn(), statements),
                            session);
            session.validate(routine);
            return again.uses().containsAll(body.uses());
        } catch (QuorateException error) {
            if (!error.code().sqlState().matches("42...|22...|0A000|3F000")) {
                throw error;
            }
            return false;
        }
    }
}
