package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Conditions;
import io.quorate.sql.plpgsql.syntax.Fragment;
import io.quorate.sql.plpgsql.syntax.Names;
import io.quorate.sql.plpgsql.syntax.Slot;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the commands of one call. Each method returns null if control goes on to the next command, and otherwise the
/// EXIT, CONTINUE or RETURN that is leaving.
final class Interpreter {
    private static final BodyType TEXT = BodyType.of(SqlType.TEXT);

    private final Activation activation;
    private final BodyRunner runner;
    private final Results results;
    private final Queries queries;
    private final Reports reports;

    Interpreter(Activation activation, Results results) {
        this.activation = activation;
        runner = activation.runner();
        this.results = results;
        queries = new Queries(activation);
        reports = new Reports(activation);
    }

    @Nullable Object run() {
        runner.describeBy(activation::place);
        try {
            boolean hasReturned =
                    block(activation.function().program().block()) instanceof Command.Return;
            return results.finish(hasReturned);
        } catch (QuorateException error) {
            throw reports.located(error);
        }
    }

    private @Nullable Command run(List<Command> commands) {
        long enclosing = activation.operandBytes();
        for (int i = 0; i < commands.size(); i++) {
            Command leaving = run(commands.get(i));
            activation.releaseOperands(enclosing);
            if (leaving != null) {
                return leaving;
            }
        }
        return null;
    }

    private @Nullable Command run(Command command) {
        activation.reach(command);
        switch (command) {
            case Command.Assign assign -> {
                Object value = activation.evaluate(assign.value());
                activation.assign(assign.target(), value, activation.lastType());
            }
            case Command.Choice choice -> {
                return choose(choice);
            }
            case Command.Jump jump -> {
                return jump.condition() == null || activation.holds(jump.condition()) ? jump : null;
            }
            case Command.Return returning -> {
                results.take(returning);
                return returning.isNext() ? null : returning;
            }
            case Command.Run run -> queries.run(run);
            case Command.Block block -> {
                return block(block);
            }
            case Command.Loop loop -> {
                return loop(loop);
            }
            case Command.ForRange loop -> {
                return forRange(loop);
            }
            case Command.ForRows loop -> {
                return forRows(loop);
            }
            case Command.ForCursor loop -> {
                return forCursor(loop);
            }
            case Command.ForEach loop -> {
                return forEach(loop);
            }
            case Command.ReturnQuery query -> queries.returnQuery(query, results);
            case Command.Perform perform -> queries.perform(perform);
            case Command.Execute execute -> queries.execute(execute);
            case Command.Open open -> queries.open(open);
            case Command.Fetch fetch -> queries.fetch(fetch);
            case Command.Close close -> runner.closeCursor(queries.nameOf(close.cursor()));
            case Command.Raise raise -> reports.raise(raise);
            case Command.Assert check -> reports.check(check);
            case Command.Diagnostics diagnostics -> reports.diagnose(diagnostics);
            case Command.EndTransaction end -> runner.endTransaction(end.commits(), end.chains());
        }
        return null;
    }

    // Blocks.

    private @Nullable Command block(Command.Block block) {
        for (Command.Declaration declaration : block.declarations()) {
            activation.reach(
                    declaration.line(), "during statement block local variable initialization");
            long enclosing = activation.operandBytes();
            initialize(declaration);
            activation.releaseOperands(enclosing);
        }
        Command leaving =
                block.handlers() == null ? run(block.body()) : guarded(block, block.handlers());
        return leaving instanceof Command.Jump jump && jump.label() == block.label()
                ? null
                : leaving;
    }

    private void initialize(Command.Declaration declaration) {
        Slot slot = declaration.slot();
        activation.declare(slot);
        if (declaration.value() != null) {
            Object value = activation.evaluate(declaration.value());
            activation.assign(slot, value, activation.lastType());
        } else if (slot.cursor() != null) {
            activation.store(slot.index(), slot.name());
        } else if (activation.typeOf(slot).domain() != 0) {
            runner.checkDomain(null, activation.typeOf(slot));
        }
    }

    private @Nullable Command guarded(Command.Block block, Command.Handlers handlers) {
        activation.reach(block.line(), "during statement block entry");
        @Nullable Command[] leaving = new Command[1];
        long enclosing = activation.operandBytes();
        QuorateException error =
                runner.attempt(
                        () -> leaving[0] = run(block.body()),
                        raised -> handlerOf(raised, handlers) != null);
        if (error == null) {
            return leaving[0];
        }
        activation.releaseOperands(enclosing);
        activation.adopt(handlers.state(), error.sqlState(), TEXT);
        activation.adopt(handlers.message(), error.message(), TEXT);
        Command.Handler handler = Check.present(handlerOf(error, handlers), "it was handled");
        QuorateException outer = reports.beginHandler(error);
        try {
            return run(handler.body());
        } finally {
            reports.endHandler(outer);
        }
    }

