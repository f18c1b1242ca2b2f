package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.role.Grants;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.ast.kind.Persistence;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Authorizes and carries out one statement on routines.
public final class RoutineChanges {
    private final RoutineSession session;
    private final SchemaTransaction changes;
    private final RoutineLookup lookup;
    private final StatementPrivileges privileges;

    public RoutineChanges(RoutineSession session) {
        this.session = session;
        changes = session.changes();
        lookup = session.definitions().routines();
        privileges =
                new StatementPrivileges(changes.known(), session.searchPath(), session.principal());
    }

    /// Returns the command tag.
    public String run(RoutineCommand command) {
        switch (command) {
            case RoutineCommand.Create create -> {
                String schema = schemaFor(create.name());
                RoutineDescriptor routine =
                        store(
                                new RoutineBuilder(session, schema).routine(create),
                                create.orReplace());
                if (create.body() != null) {
                    routine =
                            routine.withBody(StandardBodies.bound(routine, create.body(), session));
                    changes.put(routine);
                }
                if (session.setting("check_function_bodies").equals("on")) {
                    session.validate(routine);
                }
                return "CREATE " + create.kind().sql();
            }
            case RoutineCommand.CreateAggregate create -> {
                store(
                        new AggregateBuilder(session, schemaFor(create.name())).aggregate(create),
                        create.orReplace());
                return "CREATE AGGREGATE";
            }
            case RoutineCommand.Alter alter -> {
                ExtensionFunction member = ownedMember(alter.kind(), alter.routine());
                if (member == null) {
                    alter(owned(alter.kind(), alter.routine()), alter.clauses());
                } else {
                    alter(member, alter.clauses());
                }
                return "ALTER " + alter.kind().sql();
            }
            case RoutineCommand.Move move -> {
                ExtensionFunction member = ownedMember(move.kind(), move.routine());
                if (member == null) {
                    move(owned(move.kind(), move.routine()), move.action());
                } else {
                    move(member, move.action());
                }
                return "ALTER " + move.kind().sql();
            }
            case RoutineCommand.Drop drop -> {
                drop(drop);
                return "DROP " + drop.kind().sql();
            }
            case RoutineCommand.Comment comment -> {
                String text = comment.text();
                changes.comment(
                        new CommentTarget(
                                CommentTarget.ROUTINE,
                                owned(comment.kind(), comment.routine()).oid(),
                                0),
                        text == null || text.isEmpty() ? null : text);
                return "COMMENT";
            }
            case RoutineCommand.Grant grant -> {
                new Grants(grant.rights(), session)
                        .run(
                                grant.routines().stream()
                                        .map(each -> securable(grant.rights().kind(), each))
                                        .toList());
                return grant.rights().revoke() ? "REVOKE" : "GRANT";
            }
        }
    }

    private String schemaFor(QualifiedName name) {
        changes.known().refuseOtherDatabase(name.parts());
        if (session.isInBuiltInScript() && name.qualifier().equals(List.of(Schema.PG_CATALOG))) {
            return Schema.PG_CATALOG;
        }
        privileges.requireCreate(Persistence.PERMANENT, name);
        return ObjectNames.creationSchema(name, Persistence.PERMANENT, session);
    }

