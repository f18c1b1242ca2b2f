package io.quorate.sql.session.routine;

import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.PastAccess;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.bind.resolve.UserFunctions;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.function.Signature;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.RoutineHost;
import io.quorate.sql.nested.RowStore;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.plpgsql.PlPgSql;
import io.quorate.sql.routine.Language;
import io.quorate.sql.routine.SqlLanguage;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.session.setting.SearchPath;
import io.quorate.sql.session.setting.SessionRoles;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.CommandCode;
import io.quorate.sql.type.ValueSize;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Calls routines: checks the privilege, takes on the role and the settings, and hands the body to its language. For the
/// session's thread.
public final class SessionRoutines {
    /// How many routines, and how many sets of types for each, are remembered.
    private static final int ROUTINES_MAX = 1_024;

    private static final int SIGNATURES_MAX = 16;

    private static final Signature OF_TRIGGERS = new Signature(List.of(), RoutineTypes.TRIGGER);

    private final Env env;
    private final SessionScope session;
    private final CommandCode commands;
    private final Map<String, Language> languages;
    private final Function<RoutineDescriptor, Language> libraries;
    private final Map<Integer, List<Known>> known = new HashMap<>();

    private static final class Known {
        final Signature signature;
        final TypedRoutine routine;

        /// Stands for a role in one version of the catalog.
        @Nullable Principal lastAllowed;

        /// The last schema in which the fields of the routine's types were compared.
        private Schema checkedIn;

        Known(Signature signature, TypedRoutine routine, Schema schema) {
            this.signature = signature;
            this.routine = routine;
            checkedIn = schema;
        }

        /// Whether the fields of its row types still have the same collations and domains, which a
        /// signature does not show.
        boolean isCurrentIn(Schema schema) {
            if (schema != checkedIn && routine.hasFields()) {
                TypedRoutine now =
                        new TypedRoutine(routine.descriptor(), signature, schema, List.of());
                if (!now.parameters().equals(routine.parameters())
                        || !now.result().equals(routine.result())) {
                    return false;
                }
            }
            checkedIn = schema;
            return true;
        }
    }

    /// @param libraries gives the implementation of a routine with `LANGUAGE c`
    public SessionRoutines(
            Env env,
            SessionScope session,
            Function<RoutineDescriptor, Language> libraries,
            CommandCode commands) {
        this.commands = commands;
        this.libraries = libraries;
        this.env = env;
        this.session = session;
        languages =
                Map.of(
                        RoutineDescriptor.SQL,
                        new SqlLanguage(),
                        RoutineDescriptor.PLPGSQL,
                        new PlPgSql());
    }

    /// Calls a function from an expression. A set is computed whole, and returned as an iterator.
    ///
    /// @param schema that the calling statement is bound against
    public @Nullable Object call(
            RoutineHost host,
            Schema schema,
            int oid,
            Signature signature,
            @Nullable Object[] arguments) {
        TypedRoutine routine = authorized(schema, oid, signature);
        RoutineDescriptor descriptor = routine.descriptor();
        Language language = languageOf(descriptor);
        RowStore results = descriptor.returnsSet() ? host.newRowStore() : null;
        Object result =
                asDeclared(
                        descriptor,
                        schema,
                        () -> {
                            try (PinnedArguments _ =
                                            new PinnedArguments(routine.descriptor(), arguments);
                                    BodyRunner runner =
                                            host.enter(descriptor.attributes().volatility())) {
                                if (results == null) {
                                    return language.call(routine, arguments, runner);
                                }
                                language.callForSet(
                                        routine,
                                        arguments,
                                        runner,
                                        value -> results.add(new @Nullable Object[] {value}));
                                return valuesOf(results.read());
                            }
                        });
        return counted(result);
    }

    /// Counts a result among the values of the calling statement.
    private static @Nullable Object counted(@Nullable Object result) {
        StatementMemory.need(ValueSize.estimate(result));
        return result;
    }

    /// Returns the row of its output parameters, if it has any.
    ///
    /// @param enter begins the call, and is told whether the procedure may end the transaction
    public @Nullable Object callProcedure(
            Function<Boolean, BodyRunner> enter,
            Schema schema,
            int oid,
            Signature signature,
            @Nullable Object[] arguments) {
        TypedRoutine routine = authorized(schema, oid, signature);
        RoutineDescriptor.Attributes attributes = routine.descriptor().attributes();
        return asDeclared(
                routine.descriptor(),
                schema,
                () -> {
                    try (PinnedArguments _ = new PinnedArguments(routine.descriptor(), arguments);
                            BodyRunner runner =
                                    enter.apply(
                                            !attributes.isSecurityDefiner()
                                                    && attributes.settings().isEmpty())) {
                        return languageOf(routine.descriptor()).call(routine, arguments, runner);
                    }
                });
    }

    /// The privilege to execute the function was checked when the trigger was created.
    @Nullable Object callTrigger(RoutineHost host, Schema schema, TriggerCall call) {
        RoutineDescriptor descriptor = schema.routine(call.trigger().functionOid());
        if (descriptor == null) {
            throw UserFunctions.dropped(call.trigger().functionOid());
        }
        TypedRoutine routine = typed(descriptor, OF_TRIGGERS, schema).routine;
        return asDeclared(
                descriptor,
                schema,
                () -> {
                    try (BodyRunner runner = host.enter(descriptor.attributes().volatility())) {
                        // Of the extensions' trigger functions, only moddatetime has LANGUAGE c.
                        return descriptor.language().equals(RoutineDescriptor.NATIVE)
                                ? ModificationTime.stamp(call, runner.format())
                                : PlPgSql.fire(routine, call, runner);
                    }
                });
    }

