package io.quorate.sql.plpgsql;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Outline;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Offers the parts of one call of a procedure to its [PartSender], and takes over the variables that they leave.
final class RemoteParts {
    /// Of the source and the variables, and again of the rows of a loop.
    static final long BYTES_MAX = 1 << 20;

    private static final int ROUNDS_MIN = 256;
    private static final int ROUNDS_MAX = 8_192;

    private final Activation activation;
    private final Reports reports;
    private final Outline outline;
    private final PartSender sender;

    // By command: those whose last attempt succeeded, and those that are not sent again.
    private final BitSet moved = new BitSet();
    private final BitSet refused = new BitSet();

    /// How many rounds to offer. It follows the number between two commits.
    private int roundsMax = ROUNDS_MAX;

    private boolean isInPart;

    RemoteParts(Activation activation, Reports reports, PartSender sender) {
        this.activation = activation;
        this.reports = reports;
        this.sender = sender;
        outline = activation.function().outline();
    }

    /// Runs a command here or on another node, and returns the command that is leaving it, if any.
    @Nullable Command run(Command command, Supplier<@Nullable Command> here) {
        if (isInPart || outline.commits(command)) {
            return here.get();
        }
        isInPart = true;
        try {
            return canSend(command) ? runWatched(command, here) : here.get();
        } finally {
            isInPart = false;
        }
    }

    private @Nullable Command runWatched(Command command, Supplier<@Nullable Command> here) {
        Activation.State before = activation.state();
        long operandBytes = activation.operandBytes();
        @Nullable Command[] leaving = new Command[1];
        if (sender.runUnlessMoved(
                () -> leaving[0] = here.get(), moved.get(outline.numberOf(command)))) {
            return leaving[0];
        }
        activation.releaseOperands(operandBytes);
        activation.restore(before);
        activation.reach(command);
        Part.Outcome outcome = send(command, List.of(), List.of());
        return outcome == null ? here.get() : outcome.lastIn(outline);
    }

    /// Has another node run the next rounds of a loop that commits now and then. Null if the next has to run here.
    Part.@Nullable Outcome sendRounds(Rounds rounds) {
        Command.Repeated loop = rounds.loop();
        if (isInPart
                || !canSend(loop)
                || loop.body().commands().stream().anyMatch(outline::isStop)
                || !sender.shouldSendRounds(stateBytes())) {
            return null;
        }
        List<@Nullable Object[]> rows = rounds.peek(roundsMax, BYTES_MAX);
        Part.Outcome outcome = rows.isEmpty() ? null : send(loop, rounds.columns(), rows);
        if (outcome != null) {
            rounds.skip(outcome.rounds());
            roundsMax =
                    outcome.last() == null
                            ? ROUNDS_MAX
                            : Math.clamp(4L * outcome.rounds(), ROUNDS_MIN, ROUNDS_MAX);
        }
        return outcome;
    }

    private boolean canSend(Command command) {
        return sender.isAvailable()
                && !refused.get(outline.numberOf(command))
                && stateBytes() <= BYTES_MAX;
    }

    private long stateBytes() {
        return activation.variableBytes() + activation.function().procedure().source().length();
    }

    private Part.@Nullable Outcome send(
            Command command, List<OutputColumn> columns, List<@Nullable Object[]> rounds) {
        int number = outline.numberOf(command);
        Part.Procedure procedure = activation.function().procedure();
        ByteSlice state =
                PartCodec.encode(new Part(procedure, number, activation.state(), columns, rounds));
        PartSender.Reply reply;
        try {
            reply =
                    state == null
                            ? new PartSender.Returned(true)
                            : sender.send(procedure.source(), state);
        } catch (QuorateException error) {
            if (error.context() != null) {
                reports.noteLocated(error);
            }
            throw error;
        }
        // A part that has succeeded before may have taken a rare branch, and gets another chance.
        refused.set(number, reply.equals(new PartSender.Returned(true)) && !moved.get(number));
        moved.set(number, reply instanceof PartSender.Ran);
        if (!(reply instanceof PartSender.Ran(ByteSlice left))) {
            return null;
        }
        Part.Outcome outcome = PartCodec.decodeOutcome(left);
        activation.restore(outcome.variables());
        return outcome;
    }
}
