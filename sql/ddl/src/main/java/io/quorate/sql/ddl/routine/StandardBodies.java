package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.BodyBinder;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.stored.Sources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds `RETURN` and `BEGIN ATOMIC` bodies, and keeps later schema changes from altering what they mean.
public final class StandardBodies {

    private StandardBodies() {}

    static Standard bound(
            RoutineDescriptor routine, RoutineCommand.StandardBody body, RoutineSession session) {

        for (Statement statement : body.statements()) {
            if (!(statement instanceof Query || statement instanceof DataStatement)) {
                throw DdlErrors.unsupported(
                        "a utility statement in an unquoted SQL function body",
                        statement.position());
            }
        }
        Standard stored =
                session.definitions().bodyOf(routine).define(body.isReturn(), body.statements());
        if (stored.uses().stream()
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
        return stored;
    }

    /// Runs after a statement that may have changed relations or types. Throws 0A000 if a body no
    /// longer binds, say to the new type of a column.
    ///
    /// @param before the schema as the statement found it
    public static void keepMeaning(Schema before, DdlSession session) {
        Schema after = session.changes().known();
        if (after == before || after.routines().isEmpty()) {
            return;
        }
        for (RoutineDescriptor routine : affected(before, after)) {
            if (!(routine.body() instanceof Standard old) || !old.isBound()) {
                continue;
            }
            Standard kept = fitted(routine, old, before, session);
            if (kept == null) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot make this change because the body of "
                                        + session.described(routine)
                                        + " depends on what it alters")
                        .withHint("Drop the function, and create it again afterwards.");
            }
            if (!kept.equals(old)) {
                session.changes().put(routine.withBody(kept));
            }
        }
    }

    private static List<RoutineDescriptor> affected(Schema before, Schema after) {
        SchemaObjects old = before.objects();
        SchemaObjects now = after.objects();
        return Stream.of(
                        now.tables().changesSince(old.tables()),
                        now.views().changesSince(old.views()),
                        now.sequences().changesSince(old.sequences()),
                        now.types().changesSince(old.types()))
                .flatMap(List::stream)
                .flatMap(change -> Stream.<CatalogObject>ofNullable(change.before()))
                .flatMap(each -> after.referrersOf(each, RoutineDescriptor.class).stream())
                .distinct()
                .toList();
    }

    /// The body, with a `*` extended by the columns that the routine's result type has gained. Null if it no longer binds,
    /// or if the change gives the last statement a wrong type.
    /// If the result type itself changes otherwise, calls fail, as in PostgreSQL.
    private static @Nullable Standard fitted(
            RoutineDescriptor routine, Standard body, Schema before, DdlSession session) {
        Schema after = session.changes().known();
        BodyBinder binder = session.definitions().bodyOf(routine);
        Optional<Boolean> fits =
                ifBinds(() -> Optional.of(binder.returnsDeclaredType(body)), Optional.empty());
        if (fits.isEmpty()) {
            return null;
        }
        if (fits.get()
                || !ifBinds(
                        () ->
                                session.definitionsIn(before)
                                        .bodyOf(routine)
                                        .returnsDeclaredType(body),
                        true)) {
            return body;
        }
        if (RoutineTypes.of(routine.typeOid(), before)
                .equals(RoutineTypes.of(routine.typeOid(), after))) {
            return null;
        }
        List<StoredQuery> statements = new ArrayList<>(body.statements());
        statements.add(Sources.widened(statements.removeLast(), before, after));
        Standard widened = Uses.withStatements(body, statements, 0, after);
        return ifBinds(() -> binder.returnsDeclaredType(widened), false) ? widened : body;
    }

    /// Returns `otherwise` after an error in the body. Any other error, such as a cancel, ends the statement.
    private static <T> T ifBinds(Supplier<T> work, T otherwise) {
        try {
            return work.get();
        } catch (QuorateException error) {
            if (!error.code().isDeterministic()) {
                throw error;
            }
            return otherwise;
        }
    }
}
