package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.schedules.History.Event;
import io.quorate.tests.sim.schedules.Schedule.Kind;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The stated differences from PostgreSQL. None accepts a history: each replaces the statements that it covers, and
/// PostgreSQL must still reproduce all other answers and the final rows. They apply cumulatively, in this order.
enum Difference implements Explanation {
    /// Above READ COMMITTED and in optimistic mode, a writer may get 40001 beside another writer, and any transaction beside DDL.
    /// In any mode, so may the second writer of a large object, which gets an internal error in PostgreSQL.
    SERIALIZATION_FAILURE {
        @Override
        History removePart(History history) {
            return history.replace(
                    event ->
                            event.step().kind() == Kind.BOUNDARY
                                    && event.failedWith("40001")
                                    && mayFailToSerialize(history, event),
                    Difference::forcedFailure);
        }

        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event -> event.failedWith("40001") && mayFailToSerialize(history, event),
                    Difference::forcedFailure);
        }
    },

    /// Where PostgreSQL deadlocks too, the victim may be another transaction. PostgreSQL may also avoid
    /// the deadlock by failing one of its statements, because it checks a new row before it waits for the old one.
    DEADLOCK_VICTIM {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event ->
                            event.failedWith("40P01")
                                    && oracle.saw(theirs ->
                                            theirs.failedWith("40P01")
                                                    || (theirs.failedWith("23514")
                                                            && history.has(ours ->
                                                                    ours.step()
                                                                                    .equals(
                                                                                            theirs
                                                                                                    .step())
                                                                            && ours.isRunningAt(
                                                                                    event.end())))),
                    Difference::forcedFailure);
        }
    },

    /// Two statements that waited for the same transaction race when it ends, and may deadlock over their next rows.
    RESUMED_WAITERS {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event ->
                            event.failedWith("40P01")
                                    && history.has(third ->
                                            third.start() == event.end()
                                                    && third.step().kind() == Kind.BOUNDARY
                                                    && resumesWith(event, third, history)),
                    Difference::forcedFailure);
        }

        private static boolean resumesWith(Event victim, Event end, History history) {
            int holder = end.step().session();
            return victim.blockers().contains(holder)
                    && history.has(other ->
                            !other.equals(victim)
                                    && other.blockers().contains(holder)
                                    && other.isRunningAt(victim.end()));
        }
    },

    /// An optimistic transaction takes its locks and checks its keys at COMMIT, so work that is rolled back blocks nobody.
    OPTIMISTIC_ROLLBACK {
        @Override
        History removePart(History history) {
            return history.without(
                    event -> history.settings(event).isOptimistic() && !history.commits(event));
        }

        @Override
        History remove(History history, Oracle oracle) {
            return removePart(history)
                    .replace(
                            event ->
                                    (writes(event)
                                                    || event.step().kind() == Kind.QUERY
                                                    || event.failed())
                                            && history.isUndone(event)
                                            && !event.failedWith("40")
                                            && (history.settings(event).isOptimistic()
                                                    || history.concurrentWith(event)
                                                            .anyMatch(other ->
                                                                    history.settings(other)
                                                                            .isOptimistic())),
                            Difference::skipped);
        }
    },

    /// NOWAIT and SKIP LOCKED notice which rows an unfinished statement has locked so far, which no replay can arrange.
    PARTIAL_LOCKS {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event ->
                            (event.failedWith("55P03")
                                            || (!event.failed()
                                                    && event.step().sql().endsWith("SKIP LOCKED")))
                                    && history.has(other ->
                                            !other.equals(event)
                                                    && other.waited()
                                                    && other.isRunningAt(event.end())),
                    Difference::skipped);
        }
    },

    /// PostgreSQL waits despite NOWAIT when KEY SHARE meets a lock on an uncommitted version of the row.
    IGNORED_NOWAIT {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event ->
                            event.failedWith("55P03")
                                    && event.step().sql().endsWith("FOR KEY SHARE NOWAIT")
                                    && oracle.saw(theirs ->
                                            theirs.step().equals(event.step()) && theirs.waited()),
                    Difference::forcedFailure);
        }
    },

    /// A statement outside a block may violate a constraint without waiting, as if it had run before the open transactions.
    /// Any statement may report another violation before it checks its keys for duplicates.
    EARLY_VIOLATION {
        @Override
        History remove(History history, Oracle oracle) {
            Predicate<Event> violates = event -> event.failedWith("23") || event.failedWith("44");
            return history.replace(
                            violates.and(event ->
                                    !event.failedWith("23505")
                                            && oracle.saw(theirs ->
                                                    theirs.step().equals(event.step())
                                                            && theirs.failedWith("23505"))),
                            Difference::forcedFailure)
                    .replace(
                            violates.and(event ->
                                    !event.waited()
                                            && history.transactionOf(event).size() == 1
                                            && failsAlone(history, event, oracle)),
                            Difference::forcedFailure)
                    .replace(
                            violates.and(event ->
                                    !event.waited() && history.transactionOf(event).size() == 1),
                            event ->
                                    event.during(
                                            history.concurrentWith(event)
                                                    .mapToInt(Event::start)
                                                    .reduce(event.start(), Math::min),
                                            event.end()));
        }
    },

    /// A schema change and a query do not wait for each other if the query's transaction cannot write.
    /// A query with an older snapshot reads the rows that the change has replaced, where PostgreSQL finds none.
    /// A transaction that has read replaced rows must not commit a write.
    QUERY_BESIDE_DDL {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(event -> locksTooLate(history, event), Difference::forcedFailure)
                    .replace(event -> mayIgnoreDdl(history, event), Difference::skipped);
        }
    },

    /// Nobody waits for the writes of an optimistic transaction before its COMMIT, so PostgreSQL may run them as late as that.
    OPTIMISTIC_WRITES {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event -> history.settings(event).isOptimistic(),
                    event ->
                            event.during(
                                    event.start(), history.transactionOf(event).getLast().end()));
        }
    },

    /// A deferred trigger runs the newest body of its function. PostgreSQL notices a new body only with its next table lock.
    REPLACED_FUNCTION {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event ->
                            event.step().sql().equals("COMMIT")
                                    && history.commits(event)
                                    && history.concurrentWith(event)
                                            .anyMatch(other ->
                                                    other.step().sql().contains("RETURNS trigger")),
                    event -> event.replacedBy("LOCK log IN ACCESS SHARE MODE; COMMIT", ""));
        }
    },

    /// In optimistic mode, a locking query outside a block does not wait: its locks would end with it.
    OPTIMISTIC_QUERY {
        @Override
        History remove(History history, Oracle oracle) {
            return history.replace(
                    event ->
                            history.settings(event).isOptimistic()
                                    && history.transactionOf(event).size() == 1
                                    && event.step().sql().startsWith("SELECT"),
                    event ->
                            event.replacedBy(
                                    event.step().sql().replaceFirst(" FOR [A-Z ]+$", ""),
                                    event.answer()));
        }
    };

    private static final Pattern REPLACES_ROWS =
            Pattern.compile("TRUNCATE|DROP TABLE|RENAME|DETACH| TYPE |VIEW|random");
    private static final Pattern KEEPS_ROWS =
            Pattern.compile(" ADD |DROP (CONSTRAINT|INDEX|TRIGGER)|PARTITION OF|FUNCTION");
    private static final Pattern CALLS_FUNCTION = Pattern.compile("^SELECT \\w+\\(\\d*\\)$");
    private static final Pattern EDITS_LARGE_OBJECT = Pattern.compile("lo_put|lowrite|lo_truncate");

    /// Statements that may wait, but need not change or lock a row.
    private static final Pattern LEAVES_ROWS =
            Pattern.compile("^(LOCK|DO 'BEGIN IF|SELECT (1 FROM pg_advisory|nextval|lo_lseek))");

    /// The history without this difference; an equal one if it does not apply.
    abstract History remove(History history, Oracle oracle);

    /// A smaller step that is tried first, where [#remove] may take away locks that SKIP LOCKED has noticed.
    History removePart(History history) {
        return history;
    }

    private static boolean writes(Event event) {
        return event.step().kind() == Kind.WRITE || event.step().kind() == Kind.DDL;
    }

    private static boolean writesRows(Event event) {
        return writes(event) && !event.matches(LEAVES_ROWS);
    }

    private static boolean commitsWrite(History history, Event event) {
        return history.transactionOf(event).stream()
                .anyMatch(own -> writesRows(own) && !history.isUndone(own));
    }

    private static boolean mayFailToSerialize(History history, Event event) {
        if (history.settings(event).equals(Settings.DEFAULT)) {
            return event.matches(EDITS_LARGE_OBJECT)
                    && history.concurrentWith(event)
                            .anyMatch(other ->
                                    other.matches(EDITS_LARGE_OBJECT) && !history.isUndone(other));
        }
        return meetsDdl(history, event)
                || (history.transactionOf(event).stream().anyMatch(Difference::writes)
                        && history.concurrentWith(event).anyMatch(Difference::writes));
    }

    /// Whether it failed because a stable function locked a table after its snapshot, and a migration
    /// had replaced the rows. PostgreSQL then finds the table empty.
    private static boolean locksTooLate(History history, Event event) {
        return event.failedWith("40001")
                && concurrentDdl(history, event)
                        .anyMatch(ddl -> history.commits(ddl) && ddl.matches(REPLACES_ROWS))
                && (event.step().kind() == Kind.QUERY
                        ? waitedInFunction(event)
                        : followsUnlockedQuery(history, event)
                                && history.before(event).anyMatch(Difference::waitedInFunction));
    }

    private static boolean waitedInFunction(Event event) {
        return event.waited() && event.matches(CALLS_FUNCTION);
    }

    private static boolean cannotWrite(History history, Event query) {
        Event first = history.transactionOf(query).getFirst();
        return first.equals(query) || first.step().sql().equals("BEGIN READ ONLY");
    }

    private static boolean mayIgnoreDdl(History history, Event event) {
        return event.step().kind() == Kind.QUERY
                && !event.failed()
                && precedesWrites(history, event)
                && (cannotWrite(history, event)
                        || !history.settings(event).isolation().equals(Schedule.READ_COMMITTED)
                        || waitedInFunction(event))
                && concurrentDdl(history, event)
                        .anyMatch(ddl ->
                                ddl.matches(KEEPS_ROWS)
                                        || !history.commits(ddl)
                                        || !commitsWrite(history, event));
    }

    /// Whether it is the first write of a transaction that has run a query.
    private static boolean followsUnlockedQuery(History history, Event event) {
        return writes(event)
                && precedesWrites(history, event)
                && history.before(event).anyMatch(own -> own.step().kind() == Kind.QUERY);
    }

    /// Whether the transaction has no earlier write, other than those that it has rolled back to a savepoint.
    private static boolean precedesWrites(History history, Event event) {
        History past =
                new History(history.sessions(), history.before(event).toList(), history.rows());
        return !past.has(own -> writesRows(own) && !past.isUndone(own));
    }

    private static boolean meetsDdl(History history, Event event) {
        return concurrentDdl(history, event).findAny().isPresent();
    }

    private static Stream<Event> concurrentDdl(History history, Event event) {
        return history.concurrentWith(event).filter(other -> other.step().kind() == Kind.DDL);
    }

    /// Whether PostgreSQL gives the same error after only those transactions that had ended.
    private static boolean failsAlone(History history, Event event, Oracle oracle) {
        History ended =
                history.without(other ->
                        !other.equals(event)
                                && !History.precedes(history.transactionOf(other), List.of(event)));
        return oracle.run(
                        new Schedule(
                                history.sessions(),
                                ended.events().stream().map(Event::step).toList()))
                .has(theirs ->
                        theirs.step().equals(event.step())
                                && theirs.answer().equals(event.answer()));
    }

    private static Event forcedFailure(Event event) {
        return event.step().kind() == Kind.BOUNDARY
                ? event.replacedBy("ROLLBACK", "")
                : event.replacedBy("SELECT 1 / 0", "ERROR 22012");
    }

    /// Keeps only the statement's effect on the snapshot and status of its transaction.
    private static Event skipped(Event event) {
        if (event.failedWith("25P02") || event.step().kind() == Kind.SAVEPOINT) {
            return event;
        }
        return event.failed() ? forcedFailure(event) : event.replacedBy("SELECT 1", "1");
    }
}
