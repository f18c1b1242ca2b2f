package io.quorate.sql.routine;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.nested.SessionUse;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `LANGUAGE sql`: runs the statements in order, and returns the rows of the last.
public final class SqlLanguage implements Language {
    /// What a session keeps of a routine.
    private static final class Prepared {
        final List<BodyStatement> statements;
        final boolean needsSession;

        /// For the columns that the last statement had when it last ran.
        @Nullable SqlResult result;

        long namesVersion;

        Prepared(TypedRoutine routine, BodyRunner runner) {
            statements =
                    routine.descriptor().body() instanceof RoutineDescriptor.Standard body
                                    && body.isBound()
                            ? body.statements().stream().map(runner::prepareBound).toList()
                            : SqlBodies.parse(routine.descriptor()).stream()
                                    .map(parsed ->
                                            runner.prepareRereadingLiterals(
                                                    parsed.text(), parsed.statement()))
                                    .toList();
            needsSession =
                    statements.stream()
                            .anyMatch(each ->
                                    BodyRunner.needsSession(each.tree())
                                            || SessionUse.isLikelyIn(each.text()));
        }

        SqlResult resultOf(
                TypedRoutine routine, BodyRunner runner, @Nullable List<OutputColumn> columns) {
            if (result == null || !result.isFor(columns) || namesVersion != runner.namesVersion()) {
                result = new SqlResult(routine, columns, runner::assignmentCast);
                namesVersion = runner.namesVersion();
            }
            return result;
        }
    }

    /// With polymorphic parameters, only the syntax can be checked.
    @Override
    public void validate(TypedRoutine routine, BodyRunner runner) {
        try {
            Prepared body = new Prepared(routine, runner);
            if (routine.inputs().stream().anyMatch(each -> each.type().type().isPolymorphic())) {
                return;
            }
            Variables parameters =
                    new ParameterVariables(routine, new Object[routine.inputs().size()]);
            List<OutputColumn> columns = null;
            for (BodyStatement statement : body.statements) {
                runner.lockTables(statement, parameters);
                columns = runner.describe(statement, parameters);
            }
            body.resultOf(routine, runner, columns);
        } catch (QuorateException error) {
            throw error.position() > 0
                    ? error.withPosition(0)
                    : BodyRunner.within(error, named(routine));
        }
    }

    @Override
    public @Nullable Object call(
            TypedRoutine routine, @Nullable Object[] arguments, BodyRunner runner) {
        @Nullable Object[] first = new Object[1];
        run(routine, arguments, runner, 1, value -> first[0] = value);
        return first[0];
    }

    @Override
    public void callForSet(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            Consumer<@Nullable Object> results) {
        run(routine, arguments, runner, 0, results);
    }

    /// @param rowsMax of the last statement; 0 for all
    private static void run(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            int rowsMax,
            Consumer<@Nullable Object> results) {
        int number = 0;

        try {
            Prepared body =
                    runner.cached(
                            routine,
                            Prepared.class,
                            SqlBodies.length(routine.descriptor()),
                            () -> new Prepared(routine, runner));
            if (body.needsSession) {
                runner.expectSessionUse();
            }
            Variables parameters = new ParameterVariables(routine, arguments);
            if (body.statements.isEmpty()) {
                body.resultOf(routine, runner, null);
            }
            for (BodyStatement statement : body.statements) {
                if (++number < body.statements.size()) {
                    runner.run(statement, parameters, 0, BodyRunner.RowSink.DISCARD);
                } else if (SqlResult.hasDomains(routine)
                        || (SqlResult.hasFieldDomains(routine)
                                && body.resultOf(
                                                routine,
                                                runner,
                                                runner.describe(statement, parameters))
                                        .convertsToDomains())) {
                    runChecked(routine, body, parameters, runner, rowsMax, results);
                } else {
                    boolean isVoid = routine.result().type().kind() == TypeKind.VOID;
                    BodyRunner.Result ran =
                            runner.run(
                                    statement,
                                    parameters,
                                    isVoid ? 0 : rowsMax,
                                    (columns, row) -> {
                                        SqlResult result = body.resultOf(routine, runner, columns);
                                        if (!result.isDiscarded()) {
                                            results.accept(result.valueOf(row, runner.format()));
                                        }
                                    });
                    body.resultOf(routine, runner, ran.columns());
                }
            }
        } catch (QuorateException error) {
            throw BodyRunner.within(
                    error,
                    named(routine)
                            + (number == 0 || error.position() > 0
                                    ? " during startup"
                                    : " statement " + number));
        }
    }

    /// Checking a domain may run statements, so the last one ends first, or is read through a cursor if all its rows are
    /// wanted. A cursor reads ahead, which would lock further rows.
    private static void runChecked(
            TypedRoutine routine,
            Prepared body,
            Variables parameters,
            BodyRunner runner,
            int rowsMax,
            Consumer<@Nullable Object> results) {
        BodyStatement last = body.statements.getLast();
        SqlResult result = body.resultOf(routine, runner, runner.describe(last, parameters));
        Consumer<@Nullable Object[]> checked =
                row -> {
                    Object value = result.valueOf(row, runner.format());
                    result.checkDomains(value, runner);
                    results.accept(value);
                };
        if (rowsMax > 0) {
            List<@Nullable Object[]> first = new ArrayList<>(rowsMax);
            runner.run(last, parameters, rowsMax, (_, row) -> first.add(row));
            first.forEach(checked);
            return;
        }
        try (BodyRows rows = runner.open(last, parameters)) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                checked.accept(row);
            }
        }
    }

    private static String named(TypedRoutine routine) {
        return "SQL function \"" + routine.descriptor().name() + "\"";
    }
}
