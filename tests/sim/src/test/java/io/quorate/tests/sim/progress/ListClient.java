package io.quorate.tests.sim.progress;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction;
import io.quorate.sim.check.Transaction.Outcome;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// A SQL session that appends to lists, and retries each transaction until it commits. A transaction either reads only the rows
/// that it writes, or is one query, so the history must be strictly serializable at every isolation level.
final class ListClient {
    /// Lists 0 to 3 are shared. Each node has two more, one at each end of the table.
    static final List<String> SCHEMA =
            List.of(
                    "CREATE TABLE list (id int PRIMARY KEY, items text NOT NULL DEFAULT '')",
                    "INSERT INTO list SELECT generate_series(-3, 6)",
                    "ALTER TABLE list SPLIT AT (2)",
                    "CREATE TABLE mutex (id int PRIMARY KEY)",
                    "CREATE SEQUENCE ticket");

    static final String READ_ALL = "SELECT id, items FROM list";

    private static final int SHARED_LISTS = 4;
    private static final long THINK_NANOS_MAX = 800_000_000L;
    private static final long RETRY_NANOS_MAX = 100_000_000L;
    private static final Set<String> TRANSIENT =
            Set.of("40001", "40P01", "55P03", "57P01", "57P03", "72000", "08007");
    private static final List<String> LEVELS =
            List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");
    private static final List<String> PRELUDES =
            List.of(
                    "SELECT pg_advisory_xact_lock(1)",
                    "LOCK TABLE mutex",
                    "SELECT nextval('ticket')");

    final Workload workload;
    private final SimWorld world;
    private final Cluster.Node node;
    private final Engines engines;
    private final List<Transaction> history;
    private final int number;
    private final SimRandom random;

    /// The statements and errors of the transaction under way.
    private final List<String> transcript = new ArrayList<>();

    private SqlConversation sql;
    private long waitingSinceNanos = Long.MAX_VALUE;
    private long committedAtNanos;

    /// @param opening the statements that open a block; none for a single statement
    /// @param lists those to append to; none for a query of all lists
    private record Plan(List<String> opening, List<Integer> lists) {}

    ListClient(
            SimWorld world,
            Cluster.Node node,
            Engines engines,
            Workload workload,
            List<Transaction> history,
            int number) {
        this.world = world;
        this.node = node;
        this.engines = engines;
        this.workload = workload;
        this.history = history;
        this.number = number;
        random = world.random("client " + number);
        node.env().tasks().start("client", this::run);
    }

    NodeId gateway() {
        return node.id();
    }

    /// When the transaction under way was first tried; [Long#MAX_VALUE] between transactions.
    long waitingSinceNanos() {
        return waitingSinceNanos;
    }

    long committedAtNanos() {
        return committedAtNanos;
    }

    /// A row of [#READ_ALL].
    static Transaction.Step read(Object[] row) {
        return new Transaction.Read(
                ((Number) row[0]).longValue(),
                Stream.of(row[1].toString().split(" ", -1)).skip(1).map(Long::valueOf).toList());
    }

    private void run() {
        while (true) {
            Plan plan = drawPlan();
            waitingSinceNanos = world.nowNanos();
            transcript.clear();
            while (!attempt(plan)) {
                node.env().tasks().sleepNanos(random.between(1, RETRY_NANOS_MAX));
            }
            waitingSinceNanos = Long.MAX_VALUE;
            committedAtNanos = world.nowNanos();
            node.env().tasks().sleepNanos(random.between(1, THINK_NANOS_MAX));
        }
    }

    private Plan drawPlan() {
        boolean isShared = workload == Workload.SHARED_ROWS;
        List<Integer> lists =
                isShared
                        ? List.of(random.nextInt(2), 2 + random.nextInt(2))
                        : List.of(-gateway().value(), SHARED_LISTS - 1 + gateway().value());
        if (random.chance(0.4)) {
            return new Plan(
                    List.of(), isShared && random.chance(0.4) ? List.of() : List.of(oneOf(lists)));
        }
        List<String> opening = new ArrayList<>();
        opening.add(
                "SET transaction_mode = " + (random.chance(0.2) ? "optimistic" : "pessimistic"));
        opening.add("BEGIN ISOLATION LEVEL " + oneOf(LEVELS));
        if (isShared && random.chance(0.5)) {
            opening.add(oneOf(PRELUDES));
        }
        return new Plan(opening, lists);
    }

    private boolean attempt(Plan plan) {
        if (sql == null) {
            sql = engines.converse(node);
        }
        long calledAt = world.nowNanos();
        // The place in the history is also the unique value to append. The entry stays unknown if
        // the node dies.
        int place = history.size();
        List<Transaction.Step> steps = new ArrayList<>();
        plan.lists().forEach(list -> steps.add(new Transaction.Append(list, place)));
        history.add(new Transaction(number, Outcome.UNKNOWN, steps, calledAt, Operation.NEVER));
        try {
            transact(plan, place).forEach(row -> steps.add(read(row)));
            history.set(
                    place,
                    new Transaction(number, Outcome.COMMITTED, steps, calledAt, world.nowNanos()));
            return true;
        } catch (QuorateException error) {
            note(error.sqlState() + " " + error.message());
            if (!TRANSIENT.contains(error.sqlState())) {
                throw new AssertionError(toString(), error);
            }
            if (!Statements.isUnknown(error)) {
                history.set(
                        place,
                        new Transaction(
                                number, Outcome.ABORTED, steps, calledAt, world.nowNanos()));
            }
            sql.close();
            sql = null;
            return false;
        }
    }

    private List<Object[]> transact(Plan plan, int value) {
        if (plan.lists().isEmpty()) {
            return execute(READ_ALL);
        }
        plan.opening().forEach(this::execute);
        List<Object[]> rows = new ArrayList<>();
        for (int list : plan.lists()) {
            rows.addAll(
                    execute(
                            "UPDATE list SET items = items || ' "
                                    + value
                                    + "' WHERE id = "
                                    + list
                                    + " RETURNING id, items"));
        }
        if (!plan.opening().isEmpty()) {
            execute("COMMIT");
        }
        return rows;
    }

    private List<Object[]> execute(String statement) {
        note(statement);
        return sql.execute(statement);
    }

    private void note(String text) {
        transcript.add(String.format(Locale.ROOT, "%n  %.3f s %s", world.nowNanos() / 1e9, text));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return workload + " on " + gateway() + String.join("", transcript);
    }
}