    private static Command.@Nullable Handler handlerOf(
            QuorateException error, Command.Handlers handlers) {
        for (Command.Handler handler : handlers.all()) {
            if (handler.states().stream()
                    .anyMatch(each -> Conditions.matches(each, error.sqlState()))) {
                return handler;
            }
        }
        return null;
    }

    private @Nullable Command choose(Command.Choice choice) {
        Command.Declaration operand = choice.operand();
        if (operand != null) {
            Object value =
                    activation.evaluate(Check.present(operand.value(), "CASE has an operand"));
            activation.adopt(operand.slot(), value, activation.lastType());
        }
        List<Command.Branch> branches = choice.branches();
        for (int i = 0; i < branches.size(); i++) {
            if (activation.holds(branches.get(i).condition())) {
                return run(branches.get(i).body());
            }
        }
        if (choice.otherwise() == null) {
            throw new QuorateException(ErrorCode.CASE_NOT_FOUND, "case not found")
                    .withHint("CASE statement is missing ELSE part.");
        }
        return run(choice.otherwise());
    }

    // Loops.

    /// Prepares each round of a loop.
    private interface Rounds {
        /// False if there is no further one.
        boolean next();
    }

    /// @param setsFound whether FOUND tells afterwards if there was a round
    private @Nullable Command repeat(
            Command loop, Command.Body body, boolean setsFound, Rounds rounds) {
        boolean found = false;
        Command leaving = null;
        long enclosing = activation.operandBytes();
        while (leaving == null && rounds.next()) {
            found = true;
            Cancellation.step();
            leaving = run(body.commands());
            if (leaving instanceof Command.Jump jump
                    && jump.label() == body.label()
                    && jump.continues()) {
                leaving = null;
            }
            activation.releaseOperands(enclosing);
            activation.reach(loop);
        }
        if (setsFound) {
            activation.setFound(found);
        }
        return leaving instanceof Command.Jump jump && jump.label() == body.label()
                ? null
                : leaving;
    }

    private @Nullable Command loop(Command.Loop loop) {
        Fragment condition = loop.condition();
        return repeat(
                loop, loop.body(), false, () -> condition == null || activation.holds(condition));
    }

    private @Nullable Command forRange(Command.ForRange loop) {
        long first = bound(loop.first(), "lower bound");
        long last = bound(loop.last(), "upper bound");
        long step = loop.step() == null ? 1 : bound(loop.step(), "BY value");
        if (step <= 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "BY value of FOR loop must be greater than zero");
        }
        activation.declare(loop.counter());
        long[] next = {first};
        return repeat(
                loop,
                loop.body(),
                true,
                () -> {
                    if (loop.isReverse() ? next[0] < last : next[0] > last) {
                        return false;
                    }
                    activation.store(loop.counter().index(), next[0]);
                    next[0] += loop.isReverse() ? -step : step;
                    return true;
                });
    }

    private long bound(Fragment fragment, String what) {
        if (activation.evaluate(fragment, SqlType.INT4) instanceof Long value) {
            return value;
        }
        throw new QuorateException(
                ErrorCode.NULL_VALUE_NOT_ALLOWED, what + " of FOR loop cannot be null");
    }

    private @Nullable Command forRows(Command.ForRows loop) {
        try (BodyRows rows = queries.rowsOf(loop.rows())) {
            boolean[] isFirst = {true};
            return repeat(
                    loop,
                    loop.body(),
                    true,
                    () -> {
                        @Nullable Object[] row = rows.next();
                        if (row != null || isFirst[0]) {
                            activation.assignRow(loop.targets(), rows.columns(), row);
                        }
                        isFirst[0] = false;
                        return row != null;
                    });
        }
    }

    private @Nullable Command forCursor(Command.ForCursor loop) {
        Slot cursor = loop.open().cursor();
        Object given = activation.valueOf(cursor.index());
        queries.open(loop.open());
        String name = queries.nameOf(cursor);
        activation.declare(loop.record());
        List<Names.Found> target = List.of(new Names.Found(loop.record(), null));
        Command leaving;
        try (BodyRows rows = runner.loopOver(name)) {
            leaving =
                    repeat(
                            loop,
                            loop.body(),
                            true,
                            () -> {
                                @Nullable Object[] row = rows.next();
                                if (row != null) {
                                    activation.assignRow(target, rows.columns(), row);
                                }
                                return row != null;
                            });
        }
        if (runner.hasCursor(name)) {
            runner.closeCursor(name);
        }
        activation.store(cursor.index(), given);
        return leaving;
    }

    private @Nullable Command forEach(Command.ForEach loop) {
        ArrayParts parts = new ArrayParts(activation, loop);
        return repeat(loop, loop.body(), true, parts::assignNext);
    }
}
