package io.quorate.sql.session.forward;

import io.quorate.common.check.Check;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.internal.LruMap;
import io.quorate.sql.exec.Forwardability;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.forward.ForwardReply.Refusal;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.state.SessionScope;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Follows the routines of a session's statements: it has them [watched][RoutineWatch] while they
/// begin here, and remembers how their routine runs have ended.
final class RoutineRuns {
    /// How often one statement is sent. The second time follows a passing cause, such as a schema change or a lost node.
    private static final int SENDS_MAX = 2;

    private static final int REMEMBERED_MAX = 64;

    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionSequences sequences;
    private final NoticeQueue notices;

    /// By [#keyOf], how many more runs of a statement stay here. 0 if its last run did not need the session.
    private final LruMap<Long, Integer> runsToStay = LruMap.unbounded();

    // Of the client's running statement, or of the current part of its procedure.
    private @Nullable RoutineWatch watch;
    private int sends;

    RoutineRuns(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            NoticeQueue notices) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.notices = notices;
        session.transactions().starter().onSessionUse(this::keepHere);
    }

    /// Adds what the earlier routine runs of a statement mean for its route.
    Set<Fact> withHistory(Set<Fact> facts, StatementHandle handle) {
        if (facts.contains(Fact.ALLOWS_ROUTINE_RUN)) {
            Integer left = runsToStay.get(keyOf(handle));
            Fact.CAME_BACK_LATELY.addIf(sends >= SENDS_MAX || (left != null && left > 0), facts);
        }
        return facts;
    }

    /// Starts the watch of a statement that begins here, or counts a run that has to stay.
    void beginHere(StatementHandle handle, Route route, Set<Fact> facts) {
        if (route.place().is(Route.Place.WATCHED)) {
            startWatch(sends == 0 && runsToStay.get(keyOf(handle)) != null);
        } else if (facts.contains(Fact.CAME_BACK_LATELY) && sends < SENDS_MAX) {
            Integer left = runsToStay.remove(keyOf(handle));
            if (left != null && left > 1) {
                remember(handle, left - 1);
            }
        }
    }

    /// @param movesAtOnce whether an earlier run has shown that it does not need the session
    void startWatch(boolean movesAtOnce) {
        watch = new RoutineWatch(node, session, sequences, notices, movesAtOnce);
    }

    /// Does work here. Returns false if its watch has ended it, and [#undo] must follow.
    boolean runUnlessMoved(Runnable work) {
        try {
            work.run();
            return true;
        } catch (QuorateException error) {
            if (Restart.of(error) != Restart.NEEDS_LEADER) {
                throw error;
            }
            Trace.current().addRestart(node.env(), error);
            return false;
        }
    }

    /// Whether a statement has begun here, and can still move.
    boolean isWatching() {
        return watch != null && watch.isWatching();
    }

    /// Ends the watch, so that the statement stays here.
    void keepHere() {
        if (watch != null) {
            watch.stop();
        }
    }

    /// See [RoutineWatch#undo].
    Home undo() {
        return Check.present(watch, "the statement was watched").undo();
    }

    /// Counts a routine run, whether or not it can then be sent.
    void countSend() {
        sends++;
    }

    boolean hasSent() {
        return sends > 0;
    }

    /// The next runs of a statement stay here if a delegate has found it unsuited.
    void noteReturned(StatementHandle handle, Refusal why) {
        if (why == Refusal.UNSUITED) {
            sends = SENDS_MAX;
            remember(handle, Forwardability.RUNS_AFTER_REFUSAL);
        }
    }

    /// A DO or CALL has ended without using the session, so its next run moves at its first statement.
    void noteSuited(StatementHandle handle) {
        remember(handle, 0);
    }

    /// Also after a part or a transaction of a procedure, which will not run again.
    void endStatement() {
        sends = 0;
        notices.forgetRelayed();
        keepHere();
        watch = null;
    }

    private void remember(StatementHandle handle, int runs) {
        runsToStay.put(keyOf(handle), runs);
        if (runsToStay.size() > REMEMBERED_MAX) {
            runsToStay.pollFirstEntry();
        }
    }

    /// The same for statements that differ only in their constants, but the code of a DO counts.
    private static long keyOf(StatementHandle handle) {
        return !handle.hasPlan() && handle.statement() instanceof UtilityStatement.Do block
                ? block.code().hashCode()
                : handle.queryId();
    }
}
