package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.sql.bind.BodyBinder;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TypeDescriptor;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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

    /// The routine with its text body bound to a schema. Unchanged if it has none, or if that does not bind.
    public static RoutineDescriptor upgraded(
            RoutineDescriptor routine, Schema schema, DdlSession session) {
        BodyBinder binder = session.definitionsIn(schema).bodyOf(routine);
        // A partition that is stored inside its parent changes its column numbers when it moves.
        return routine.body() instanceof Standard body
                        && !body.isBound()
                        && body.uses().stream()
                                .noneMatch(use ->
                                        isSharedPartition(use.object(), schema)
                                                && !isSharedPartition(
                                                        use.object(), session.changes().known()))
                ? ifBinds(() -> routine.withBody(binder.upgraded(body)), routine)
                : routine;
    }

    private static boolean isSharedPartition(long oid, Schema schema) {
        Relation found = schema.relation(oid);
        return found != null && found.isSharedPartition();
    }

    /// Runs after a statement that may have changed relations or types. A text body whose names would now mean something
    /// else is bound to what they meant before. Throws 0A000 if that is not possible, or if a body no longer binds, say to
    /// the new type of a column.
    ///
    /// @param before the schema as the statement found it
    public static void keepMeaning(Schema before, DdlSession session) {
        Schema after = session.changes().known();
        if (after == before || after.routines().isEmpty()) {
            return;
        }
        for (RoutineDescriptor routine : affected(before, after)) {
            if (!(routine.body() instanceof Standard old)) {
                continue;
            }
            BodyBinder binder = session.definitions().bodyOf(routine);
            if (!old.isBound()
                    && isIntact(old, binder, session.definitionsIn(before).bodyOf(routine))) {
                continue;
            }
            Standard body = (Standard) upgraded(routine, before, session).body();
            Standard kept = body.isBound() ? fitted(routine, body, before, session) : null;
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

    private static Set<RoutineDescriptor> affected(Schema before, Schema after) {
        Set<RoutineDescriptor> users = new LinkedHashSet<>();
        SchemaObjects old = before.objects();
        SchemaObjects now = after.objects();
        Stream.of(
                        now.tables().changesSince(old.tables()),
                        now.views().changesSince(old.views()),
                        now.sequences().changesSince(old.sequences()),
                        now.types().changesSince(old.types()))
                .flatMap(List::stream)
                .filter(change -> change.before() != null)
                .forEach(change ->
                        users.addAll(
                                after.referrersOf(
                                        Objects.requireNonNull(change.before()),
                                        RoutineDescriptor.class)));
        // The labels of an enum are not in the descriptors that use it.
        for (PersistentTreeMap.Change<Long, TypeDescriptor> change :
                now.types().changesSince(old.types())) {
            if (change.before() instanceof TypeDescriptor.EnumType type) {
                after.routines().stream()
                        .filter(routine -> !routine.hasBoundBody() && namesLabel(routine, type))
                        .forEach(users::add);
            }
        }
        // A text body also reaches columns and labels through the result of a routine that it
        // calls.
        for (RoutineDescriptor callee : List.copyOf(users)) {
            after.referrersOf(callee, RoutineDescriptor.class).stream()
                    .filter(caller -> !caller.hasBoundBody())
                    .forEach(users::add);
        }
        return users;
    }

    private static boolean namesLabel(RoutineDescriptor routine, TypeDescriptor.EnumType type) {
        return routine.body() instanceof Standard body
                && type.labels().stream()
                        .map(label -> label.text().replace("'", "''"))
                        .anyMatch(label ->
                                body.texts().stream().anyMatch(text -> text.contains(label)));
    }

    /// A body that did not bind before has no meaning to keep.
    private static boolean isIntact(Standard text, BodyBinder binder, BodyBinder before) {
        return ifBinds(() -> binder.keepsUses(text) && binder.returnsDeclaredType(text), false)
                && ifBinds(() -> binder.resolvesAs(before, text), true);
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
