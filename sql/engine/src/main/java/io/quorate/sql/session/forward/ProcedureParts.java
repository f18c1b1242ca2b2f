package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.Kind;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.txn.internal.Transaction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the node for the parts of a procedure that commits, and sends them there. Each transaction
/// finds its node anew. After a part has come back, the rest of its transaction stays here.
final class ProcedureParts implements PartSender {
    private final ForwardingNode node;
    private final SessionScope session;
    private final ForwardingFacts facts;
    private final RoutineRuns routines;
    private final RequestSender sender;

    // Of the transaction's last command that used tables.
    private @Nullable Home home;
    private NestedTables tables = NestedTables.NONE;

    /// The commands on tables since rounds were last sent in this transaction.
    private int commands;

    private boolean isLedHere;

    ProcedureParts(ForwardingFacts facts, RoutineRuns routines) {
        this.facts = facts;
        this.routines = routines;
        node = facts.node();
        session = facts.session();
        sender = facts.sender();
    }

    @Override
    public boolean isAvailable() {
        // Each command asks, so the facts of the session are read only where they matter.
        Set<Fact> known = EnumSet.noneOf(Fact.class);
        Fact.LED_HERE.addIf(isLedHere, known);
        Fact.IS_WATCHED.addIf(routines.isWatching(), known);
        Fact.CAME_BACK_LATELY.addIf(routines.hasSent(), known);
        return Route.mayMove(known.isEmpty() ? facts.ofPart() : known);
    }

    @Override
    public boolean runUnlessMoved(Runnable command, boolean movesAtOnce) {
        routines.startWatch(movesAtOnce);
        try {
            if (!routines.runUnlessMoved(command)) {
                noteCommand(routines.undo());
                return false;
            }
            List<PlanKeys.Run> runs = session.nestedTables().runs();
            if (!runs.isEmpty()) {
                noteCommand(node.leaders().of(runs, session.callsBeforeStatement()));
            }
            return true;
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
        Fact leader = node.leaderOf(home);
        isLedHere = leader == Fact.LED_HERE;
        Transaction open = session.transactions().active().current();
        long bytes = stateBytes + (open == null ? 0 : node.leaves().completeSeedBytes(open));
        if (leader != Fact.LED_BY_OTHER_NODE
                || commands <= bytes / RoutineWatch.BYTES_PER_STATEMENT
                || bytes > RoutineWatch.MOVED_BYTES_MAX) {
            return false;
        }
        commands = 0;
        return true;
    }

    @Override
    public Reply send(String source, ByteSlice state) {
        // The schema may have changed while the command began here.
        Set<Fact> known = facts.ofPart();
        known.add(Fact.ROUTINES_LED_ELSEWHERE);
        Route route = Route.chooseForRoutine(known);
        if (!route.place().value().sendsRequest()) {
            return new Returned(false);
        }
        routines.countSend();
        Call call = new Call(Kind.PART, source, List.of(), state, List.of(), 0, tables);
        Home target = Check.present(home, "a command has shown the leader");
        return switch (sender.sendOne(
                new Candidate(call, null), session.schema(), route, target, null)) {
            case ForwardReply.Ran ran -> {
                routines.endStatement();
                yield new Ran(ran.results().getFirst().rows());
            }
            case ForwardReply.Returned returned ->
                    new Returned(returned.why() == ForwardReply.Refusal.UNSUITED);
        };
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
