package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Conditions;
import io.quorate.sql.plpgsql.syntax.Fragment;
import io.quorate.sql.plpgsql.syntax.Outline;
import io.quorate.sql.plpgsql.syntax.Slot;
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the commands of one call. Each method returns null if control goes on to the next command, and otherwise the
/// EXIT, CONTINUE or RETURN that is leaving.
final class Interpreter {
    private static final BodyType TEXT = BodyType.of(SqlType.TEXT);
    private static final @Nullable Object[] NO_VALUES = {};

    private final Activation activation;
    private final BodyRunner runner;
    private final Results results;
    private final Queries queries;
    private final Reports reports;

    /// Null unless the call is of a procedure that commits, on its gateway.
    private @Nullable RemoteParts remote;

    /// Whether a [stop][Outline#isStop] leaves instead of running, because the rounds of a loop run for another node.
    private boolean leavesAtStop;

    Interpreter(Activation activation, Results results) {
        this.activation = activation;
        runner = activation.runner();
        this.results = results;
        queries = new Queries(activation);
        reports = new Reports(activation);
    }

    @Nullable Object run() {
        runner.describeBy(activation::place);
        PartSender sender = runner.partSender();
        if (sender != null && outline().endsTransactions()) {
            remote = new RemoteParts(activation, reports, sender);
        }
        try {
            Command.Block body = activation.function().program().block();
            Command last = remote == null ? block(body) : offer(body);
            return results.finish(last instanceof Command.Return);
        } catch (QuorateException error) {
            throw reports.located(error);
        }
    }

    /// Runs a part of the call for its gateway.
    Part.Outcome runPart(Part part) {
        runner.describeBy(activation::place);
        Command command = outline().command(part.command());
        Deque<@Nullable Object[]> rows = new ArrayDeque<>(part.rounds());
        leavesAtStop = !rows.isEmpty();
        activation.reach(command);
        try {
            Command last =
                    leavesAtStop
                            ? runRounds(
                                    new Rounds(
                                            (Command.Repeated) command, part.columns(), rows::poll))
                            : run(command);
            return new Part.Outcome(
                    activation.state(),
                    part.rounds().size() - rows.size(),
                    last == null ? null : outline().numberOf(last));
        } catch (QuorateException error) {
            throw reports.located(error);
        }
    }

    private Outline outline() {
        return activation.function().outline();
    }

    /// Runs a command, on another node if that is better. Local calls bypass this method, because each stack frame
    /// lowers the depth that a recursion can reach.
    private @Nullable Command offer(Command command) {
        if (leavesAtStop && outline().isStop(command)) {
            return command;
        }
        return remote == null ? run(command) : remote.run(command, () -> run(command));
    }

    /// Goes on inside a block, branch or round, from the stop that another node has reached.
    @SuppressWarnings("ReferenceEquality") // Equal commands may stand in several places.
    private @Nullable Command resume(Command outer, Command stop) {
        List<Command> rest = outline().from(stop, outer);
        Command leaving = rest.getFirst() == stop ? run(stop) : resume(rest.getFirst(), stop);
        leaving = leaving == null ? run(rest.subList(1, rest.size())) : leaving;
        return outer instanceof Command.Block block ? leave(block.label(), leaving) : leaving;
    }

    /// Null if a jump ends at this label.
    private static @Nullable Command leave(Command.Label label, @Nullable Command leaving) {
        return leaving instanceof Command.Jump jump && jump.label() == label ? null : leaving;
    }

