package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.plancache.PlanChoice.CustomRuns;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.txn.internal.InternalTransaction;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides when the parts of a procedure leave the gateway, and sends them as routine runs. Each transaction finds its node anew. After a
/// run has come back, the rest of its transaction stays here.
final class PartForwarder implements PartSender {
    private final ForwardingNode node;
    private final SessionScope session;
    private final RoutineForwarder routines;
    private final BooleanSupplier canDelegate;

    // Of the transaction's last command that used tables.
    private @Nullable Home home;
    private NestedTables tables = NestedTables.NONE;

    /// The commands on tables since rounds were last sent in this transaction.
    private int commands;

    private boolean isLedHere;

    PartForwarder(
            ForwardingNode node,
            SessionScope session,
            RoutineForwarder routines,
            BooleanSupplier canDelegate) {
        this.node = node;
        this.session = session;
        this.routines = routines;
        this.canDelegate = canDelegate;
    }

    @Override
    public boolean isAvailable() {
        return !isLedHere
                && !routines.isWatching()
                && !routines.hasSent()
                && canDelegate.getAsBoolean();
    }

    @Override
    public boolean runUnlessMoved(Runnable command, boolean movesAtOnce) {
        session.nestedTables().start();
        routines.startWatch(movesAtOnce);
        try {
            command.run();
            List<PlanKeys.Run> runs = session.nestedTables().runs();
            if (!runs.isEmpty()) {
                noteCommand(node.leaders().of(runs, session.callsBeforeStatement()));
            }
            return true;
        } catch (QuorateException error) {
            if (Restart.of(error) != Restart.NEEDS_LEADER) {
                throw error;
            }
            Trace.current().addRestart(node.env(), error);
            noteCommand(routines.undo());
            return false;
        } finally {
            session.nestedTables().clear();
            routines.keepHere();
        }
    }

    private void noteCommand(@Nullable Home leader) {
        home = leader;
        tables = session.nestedTables().end();
        commands++;
    }

    @Override
    public boolean shouldSendRounds(long stateBytes) {
        if (home == null || node.runsOtherRelease(home.node())) {
            return false;
        }
        isLedHere = home.node().equals(node.env().node());
        InternalTransaction open = session.transactions().active().current();
        long bytes = stateBytes + (open == null ? 0 : node.leaves().completeSeedBytes(open));
        if (isLedHere
                || commands <= bytes / RoutineWatch.BYTES_PER_STATEMENT
                || bytes > RoutineWire.LEAF_BYTES_MAX / 2) {
            return false;
        }
        commands = 0;
        return true;
    }

    @Override
    public Reply send(String source, ByteSlice state) {
        // The schema may have changed while the command began here.
        if (!canDelegate.getAsBoolean()) {
            return new Reply(null, false);
        }
        ForwardRequest.Call call =
                new ForwardRequest.Call(
                        source, List.of(), state, List.of(), 0, tables, CustomRuns.NONE);
        Home target = Check.present(home, "a command has shown the leader");
        ForwardReply reply =
                routines.send(
                        RoutineWire.Kind.PART,
                        new RoutineCall(call, null, false, target, session.schema(), null));
        if (reply == null || reply.results().isEmpty()) {
            return new Reply(null, reply != null && reply.ending() == ForwardReply.Ending.UNSUITED);
        }
        routines.endStatement();
        return new Reply(reply.results().getFirst().rows(), false);
    }

    void endTransaction() {
        home = null;
        commands = 0;
        isLedHere = false;
        if (session.transactions().block().isInRoutine()) {
            routines.endStatement();
        }
    }
}
