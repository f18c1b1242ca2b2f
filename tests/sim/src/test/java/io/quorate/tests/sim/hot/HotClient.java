package io.quorate.tests.sim.hot;

import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction.Outcome;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.hot.Attempt.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A session that runs transactions, and checks which errors it gets.
final class HotClient {
    private static final String CANCELED = "57014";
    private static final String DEADLOCK = "40P01";
    private static final String SERIALIZATION = "40001";

    /// The errors that an outage explains.
    private static final Set<String> OF_OUTAGES =
            Set.of(SERIALIZATION, DEADLOCK, "08007", "53100", "55P03", "57P03", "72000");

    private static final Step SAVEPOINT = Step.of("SAVEPOINT s");
    private static final Step ROLLBACK_TO = Step.of("ROLLBACK TO s");
    private static final Step COMMIT = Step.of("COMMIT");

    /// The life of the gateway.
    final Env env;

    private final SimWorld world;
    private final SqlConversation sql;
    private final HotFaults faults;
    private final boolean locksInOrder;
    private final Runnable pause;

    /// The notices of the request under way.
    private final List<String> received = new ArrayList<>();

    private boolean wasCancelled;

    /// @param pause runs between the statements of an interactive transaction
    HotClient(
            SimWorld world,
            Env env,
            SqlConversation sql,
            HotFaults faults,
            boolean locksInOrder,
            Runnable pause) {
        this.world = world;
        this.env = env;
        this.sql = sql;
        this.faults = faults;
        this.locksInOrder = locksInOrder;
        this.pause = pause;
        sql.sendNoticesTo(received::add);
    }

    static List<List<String>> texts(List<@Nullable Object[]> rows) {
        return rows.stream().map(row -> Stream.of(row).map(String::valueOf).toList()).toList();
    }

    /// Cancels the running statement, from any thread.
    void cancel() {
        wasCancelled = true;
        sql.cancel();
    }

    void run(Attempt attempt) {
        wasCancelled = false;
        List<String> settings = new ArrayList<>();
        if (attempt.level == Level.OPTIMISTIC) {
            settings.add("transaction_mode = optimistic");
        }
        if (attempt.readsFollowers) {
            settings.add("read_consistency = follower");
        }
        if (!attempt.forwards) {
            settings.add("statement_forwarding = off");
        }
        settings.forEach(setting -> insist("SET " + setting));
        Step begin = Step.of("BEGIN ISOLATION LEVEL " + attempt.level.sql);
        switch (attempt.form) {
            case IMPLICIT -> commit(attempt, attempt.steps);
            case PIPELINE -> commit(attempt, block(begin, attempt.steps));
            case INTERACTIVE -> converse(attempt, begin);
        }
        attempt.endedNanos =
                attempt.outcome == Outcome.UNKNOWN ? Operation.NEVER : world.nowNanos();
        if (attempt.outcome != Outcome.COMMITTED) {
            insist("ROLLBACK");
        }
        if (!settings.isEmpty()) {
            insist("RESET ALL");
        }
        pause.run();
    }

    private static List<Step> block(Step begin, List<Step> steps) {
        List<Step> block = new ArrayList<>(List.of(begin));
        for (Step step : steps) {
            block.addAll(
                    step.savepoint() == Step.Savepoint.UNDONE
                            ? List.of(SAVEPOINT, step, ROLLBACK_TO)
                            : List.of(step));
        }
        block.add(COMMIT);
        return block;
    }

    private void converse(Attempt attempt, Step begin) {
        boolean isOpen = succeeds(attempt, begin);
        for (Step step : attempt.steps) {
            isOpen = isOpen && survives(attempt, step) && !attempt.givesUp;
        }
        if (isOpen) {
            commit(attempt, List.of(COMMIT));
        }
    }

    /// Runs a step with its savepoint, and returns whether the transaction can go on.
    private boolean survives(Attempt attempt, Step step) {
        if (step.savepoint() == Step.Savepoint.NONE) {
            return succeeds(attempt, step);
        }
        return succeeds(attempt, SAVEPOINT)
                && ((succeeds(attempt, step) && step.savepoint() != Step.Savepoint.UNDONE)
                        || succeeds(attempt, ROLLBACK_TO));
    }

    private boolean succeeds(Attempt attempt, Step step) {
        QuorateException error = send(attempt, List.of(step));
        pause.run();
        return error == null;
    }

    private void commit(Attempt attempt, List<Step> steps) {
        attempt.outcome = Outcome.UNKNOWN;
        QuorateException error = send(attempt, steps);
        if (error == null) {
            attempt.outcome = Outcome.COMMITTED;
        } else if (!Statements.isUnknown(error)) {
            attempt.outcome = Outcome.ABORTED;
        }
    }

    /// Sends steps as one request, and tells each of its reply. Returns the error, if there is one.
    private @Nullable QuorateException send(Attempt attempt, List<Step> steps) {
        long sentNanos = world.nowNanos();
        List<String> statements = steps.stream().map(step -> step.sql().get()).toList();
        attempt.note(sentNanos, String.join("; ", statements));
        List<List<List<String>>> rows = new ArrayList<>();
        List<String> tags = new ArrayList<>();
        QuorateException error = null;
        try {
            sql.pipeline(
                    statements,
                    (result, tag) -> {
                        rows.add(texts(result));
                        tags.add(tag);
                    });
        } catch (QuorateException failed) {
            error = failed;
        }
        long toldNanos = world.nowNanos();
        List<String> notices = List.copyOf(received);
        received.clear();
        attempt.note(toldNanos, "  " + tags + " " + rows + " " + notices);
        // The commit of an implicit transaction may fail after its last statement.
        Step failing = tags.size() < steps.size() ? steps.get(tags.size()) : COMMIT;
        if (error != null) {
            attempt.note(toldNanos, "  " + error.sqlState() + " " + error.message());
            // A commit runs the deferred checks of all steps.
            if ((failing.equals(COMMIT) ? attempt.steps : steps)
                    .stream().noneMatch(expects(error))) {
                checkExplained(attempt, error);
            }
        }
        for (int i = 0; i < tags.size(); i++) {
            Reply reply = new Reply(rows.get(i), tags.get(i), null, notices, sentNanos, toldNanos);
            steps.get(i).listener().accept(reply);
        }
        if (error != null) {
            failing.listener()
                    .accept(new Reply(List.of(), "", error, notices, sentNanos, toldNanos));
        }
        return error;
    }

    private static Predicate<Step> expects(QuorateException error) {
        return step -> step.expects(error);
    }

    private void checkExplained(Attempt attempt, QuorateException error) {
        String state = error.sqlState();
        boolean mayConflict = attempt.level != Level.READ_COMMITTED;
        if (!(faults.hadOutage() && OF_OUTAGES.contains(state))
                && !(state.equals(CANCELED) && wasCancelled)
                && !(state.equals(DEADLOCK) && (mayConflict || !locksInOrder))
                && !(state.equals(SERIALIZATION) && mayConflict)) {
            AssertionError failure = attempt.failure("no fault explains the error " + state);
            failure.initCause(error);
            throw failure;
        }
    }

    /// Runs a statement that changes only the session, again if a fault or a cancel fails it.
    private void insist(String statement) {
        Statements.patiently(env, () -> sql.execute(statement));
        received.clear();
    }
}
