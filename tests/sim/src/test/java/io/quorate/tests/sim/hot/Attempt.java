package io.quorate.tests.sim.hot;

import io.quorate.sim.SimRandom;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// One transaction of a client: its plan, which a workload fills in, and what came of it.
final class Attempt {
    enum Level {
        READ_COMMITTED("READ COMMITTED"),
        REPEATABLE_READ("REPEATABLE READ"),
        SERIALIZABLE("SERIALIZABLE"),
        OPTIMISTIC("READ COMMITTED");

        final String sql;

        Level(String sql) {
            this.sql = sql;
        }

        /// Mostly READ COMMITTED, since only it builds on pending commits.
        static Level draw(SimRandom random) {
            return random.chance(0.85) ? READ_COMMITTED : values()[random.nextInt(values().length)];
        }
    }

    /// How the statements are sent.
    enum Form {
        /// In one request, without BEGIN and COMMIT.
        IMPLICIT,
        /// In one request, with BEGIN and COMMIT.
        PIPELINE,
        /// Each after the reply to the one before.
        INTERACTIVE
    }

    /// What a fault wants of a transaction.
    enum Role {
        ANY,
        /// It writes both hot rows and commits, without waiting for any pending commit.
        FIRST_WRITER,
        /// It commits likewise, but mostly writes only one of the hot rows.
        LATER_WRITER,
        /// It shows its client what it finds in a hot row.
        SUCCESSOR
    }

    /// Unique in a run, and positive. The transaction writes it into its rows.
    final int id;

    final Role role;
    final long beganNanos;
    final List<Step> steps = new ArrayList<>();
    Level level = Level.READ_COMMITTED;
    Form form = Form.INTERACTIVE;
    boolean readsFollowers;
    boolean forwards = true;

    /// Makes an interactive transaction skip its remaining steps and end with ROLLBACK.
    boolean givesUp;

    /// ABORTED until a request that may commit is sent, and UNKNOWN until its reply.
    Outcome outcome = Outcome.ABORTED;

    long endedNanos = Operation.NEVER;

    private final String gateway;
    private final StringBuilder transcript = new StringBuilder();

    Attempt(int id, Role role, long beganNanos, String gateway) {
        this.id = id;
        this.role = role;
        this.beganNanos = beganNanos;
        this.gateway = gateway;
    }

    void note(long nowNanos, Object text) {
        transcript.append("\n    ").append(nowNanos / 1_000).append(" us ").append(text);
    }

    /// Throws unless the transaction's outcome agrees with whether its writes are in the tables.
    void checkOutcome(boolean isStored) {
        if (outcome == (isStored ? Outcome.ABORTED : Outcome.COMMITTED)) {
            throw failure(isStored ? "an aborted write is stored" : "a commit is lost");
        }
    }

    AssertionError failure(String finding) {
        return new AssertionError(finding + ": " + this);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "transaction %d on %s, %s, %s%s",
                id,
                gateway,
                level,
                outcome,
                transcript);
    }
}
