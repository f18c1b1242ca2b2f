package io.quorate.sql.plpgsql;

import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.plpgsql.syntax.Header;
import io.quorate.sql.routine.Language;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `LANGUAGE plpgsql`.
public final class PlPgSql implements Language {
    /// A trigger function has plans of its own for each table, whose rows they read.
    private record OnTable(
            TypedRoutine routine,
            long table,
            @Nullable String oldTable,
            @Nullable String newTable) {
        // Each firing looks its function up, and a record's own methods are slow until fully
        // compiled.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof OnTable that
                    && table == that.table
                    && routine.equals(that.routine)
                    && Objects.equals(oldTable, that.oldTable)
                    && Objects.equals(newTable, that.newTable);
        }

        @Override
        public int hashCode() {
            return 31 * routine.hashCode() + Long.hashCode(table);
        }
    }

    @Override
    public void validate(TypedRoutine routine, BodyRunner runner) {
        compile(routine, runner).checkTypes(runner);
    }

    @Override
    public @Nullable Object call(
            TypedRoutine routine, @Nullable Object[] arguments, BodyRunner runner) {
        return cached(routine, runner).call(runner, arguments, null);
    }

    @Override
    public void callForSet(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            Consumer<@Nullable Object> results) {
        cached(routine, runner).call(runner, arguments, results);
    }

    /// Calls a trigger function, and returns its row or null.
    public static @Nullable Object fire(TypedRoutine routine, TriggerCall call, BodyRunner runner) {
        TriggerDescriptor trigger = call.trigger();
        if (trigger.hasTransitionTables()) {
            runner.showTransitionTables(call);
        }
        return runner.cached(
                        new OnTable(
                                routine,
                                call.table().oid(),
                                trigger.oldTable(),
                                trigger.newTable()),
                        PlFunction.class,
                        sourceOf(routine).length(),
                        () -> compile(routine, runner))
                .fire(runner, call);
    }

    private static PlFunction cached(TypedRoutine routine, BodyRunner runner) {
        return runner.cached(
                routine,
                PlFunction.class,
                sourceOf(routine).length(),
                () -> compile(routine, runner));
    }

    private static PlFunction compile(TypedRoutine routine, BodyRunner runner) {
        RoutineDescriptor descriptor = routine.descriptor();
        Header.Kind kind =
                descriptor.returnsTrigger()
                        ? Header.Kind.TRIGGER
                        : descriptor.kind() == RoutineDescriptor.Kind.PROCEDURE
                                ? Header.Kind.PROCEDURE
                                : Header.Kind.FUNCTION;
        List<Header.Parameter> parameters =
                routine.parameters().stream()
                        .map(each ->
                                new Header.Parameter(
                                        each.name(),
                                        each.type(),
                                        each.mode().isInput(),
                                        each.mode().isOutput()))
                        .toList();
        return new PlFunction(
                new Header(
                        kind,
                        descriptor.name(),
                        parameters,
                        kind == Header.Kind.TRIGGER
                                ? BodyType.of(SqlType.RECORD)
                                : routine.result(),
                        descriptor.returnsSet(),
                        routine.collation()),
                routine.signature(),
                sourceOf(routine),
                runner);
    }

    private static String sourceOf(TypedRoutine routine) {
        return ((RoutineDescriptor.Source) routine.descriptor().body()).text();
    }
}