    /// Gives a new routine its oid: that of the routine that it replaces, if any.
    private RoutineDescriptor store(RoutineDescriptor made, boolean orReplace) {
        RoutineDescriptor old = sameSignature(made, changes);
        if (old != null && !orReplace) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_FUNCTION,
                    "function \"" + made.name() + "\" already exists with same argument types");
        }
        if (old != null) {
            session.principal().requireOwner(Securable.of(old));
            RunningScript.requireMember(old, session);
            Replacement.check(old, made, session);
        }
        RoutineDescriptor routine =
                new RoutineDescriptor(
                        old == null ? session.newId() : old.oid(),
                        made.schema(),
                        made.name(),
                        made.kind(),
                        made.parameters(),
                        made.typeOid(),
                        made.returnsSet(),
                        made.body(),
                        made.attributes());
        changes.put(routine);
        return routine;
    }

    private static @Nullable RoutineDescriptor sameSignature(
            RoutineDescriptor routine, SchemaTransaction changes) {
        return changes.known().findRoutines(routine.schema(), routine.name(), List.of()).stream()
                .filter(each -> each.inputTypes().equals(routine.inputTypes()))
                .findFirst()
                .orElse(null);
    }

    private void alter(RoutineDescriptor routine, List<RoutineCommand.Clause> clauses) {
        if (routine.kind() == RoutineDescriptor.Kind.AGGREGATE) {
            throw isAggregate(routine.name());
        }
        RoutineDescriptor altered =
                routine.withAttributes(
                        new RoutineClauses(clauses, session)
                                .applyTo(
                                        routine.attributes(),
                                        routine.kind(),
                                        routine.returnsSet()));
        changes.put(RoutineClauses.withStandardBody(altered, "on"));
    }

    /// Changes what a plan may assume of the function. How it runs is built in.
    private void alter(ExtensionFunction member, List<RoutineCommand.Clause> clauses) {
        if (member.kind() == RoutineDescriptor.Kind.AGGREGATE) {
            throw isAggregate(member.routine().name());
        }
        RoutineDescriptor.Attributes before = member.attributes();
        RoutineDescriptor.Attributes after =
                new RoutineClauses(clauses, session)
                        .applyTo(before, member.kind(), member.returnsSet());
        if (after.isStrict() != before.isStrict()) {
            throw fixed(after.isStrict() ? "STRICT" : "CALLED ON NULL INPUT", member);
        }
        if (after.isSecurityDefiner()) {
            throw fixed("SECURITY DEFINER", member);
        }
        if (!after.settings().isEmpty()) {
            throw fixed("SET", member);
        }
        changes.put(member.alteredTo(after));
    }

    private void move(ExtensionFunction member, AlterAction.Common action) {
        privileges.alter(Securable.of(member), action);
        if (!(action instanceof AlterAction.OwnerTo change)) {
            throw fixed(action instanceof AlterAction.RenameTo ? "RENAME" : "SET SCHEMA", member);
        }
        Ownership.change(member.oid(), change.owner(), session);
    }

    private static QuorateException fixed(String clause, ExtensionFunction member) {
        return DdlErrors.unsupported(
                        "%s for a function of extension \"%s\""
                                .formatted(clause, member.extension().name()),
                        0)
                .withHint("Create a function that calls " + member.routine().name() + ".");
    }

    private void move(RoutineDescriptor routine, AlterAction.Common action) {
        privileges.alter(Securable.of(routine), action);
        switch (action) {
            case AlterAction.OwnerTo change ->
                    Ownership.change(Securable.of(routine).oid(), change.owner(), session);
            case AlterAction.RenameTo rename ->
                    rename(routine.withName(routine.schema(), rename.name().text()), session);
            case AlterAction.SetSchema set -> {
                String to = set.schema().text();
                if (Schema.isTemporary(to) || Schema.isTemporary(routine.schema())) {
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot move objects into or out of temporary schemas");
                }
                if (!to.equals(routine.schema())) {
                    rename(
                            routine.withName(
                                    ObjectNames.creationSchema(
                                            new QualifiedName(List.of(to, routine.name()), 0),
                                            Persistence.PERMANENT,
                                            session),
                                    routine.name()),
                            session);
                }
            }
        }
    }

    /// Stores a routine under its new name or schema, unless that has its signature already.
    public static void rename(RoutineDescriptor renamed, DdlSession session) {
        SchemaTransaction changes = session.changes();
        if (sameSignature(renamed, changes) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_FUNCTION,
                    "function %s(%s) already exists in schema \"%s\""
                            .formatted(
                                    renamed.name(),
                                    RoutineTypes.formatInputs(
                                                    renamed, changes.known(), session.searchPath())
                                            .replace(",", ", "),
                                    renamed.schema()));
        }
        changes.put(renamed);
    }

    private void drop(RoutineCommand.Drop drop) {
        Set<CommentTarget> routines = new LinkedHashSet<>();
        for (RoutineCommand.Signature signature : drop.routines()) {
            ExtensionFunction member = droppedMember(drop, signature);
            if (member != null) {
                // The cascade refuses it, and names the extension.
                privileges.drop(Securable.of(member));
                routines.add(member.address());
                continue;
            }
            RoutineDescriptor routine =
                    drop.ifExists()
                            ? findOrNotice(drop.kind(), signature)
                            : require(drop.kind(), signature);
            if (routine != null) {
                if (drop.kind() == ObjectKind.FUNCTION
                        && routine.kind() == RoutineDescriptor.Kind.AGGREGATE) {
                    throw isAggregate(routine.name())
                            .withHint("Use DROP AGGREGATE to drop aggregate functions.");
                }
                privileges.drop(Securable.of(routine));
                routines.add(routine.address());
            }
        }
        new Cascade(routines, session).drop(drop.cascade());
    }

    /// Returns the extension's function that a DROP names. With IF EXISTS, a script may be about to
    /// create its own function of that name, so a bare name or a later built-in does not count.
    private @Nullable ExtensionFunction droppedMember(
            RoutineCommand.Drop drop, RoutineCommand.Signature signature) {
        if (!drop.ifExists()) {
            return member(drop.kind(), signature);
        }
        try {
            ExtensionFunction member =
                    signature.parameters() == null ? null : member(drop.kind(), signature);
            return member == null || LaterBuiltIns.isFunction(member.oid()) ? null : member;
        } catch (QuorateException error) {
            if (!isOfMissingName(error)) {
                throw error;
            }
            // The search for a user's routine reports it.
            return null;
        }
    }

    private static boolean isOfMissingName(QuorateException error) {
        return error.code() == ErrorCode.INVALID_SCHEMA_NAME
                || error.code() == ErrorCode.UNDEFINED_OBJECT;
    }

    /// A missing schema or type means that the routine is missing too.
    private @Nullable RoutineDescriptor findOrNotice(
            ObjectKind kind, RoutineCommand.Signature signature) {
        requireUsage(signature.name());
        String missing;
        try {
            RoutineDescriptor routine = lookup.find(kind, signature);
            if (routine != null) {
                return routine;
            }
            List<RoutineCommand.Parameter> parameters =
                    Objects.requireNonNullElse(signature.parameters(), List.of());
            missing =
                    "%s %s(%s) does not exist"
                            .formatted(
                                    kind.sql().toLowerCase(Locale.ROOT),
                                    String.join(".", signature.name().parts()),
                                    parameters.stream()
                                            .filter(each -> !"out".equals(each.mode()))
                                            .map(each -> each.type().name())
                                            .map(type ->
                                                    String.join(".", type.name().parts())
                                                            + (type.isArray() ? "[]" : ""))
                                            .collect(Collectors.joining(",")));
        } catch (QuorateException error) {
            if (!isOfMissingName(error)) {
                throw error;
            }
            missing = error.message();
        }
        session.notice("00000", missing + ", skipping");
        return null;
    }

    private Securable securable(ObjectKind kind, RoutineCommand.Signature signature) {
        ExtensionFunction member = member(kind, signature);
        return member == null ? Securable.of(require(kind, signature)) : Securable.of(member);
    }

    private @Nullable ExtensionFunction ownedMember(
            ObjectKind kind, RoutineCommand.Signature signature) {
        ExtensionFunction member = member(kind, signature);
        if (member != null) {
            session.principal().requireOwner(Securable.of(member));
        }
        return member;
    }

    private @Nullable ExtensionFunction member(
            ObjectKind kind, RoutineCommand.Signature signature) {
        requireUsage(signature.name());
        return lookup.findOfExtension(kind, signature);
    }

    private RoutineDescriptor owned(ObjectKind kind, RoutineCommand.Signature signature) {
        RoutineDescriptor routine = require(kind, signature);
        session.principal().requireOwner(Securable.of(routine));
        return routine;
    }

    private RoutineDescriptor require(ObjectKind kind, RoutineCommand.Signature signature) {
        requireUsage(signature.name());
        return lookup.require(kind, signature);
    }

    private void requireUsage(QualifiedName name) {
        if (!name.qualifier().isEmpty()) {
            session.principal()
                    .requireOnSchema(RightsDescriptor.Right.USAGE, name.qualifier().getLast());
        }
    }

    private static QuorateException isAggregate(String name) {
        return new QuorateException(
                ErrorCode.WRONG_OBJECT_TYPE, "\"" + name + "\" is an aggregate function");
    }
}