    private @Nullable Command run(List<Command> commands) {
        long enclosing = activation.operandBytes();
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            Command leaving = remote == null && !leavesAtStop ? run(command) : offer(command);
            activation.releaseOperands(enclosing);
            if (leaving != null) {
                return leaving;
            }
        }
        return null;
    }

    /// Commands that nest or leave are dispatched here, because a large type switch has a large stack frame.
    private @Nullable Command run(Command command) {
        activation.reach(command);
        if (command instanceof Command.Choice choice) {
            return choose(choice);
        }
        if (command instanceof Command.Block block) {
            return block(block);
        }
        if (command instanceof Command.Repeated loop) {
            return loop(loop);
        }
        if (command instanceof Command.Jump jump) {
            return jump.condition() == null || activation.holds(jump.condition()) ? jump : null;
        }
        if (command instanceof Command.Return returning) {
            results.take(returning);
            return returning.isNext() ? null : returning;
        }
        runSimple(command);
        return null;
    }

    private void runSimple(Command command) {
        switch (command) {
            case Command.Assign assign -> {
                Object value = activation.evaluate(assign.value());
                activation.assign(assign.target(), value, activation.lastType());
            }
            case Command.Run run -> queries.run(run);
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
            default -> throw Check.unreachable("a simple command neither nests nor leaves");
        }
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
        return leave(
                block.label(),
                block.handlers() == null
                        ? run(block.body())
                        : guardedWithoutStops(block, block.handlers()));
    }

    /// The gateway cannot resume inside a subtransaction or its handler.
    private @Nullable Command guardedWithoutStops(Command.Block block, Command.Handlers handlers) {
        boolean leftAtStop = leavesAtStop;
        leavesAtStop = false;
        try {
            return guarded(block, handlers);
        } finally {
            leavesAtStop = leftAtStop;
        }
    }

    private void initialize(Command.Declaration declaration) {
        Slot slot = declaration.slot();
        activation.declare(slot);
        if (declaration.value() != null) {
            Object value = activation.evaluate(declaration.value());
            activation.assign(slot, value, activation.lastType());
        } else if (slot.cursor() != null && runner.namesBoundCursors()) {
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

    private @Nullable Command loop(Command.Repeated command) {
        return switch (command) {
            case Command.Loop loop -> repeat(new Rounds(loop, List.of(), () -> NO_VALUES));
            case Command.ForRange loop -> forRange(loop);
            case Command.ForRows loop -> forRows(loop);
            case Command.ForCursor loop -> forCursor(loop);
            case Command.ForEach loop -> forEach(loop);
        };
    }

    private @Nullable Command repeat(Rounds rounds) {
        Command.Repeated loop = rounds.loop();
        Command leaving = runRounds(rounds);
        if (!(loop instanceof Command.Loop)) {
            activation.setFound(rounds.taken() > 0);
        }
        return leaving instanceof Command.Loop ? null : leave(loop.body().label(), leaving);
    }

    /// Null after the last round. Returns a WHILE itself once its condition is false.
    @SuppressWarnings("ReferenceEquality") // Equal commands may stand in several places.
    private @Nullable Command runRounds(Rounds rounds) {
        Command.Repeated loop = rounds.loop();
        Fragment condition = loop instanceof Command.Loop plain ? plain.condition() : null;
        Command leaving = null;
        long enclosing = activation.operandBytes();
        while (leaving == null) {
            Cancellation.step();
            Part.Outcome outcome = remote == null ? null : remote.sendRounds(rounds);
            if (outcome != null) {
                Command last = outcome.lastIn(outline());
                leaving =
                        last != null && last != loop && outline().isStop(last)
                                ? resume(loop, last)
                                : last;
            } else if (rounds.next(activation)) {
                leaving =
                        condition == null || activation.holds(condition)
                                ? run(loop.body().commands())
                                : loop;
            } else {
                return null;
            }
            if (leaving instanceof Command.Jump jump && jump.continues()) {
                leaving = leave(loop.body().label(), jump);
            }
            activation.releaseOperands(enclosing);
            activation.reach(loop);
        }
        return leaving;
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
        Supplier<@Nullable Object @Nullable []> counter =
                () -> {
                    long value = next[0];
                    if (loop.isReverse() ? value < last : value > last) {
                        return null;
                    }
                    next[0] += loop.isReverse() ? -step : step;
                    return new Object[] {value};
                };
        return repeat(new Rounds(loop, List.of(), counter));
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
            Rounds rounds = new Rounds(loop, rows);
            Command leaving = repeat(rounds);
            if (rounds.taken() == 0) {
                activation.assignRow(loop.targets(), rows.columns(), null);
            }
            return leaving;
        }
    }

    private @Nullable Command forCursor(Command.ForCursor loop) {
        Slot cursor = loop.open().cursor();
        Object given = activation.valueOf(cursor.index());
        queries.open(loop.open());
        String name = queries.nameOf(cursor);
        activation.declare(loop.record());
        Command leaving;
        try (BodyRows rows = runner.loopOver(name)) {
            leaving = repeat(new Rounds(loop, rows));
        }
        if (runner.hasCursor(name)) {
            runner.closeCursor(name);
        }
        activation.store(cursor.index(), given);
        return leaving;
    }

    private @Nullable Command forEach(Command.ForEach loop) {
        ArrayParts parts = new ArrayParts(activation, loop);
        return repeat(new Rounds(loop, parts.columns(), parts::next));
    }
}
