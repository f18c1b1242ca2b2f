package io.quorate.sql.session.runner;

import io.quorate.sql.exec.CompiledPlan;
import java.util.Set;

/// Where a statement runs, which versions it reads, and when it locks rows. [#choose] is a pure function. Execution follows its
/// answer, and `EXPLAIN (VERBOSE)` prints it. A path that turns out to be closed becomes one more [Fact], and the function is
/// asked again.
///
/// @param commitsItself whether it has a transaction of its own, which it can repeat after any conflict
public record Route(
        Choice<Place> place, Choice<View> view, Choice<Locks> locks, boolean commitsItself) {

    /// More rows than these are unlikely to fit into a receipt.
    private static final int RECEIPT_ROWS_MAX = 500;

    public record Choice<T extends Enum<T>>(T value, String reason) {
        public boolean is(T other) {
            return value == other;
        }
    }

    /// Where a statement runs, and so which request is sent. The package `forward` defines the terms.
    public enum Place {
        GATEWAY,
        /// On the gateway, until the statements of its routines show that it should move.
        WATCHED,
        /// On the leader of its keys, in a leaf of the gateway's transaction.
        LEAF,
        /// On the leader of its keys, which also commits it.
        WHOLE,
        /// As [#LEAF], in a routine run.
        ROUTINE_LEAF,
        /// As [#WHOLE], in a routine run.
        ROUTINE_WHOLE,
        /// As [#LEAF], together with the statements that follow it.
        PIPELINE,
        /// On the gateway, at the same time as the statements that follow it, each in its own leaf.
        SIBLINGS;

        public boolean sendsRequest() {
            return this != GATEWAY && this != WATCHED;
        }

        public boolean commitsOnDelegate() {
            return this == WHOLE || this == ROUTINE_WHOLE;
        }

        public boolean isRoutineRun() {
            return this == ROUTINE_LEAF || this == ROUTINE_WHOLE;
        }
    }

    public enum View {
        /// A snapshot of its own, which is drawn when a read first needs one. A change of one locked key may need none.
        STATEMENT,
        /// A snapshot that was chosen for the transaction or the calling statement.
        KEPT,
        /// A snapshot no older than the last timestamp that the node has seen.
        RECENT,
        /// An old snapshot that this node's replicas can serve.
        STALE,
        /// The newest version of one key, without a snapshot.
        NEWEST
    }

    public enum Locks {
        NONE,
        /// The statement itself only reads, but the statements of its routines may lock rows.
        IN_ROUTINES,
        /// As the statement reaches each row. It runs to its end before it returns a row, so it can restart.
        AT_ONCE,
        /// As the client fetches each row. A newer row is checked again by itself.
        AS_FETCHED,
        /// The commit checks the rows for conflicts.
        AT_COMMIT
    }

    /// Chooses the route of a statement with a plan. In each of the three choices, the first rule
    /// that applies decides.
    static Route choose(CompiledPlan plan, Set<Fact> facts) {
        Choice<Place> place = place(plan, facts);
        boolean commitsItself =
                place.value().sendsRequest()
                        ? place.value().commitsOnDelegate()
                        : commitsOnGateway(plan, facts);
        return new Route(
                place,
                view(plan, facts, place.value(), commitsItself),
                locks(plan, facts, place.value(), commitsItself),
                commitsItself);
    }

    /// Chooses the route of a DO, a CALL or a part of a procedure. These have no plan, so only
    /// running them shows their keys.
    public static Route chooseForRoutine(Set<Fact> facts) {
        Choice<Place> place =
                facts.contains(Fact.ROUTINES_LED_ELSEWHERE)
                        ? placeAfterMove(facts, true)
                        : new Choice<>(
                                mayMove(facts) ? Place.WATCHED : Place.GATEWAY,
                                "its keys are not known beforehand");
        return new Route(
                place,
                new Choice<>(View.STATEMENT, "each of its statements has its own route"),
                facts.contains(Fact.OPTIMISTIC_MODE)
                        ? new Choice<>(Locks.AT_COMMIT, "the session is optimistic")
                        : new Choice<>(Locks.IN_ROUTINES, "it is a routine"),
                place.value().commitsOnDelegate());
    }

    private static Choice<Place> place(CompiledPlan plan, Set<Fact> facts) {
        if (facts.contains(Fact.ROUTINES_LED_ELSEWHERE)) {
            return placeAfterMove(facts, fitsReceipt(plan));
        }
        Choice<Place> byKeys = placeByKeys(plan, facts);
        if ((byKeys.is(Place.LEAF) || byKeys.is(Place.WHOLE))
                && (facts.contains(Fact.ROUTINES_RUN_STATEMENTS) || plan.triggers().likelyWrite())
                && facts.contains(Fact.ALLOWS_ROUTINE_RUN)
                && !facts.contains(Fact.LARGE_TRANSACTION)) {
            return routineRun(byKeys.is(Place.WHOLE) && fitsReceipt(plan), facts, byKeys.reason());
        }
        if (byKeys.is(Place.LEAF) && facts.contains(Fact.LOCKS_ON_DEMAND)) {
            // The root of a brief leaf locks all tables beforehand.
            byKeys = new Choice<>(Place.GATEWAY, "only its rows tell which partitions it locks");
        }
        return byKeys.is(Place.GATEWAY) && plan.mayRunVolatileRoutine() && mayMove(facts)
                ? new Choice<>(Place.WATCHED, byKeys.reason() + ", but its routines may move it")
                : byKeys;
    }

    /// Whether a routine that begins on the gateway is watched, and so may move.
    public static boolean mayMove(Set<Fact> facts) {
        return facts.contains(Fact.ALLOWS_ROUTINE_RUN)
                && !facts.contains(Fact.LED_HERE)
                && !facts.contains(Fact.CAME_BACK_LATELY)
                && !facts.contains(Fact.IS_WATCHED);
    }

    private static Choice<Place> placeAfterMove(Set<Fact> facts, boolean fitsReceipt) {
        if (!facts.contains(Fact.ALLOWS_ROUTINE_RUN)) {
            return new Choice<>(Place.GATEWAY, "it depends on the session's state");
        }
        return routineRun(
                fitsReceipt
                        && facts.contains(Fact.STANDS_ALONE)
                        && !facts.contains(Fact.COMMIT_BOUND_TO_SESSION),
                facts,
                "one other node leads the keys of its routines");
    }

    private static Choice<Place> routineRun(boolean couldCommit, Set<Fact> facts, String reason) {
        boolean commits = couldCommit && !facts.contains(Fact.ROUTINES_NEED_ROOT);
        return new Choice<>(commits ? Place.ROUTINE_WHOLE : Place.ROUTINE_LEAF, reason);
    }

    private static boolean fitsReceipt(CompiledPlan plan) {
        return !plan.physical().returnsRows() || plan.physical().root().rows() <= RECEIPT_ROWS_MAX;
    }

    private static Choice<Place> placeByKeys(CompiledPlan plan, Set<Fact> facts) {
        if (facts.contains(Fact.FORWARDING_FAILED)) {
            return new Choice<>(Place.GATEWAY, "another node cannot run it");
        }
        if (facts.contains(Fact.BOUND_TO_SESSION)) {
            return new Choice<>(Place.GATEWAY, "it depends on the session's state");
        }
        if (facts.contains(Fact.PIPELINED)) {
            // Siblings share one snapshot, but each statement of a routine needs its own.
            return facts.contains(Fact.PIPELINE_HAS_ONE_LEADER)
                            || facts.contains(Fact.ROUTINES_RUN_STATEMENTS)
                    ? new Choice<>(Place.PIPELINE, "more statements have arrived")
                    : new Choice<>(Place.SIBLINGS, "their keys have no single other leader");
        }
        if (facts.contains(Fact.LED_HERE)) {
            return new Choice<>(Place.GATEWAY, "this node leads its keys");
        }
        if (facts.contains(Fact.NO_SINGLE_LEADER)) {
            return new Choice<>(
                    Place.GATEWAY,
                    plan.forwardability().isSuited()
                            ? "its keys have no single known leader"
                            : "its plan is not suited to forwarding");
        }
        if (facts.contains(Fact.LED_BY_OTHER_RELEASE)) {
            return new Choice<>(Place.GATEWAY, "the leader of its keys runs another release");
        }
        if (!facts.contains(Fact.LED_BY_OTHER_NODE)) {
            return new Choice<>(Place.GATEWAY, "forwarding is not in use");
        }
        if (takesOneRequest(plan, facts)) {
            return new Choice<>(Place.GATEWAY, "it needs only one request");
        }
        if (!facts.contains(Fact.STANDS_ALONE)
                || !(plan.physical().writes() || facts.contains(Fact.ROUTINES_WRITE))) {
            return new Choice<>(Place.LEAF, "one other node leads its keys");
        }
        return facts.contains(Fact.COMMIT_BOUND_TO_SESSION)
                ? new Choice<>(Place.GATEWAY, "the session has notifications or advisory locks")
                : new Choice<>(Place.WHOLE, "one other node leads its keys");
    }

    /// Whether the statement reads or locks one key and needs nothing else, which takes less CPU time than forwarding it.
    private static boolean takesOneRequest(CompiledPlan plan, Set<Fact> facts) {
        boolean locksOneKey =
                plan.locksOneKey()
                        && !facts.contains(Fact.STANDS_ALONE)
                        && !facts.contains(Fact.KEEPS_SNAPSHOT)
                        && !facts.contains(Fact.OPTIMISTIC_MODE);
        return (plan.isPointQuery() || locksOneKey)
                && !facts.contains(Fact.NEEDS_TIMESTAMP_FROM_LEADER)
                && !facts.contains(Fact.MEASURED);
    }

    /// A statement's own transaction commits nothing but that statement's shared rows. If a trigger is likely to write, the
    /// whole statement would run there in vain.
    private static boolean commitsOnGateway(CompiledPlan plan, Set<Fact> facts) {
        return plan.physical().writes()
                && facts.contains(Fact.STANDS_ALONE)
                && !facts.contains(Fact.IN_TRANSACTION)
                && !facts.contains(Fact.NEEDS_SESSION_TRANSACTION)
                && !facts.contains(Fact.WRITES_TEMPORARY_TABLE)
                && !plan.triggers().likelyWrite();
    }

    private static Choice<View> view(
            CompiledPlan plan, Set<Fact> facts, Place place, boolean commitsItself) {
        if (facts.contains(Fact.MAY_READ_STALE)
                && !facts.contains(Fact.STALE_READ_FAILED)
                && !plan.physical().writes()
                && (facts.contains(Fact.READ_ONLY)
                        || (facts.contains(Fact.STANDS_ALONE) && !plan.callsVolatileRoutine()))) {
            return new Choice<>(View.STALE, "the session allows stale reads");
        }
        if (facts.contains(Fact.KEEPS_SNAPSHOT)) {
            return new Choice<>(View.KEPT, "its statements share one");
        }
        if (!place.sendsRequest() && readsNewest(plan, facts)) {
            return new Choice<>(View.NEWEST, "it reads one key");
        }
        if (facts.contains(Fact.HAS_FRESH_TIMESTAMP)) {
            return new Choice<>(View.RECENT, "its pipeline has drawn one");
        }
        // It locks its keys and their parents, and runs again if one is newer than its snapshot.
        if (plan.forwardability().isPlainInsert()
                && !commitsItself
                && !facts.contains(Fact.OPTIMISTIC_MODE)
                && !facts.contains(Fact.EXECUTED_BY_CALLER)
                && !facts.contains(Fact.CHANGES_SCHEMA)) {
            return new Choice<>(View.RECENT, "it reads only what it locks");
        }
        return new Choice<>(View.STATEMENT, "READ COMMITTED");
    }

    private static boolean readsNewest(CompiledPlan plan, Set<Fact> facts) {
        boolean locksOneKey =
                plan.pointLock() != null
                        && !facts.contains(Fact.STANDS_ALONE)
                        && !facts.contains(Fact.OPTIMISTIC_MODE);
        return (plan.isPointQuery() || locksOneKey)
                && facts.contains(Fact.MAY_READ_NEWEST)
                && !facts.contains(Fact.NEWEST_READ_FAILED)
                && !facts.contains(Fact.FETCHED_IN_PARTS)
                && !facts.contains(Fact.MEASURED);
    }

    private static Choice<Locks> locks(
            CompiledPlan plan, Set<Fact> facts, Place place, boolean commitsItself) {
        if (!plan.physical().writes() && !place.commitsOnDelegate()) {
            return (plan.callsVolatileRoutine() || plan.forwardability().nested().writes())
                            && !facts.contains(Fact.READ_ONLY)
                    ? new Choice<>(Locks.IN_ROUTINES, "it calls a routine that may write")
                    : new Choice<>(Locks.NONE, "it only reads");
        }
        if (!place.sendsRequest()
                && facts.contains(Fact.FETCHED_IN_PARTS)
                && facts.contains(Fact.IN_BLOCK)
                && !facts.contains(Fact.LOCKING_AS_FETCHED_FAILED)
                && plan.canStream()) {
            return new Choice<>(Locks.AS_FETCHED, "it is a cursor");
        }
        if (facts.contains(Fact.OPTIMISTIC_MODE)) {
            return new Choice<>(Locks.AT_COMMIT, "the session is optimistic");
        }
        if (plan.physical().access().locksRows()) {
            return new Choice<>(Locks.AT_ONCE, "it has a locking clause");
        }
        // A routine reads later snapshots than the statement, and a commit checks only one.
        if (plan.mayRunVolatileRoutine()
                || place.isRoutineRun()
                || (place.commitsOnDelegate() && facts.contains(Fact.ROUTINES_RUN_STATEMENTS))) {
            return new Choice<>(Locks.AT_ONCE, "it can run a trigger or a volatile routine");
        }
        if (!commitsItself) {
            return new Choice<>(Locks.AT_ONCE, "it runs in the session's transaction");
        }
        return facts.contains(Fact.CONTENDED)
                ? new Choice<>(Locks.AT_ONCE, "its rows are contended")
                : new Choice<>(Locks.AT_COMMIT, "it can run again after a conflict");
    }

    /// The line of EXPLAIN.
    public String describe() {
        return "%s (%s); %s (%s); %s (%s)"
                .formatted(
                        switch (place.value()) {
                            case GATEWAY, WATCHED -> "on the gateway";
                            case LEAF, ROUTINE_LEAF -> "forwarded";
                            case WHOLE, ROUTINE_WHOLE -> "forwarded with its commit";
                            case PIPELINE -> "in a pipeline";
                            case SIBLINGS -> "beside the next statements";
                        },
                        place.reason(),
                        switch (view.value()) {
                            case STATEMENT -> "statement snapshot";
                            case KEPT -> "transaction snapshot";
                            case RECENT -> "recent snapshot";
                            case STALE -> "stale snapshot";
                            case NEWEST -> "newest version";
                        },
                        view.reason(),
                        switch (locks.value()) {
                            case NONE -> "no row locks";
                            case IN_ROUTINES -> "row locks in its routines";
                            case AT_ONCE -> "row locks at once";
                            case AS_FETCHED -> "row locks as fetched";
                            case AT_COMMIT -> "row locks at commit";
                        },
                        locks.reason());
    }
}