    /// Checks the body of a routine that is being defined, under its settings.
    public void validate(RoutineHost host, Schema schema, RoutineDescriptor routine) {
        TypedRoutine declared = TypedRoutine.declared(routine, schema, session.searchPath());
        withSettings(
                routine.attributes().settings(),
                schema,
                () -> {
                    try (BodyRunner runner = host.enter(routine.attributes().volatility())) {
                        languageOf(routine).validate(declared, runner);
                        return null;
                    }
                });
    }

    private Language languageOf(RoutineDescriptor routine) {
        Language language =
                routine.language().equals(RoutineDescriptor.NATIVE)
                        ? libraries.apply(routine)
                        : languages.get(routine.language());
        if (language == null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "LANGUAGE " + routine.language() + " is not supported");
        }
        return language;
    }

    private TypedRoutine authorized(Schema schema, int oid, Signature signature) {
        RoutineDescriptor descriptor = schema.routine(oid);
        if (descriptor == null) {
            throw UserFunctions.dropped(oid);
        }
        Known entry = typed(descriptor, signature, schema);
        Principal principal = session.principal();
        if (entry.lastAllowed != principal) {
            // An old snapshot may still show a routine that was dropped with its grants.
            Principal checked =
                    principal.schema().routine(oid) == null
                            ? Principal.of(schema, principal.oid())
                            : principal;
            checked.require(RightsDescriptor.Right.EXECUTE, Securable.of(descriptor));
            entry.lastAllowed = principal;
        }
        return entry.routine;
    }

    @SuppressWarnings("ReferenceEquality") // Versions of a catalog share what has not changed.
    private Known typed(RoutineDescriptor descriptor, Signature signature, Schema schema) {
        List<Known> entries = known.getOrDefault((int) descriptor.oid(), List.of());
        for (Known entry : entries) {
            if (entry.routine.descriptor() == descriptor
                    && (entry.signature == signature || entry.signature.equals(signature))
                    && entry.isCurrentIn(schema)) {
                return entry;
            }
        }
        if (known.size() >= ROUTINES_MAX) {
            known.clear();
        }
        Known entry =
                new Known(
                        signature,
                        new TypedRoutine(descriptor, signature, schema, session.searchPath()),
                        schema);
        known.put(
                (int) descriptor.oid(),
                Stream.concat(
                                Stream.of(entry),
                                entries.stream()
                                        .filter(each ->
                                                each.routine.descriptor() == descriptor
                                                        && !each.signature.equals(signature)))
                        .limit(SIGNATURES_MAX)
                        .toList());
        return entry;
    }

    /// @param schema has the descriptor, and so the owner that goes with its body
    private @Nullable Object asDeclared(
            RoutineDescriptor routine, Schema schema, Supplier<@Nullable Object> call) {
        if (session.script() != null) {
            session.principal().requireTrusted(routine, schema);
        }
        session.transactions().guard().noteCall(routine);
        List<RoutineDescriptor.Setting> settings = routine.attributes().settings();
        for (RoutineDescriptor.Setting setting : settings) {
            // A delegate has another login than the client, and outlives it.
            if (!setting.name().equals("search_path")) {
                session.transactions().starter().requireGateway();
            }
        }
        Trace trace = Trace.current();
        trace.openSpan(env);
        try {
            Supplier<@Nullable Object> body = () -> withSettings(settings, schema, call);
            return routine.attributes().isSecurityDefiner() || isDistrusted(routine, schema)
                    ? asOwner(definerOf(routine, schema), body)
                    : commands.<@Nullable Object>run(routine.oid(), schema, body);
        } finally {
            trace.closeSpan(env, "routine", routine.name());
        }
    }

    private @Nullable Object asOwner(long owner, Supplier<@Nullable Object> call) {
        return session.transactions()
                .active()
                .lendingTo(session.principal(), () -> session.roles().asDefiner(owner, call));
    }

    private boolean isDistrusted(RoutineDescriptor routine, Schema schema) {
        SessionRoles roles = session.roles();
        return roles.hasForeignCaller() && roles.distrusts(Acls.owner(schema, routine.oid()));
    }

    /// A chosen snapshot must not lend a role's privileges through a routine that no longer does.
    private long definerOf(RoutineDescriptor routine, Schema schema) {
        long owner = Acls.owner(schema, routine.oid());
        PastAccess past = session.transactions().active().pastAccessOf(session.principal());
        if (past != null) {
            Principal caller =
                    Objects.requireNonNullElse(
                            session.transactions().active().borrower(), past.now());
            boolean isStillLent =
                    past.isUnchanged(routine)
                            && Acls.owner(past.now().schema(), routine.oid()) == owner;
            if (!isStillLent && !caller.hasPrivilegesOf(owner)) {
                throw Securable.of(routine)
                        .denied()
                        .withDetail(
                                "It is SECURITY DEFINER, and has been changed or dropped since.");
            }
        }
        return owner;
    }

    private @Nullable Object withSettings(
            List<RoutineDescriptor.Setting> settings,
            Schema schema,
            Supplier<@Nullable Object> call) {
        if (settings.isEmpty()) {
            return call.get();
        }
        RoutineDescriptor.Setting first = settings.getFirst();
        Supplier<@Nullable Object> rest =
                () -> withSettings(settings.subList(1, settings.size()), schema, call);
        String value =
                first.name().equals(SearchPath.SETTING)
                        ? SearchPath.ofStored(first.value(), schema)
                        : first.value();
        return SessionRoles.isRoleSetting(first.name())
                ? session.roles().during(first.name(), value, rest)
                : session.settings().during(first.name(), value, rest);
    }

    private static Iterator<@Nullable Object> valuesOf(Iterator<@Nullable Object[]> rows) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rows.hasNext();
            }

            @Override
            public @Nullable Object next() {
                return counted(rows.next()[0]);
            }
        };
    }
}
