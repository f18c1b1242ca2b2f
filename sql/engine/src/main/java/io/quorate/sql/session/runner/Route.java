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

    public record Choice<T extends Enum<T>>(T value, String reason) {
        public boolean is(T other) {
            return value == other;
        }
    }

    public enum Place {
        GATEWAY,
        /// On the leader of its keys, in a leaf of the gateway's transaction.
        LEAF,
        /// On the leader of its keys, which also commits it.
        WHOLE,
        /// Together with the statements that follow it, in one leaf or in sibling leaves.
        PIPELINE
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
        /// As the statement reaches each row. It runs to its end before it returns a row, so it can restart.
        AT_ONCE,
        /// As the client fetches each row. A newer row is checked again by itself.
        AS_FETCHED,
        /// The commit checks the rows for conflicts.
        AT_COMMIT
    }

    /// In each of the three choices, the first rule that applies decides.
    static Route choose(CompiledPlan plan, Set<Fact> facts) {
        Choice<Place> place = place(plan, facts);
        boolean commitsItself =
                place.is(Place.WHOLE) || (place.is(Place.GATEWAY) && commitsOnGateway(plan, facts));
        return new Route(
                place,
                view(plan, facts, place.value(), commitsItself),
                locks(plan, facts, place.value(), commitsItself),
                commitsItself);
    }

    private static Choice<Place> place(CompiledPlan plan, Set<Fact> facts) {
        if (facts.contains(Fact.FORWARDING_FAILED)) {
            return new Choice<>(Place.GATEWAY, "another node cannot run it");
        }
        if (facts.contains(Fact.BOUND_TO_SESSION)) {
            return new Choice<>(Place.GATEWAY, "it depends on the session's state");
        }
        if (facts.contains(Fact.PIPELINED)) {
            return new Choice<>(Place.PIPELINE, "more statements have arrived");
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
        if (place == Place.GATEWAY && readsNewest(plan, facts)) {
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
        if (!plan.physical().writes() && place != Place.WHOLE) {
            return new Choice<>(Locks.NONE, "it only reads");
        }
        if (place == Place.GATEWAY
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
                || (place == Place.WHOLE && facts.contains(Fact.ROUTINES_RUN_STATEMENTS))) {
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
                            case GATEWAY -> "on the gateway";
                            case LEAF -> "forwarded";
                            case WHOLE -> "forwarded with its commit";
                            case PIPELINE -> "in a pipeline";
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
                            case AT_ONCE -> "row locks at once";
                            case AS_FETCHED -> "row locks as fetched";
                            case AT_COMMIT -> "row locks at commit";
                        },
                        locks.reason());
    }
}
