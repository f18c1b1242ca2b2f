package io.quorate.tests.sim.schedules;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Statements of several sessions, in the order of their turns. The turns of a waiting session are postponed.
record Schedule(List<Settings> sessions, List<Step> steps) {
    static final String READ_COMMITTED = "read committed";
    static final String REPEATABLE_READ = "repeatable read";
    static final String SERIALIZABLE = "serializable";

    record Settings(String isolation, boolean isOptimistic) {
        static final Settings DEFAULT = new Settings(READ_COMMITTED, false);

        boolean isSerializable() {
            return isolation.equals(SERIALIZABLE);
        }

        String sql(boolean forQuorate) {
            String level = "SET default_transaction_isolation = '" + isolation + "'";
            return forQuorate
                    ? level
                            + "; SET transaction_mode = "
                            + (isOptimistic ? "optimistic" : "pessimistic")
                    : level;
        }
    }

    enum Kind {
        /// BEGIN, COMMIT or ROLLBACK.
        BOUNDARY,
        /// Sets, releases or rolls back to a savepoint.
        SAVEPOINT,
        /// Reads without row locks.
        QUERY,
        /// Writes or locks.
        WRITE,
        DDL
    }

    /// One statement.
    ///
    /// @param id ascends within a session
    /// @param transaction shared by the statements of a block
    /// @param undo restores the schema if the statement commits; empty if there is no need
    record Step(int id, int session, int transaction, Kind kind, String sql, String undo) {
        Step withSql(String other) {
            return new Step(id, session, transaction, kind, other, "");
        }

        Step withUndo(String other) {
            return new Step(id, session, transaction, kind, sql, other);
        }
    }

    Schedule without(Predicate<Step> removed) {
        return new Schedule(sessions, steps.stream().filter(removed.negate()).toList());
    }

    /// The schedules that lack one transaction, statement or setting of this one.
    List<Schedule> simplifications() {
        Set<Schedule> simpler = new LinkedHashSet<>();
        steps.forEach(step -> simpler.add(without(other -> other.transaction == step.transaction)));
        for (Step step : steps) {
            if (step.kind == Kind.SAVEPOINT) {
                simpler.add(
                        without(other ->
                                other.transaction == step.transaction
                                        && other.kind == Kind.SAVEPOINT));
            } else if (step.kind != Kind.BOUNDARY) {
                simpler.add(without(step::equals));
            }
        }
        for (int session = 0; session < sessions.size(); session++) {
            List<Settings> reset = new ArrayList<>(sessions);
            reset.set(session, Settings.DEFAULT);
            simpler.add(new Schedule(reset, steps));
        }
        simpler.remove(this);
        return List.copyOf(simpler);
    }
}
