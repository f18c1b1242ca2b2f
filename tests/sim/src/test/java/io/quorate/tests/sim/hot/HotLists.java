package io.quorate.tests.sim.hot;

import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.sim.check.Transaction.Append;
import io.quorate.sim.check.Transaction.Read;
import io.quorate.sql.feed.PgOutputReader.Message;
import io.quorate.tests.sim.hot.Attempt.Form;
import io.quorate.tests.sim.hot.Attempt.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Appends the ids of transactions to three lists, and reads them in every way in which a value can
/// reach a client: as rows, tags, errors and notices, and as the success of a commit.
///
/// A *probe* is a statement whose outcome depends on whether a list has the value of the last
/// append that was sent for it. That append is ahead in the row's queue, and so is likely pending.
final class HotLists implements HotWorkload {
    private static final String APPEND = "UPDATE hot SET items = items || ' %2$d' WHERE ";
    private static final String DIVISION_BY_ZERO = "22012";
    private static final String INVALID_TEXT = "22P02";

    private static final List<List<Integer>> LATER_KEYS =
            List.of(
                    List.of(FIRST),
                    List.of(MIDDLE, LAST),
                    List.of(MIDDLE, LAST),
                    List.of(FIRST, LAST));

    private final SimRandom random;
    private final ListHistory history = new ListHistory();
    private final Map<Long, Long> lastSent = new TreeMap<>();
    private final ListTable table = new ListTable();

    /// The share of transactions that only append by key, and so keep the queue moving.
    private final double plainShare;

    /// Only the first probe behind a lost commit tests anything, so each run prefers one kind.
    private final Probe favorite;

    /// The ways in which a probe tells its client of a value.
    enum Probe {
        LOCKING_QUERY,
        RETURNING,
        FUNCTION,
        NOTICE,
        ERROR,
        ONE_ROW_TAG,
        NO_ROW_TAG,
        COMMIT;

        static Probe draw(SimRandom random) {
            return values()[random.nextInt(values().length)];
        }
    }

    HotLists(SimRandom random) {
        this(random, Probe.draw(random));
    }

    HotLists(SimRandom random, Probe favorite) {
        this.random = random;
        this.favorite = favorite;
        plainShare = 0.4 + 0.5 * random.nextDouble();
    }

    @Override
    public List<String> schema() {
        return List.of(
                ListTable.CREATE,
                ListTable.FILL,
                """
                CREATE FUNCTION append_and_read(target int, item int, other int) RETURNS text AS $$
                BEGIN
                    UPDATE hot SET items = items || ' ' || item WHERE id = target;
                    RETURN (SELECT items FROM hot WHERE id = other);
                END $$ LANGUAGE plpgsql\
                """,
                """
                CREATE FUNCTION peek(target int, notifies bool) RETURNS text AS $$
                DECLARE
                    seen text;
                BEGIN
                    UPDATE hot SET scratch = 0 WHERE id = target RETURNING items INTO seen;
                    IF notifies THEN RAISE NOTICE '%=%', target, seen; END IF;
                    RAISE division_by_zero;
                EXCEPTION WHEN division_by_zero THEN
                    RETURN seen;
                END $$ LANGUAGE plpgsql\
                """);
    }

    @Override
    public List<String> tables() {
        return List.of("hot");
    }

    @Override
    public boolean locksInOrder() {
        return true;
    }

    @Override
    public void plan(Attempt attempt) {
        Plan plan = new Plan(attempt);
        switch (attempt.role) {
            case FIRST_WRITER -> plan.onlyAppend(List.of(FIRST, LAST));
            case LATER_WRITER -> plan.onlyAppend(LATER_KEYS.get(random.nextInt(LATER_KEYS.size())));
            case SUCCESSOR -> {
                if (random.chance(0.7)) {
                    plan.onlyProbe();
                } else {
                    plan.change(random.chance(0.5));
                }
            }
            case ANY -> {
                if (random.chance(0.2)) {
                    plan.query();
                } else {
                    plan.change(random.chance(plainShare));
                }
            }
        }
    }

    @Override
    public void judge(Function<String, List<List<String>>> query) {
        history.judge(table.readFinal(query));
    }

    @Override
    public void judgeFeed(List<List<Message>> transactions) {
        table.judgeFeed(transactions);
    }

    private long anyKey() {
        return random.chance(0.15) ? MIDDLE : random.chance(0.5) ? FIRST : LAST;
    }

    /// Draws the steps of one transaction, and passes their replies to the history.
    private final class Plan {
        private final Attempt attempt;
        private final long id;

        /// The lists that have the transaction's value, by the replies so far.
        private final Set<Long> appended = new TreeSet<>();

        /// All reads so far, if they share a snapshot.
        private final List<Read> snapshot = new ArrayList<>();

        private boolean locks;

        Plan(Attempt attempt) {
            this.attempt = attempt;
            id = attempt.id;
        }

        void query() {
            attempt.readsFollowers = random.chance(0.15);
            if (random.chance(0.6)) {
                attempt.form = Form.IMPLICIT;
                attempt.steps.add(random.chance(0.6) ? readOne(anyKey()) : readAll());
                return;
            }
            attempt.level = random.chance(0.7) ? Level.REPEATABLE_READ : Level.draw(random);
            for (int left = 2 + random.nextInt(3); left > 0; left--) {
                attempt.steps.add(random.chance(0.7) ? readOne(anyKey()) : readAll());
            }
        }

        void onlyAppend(List<Integer> keys) {
            attempt.form = Form.IMPLICIT;
            keys.forEach(key -> append(key, APPEND + "id = %1$d"));
            if (attempt.role == Attempt.Role.FIRST_WRITER && random.chance(0.7)) {
                // A statement with a condition meets a pending commit only if it has queued before.
                attempt.steps.add(Step.of("SELECT pg_sleep(0.02)"));
            }
        }

        /// Probes a list in a transaction block that mostly commits nothing.
        void onlyProbe() {
            locks = true;
            probe(random.chance(0.5) ? FIRST : LAST);
        }

        void change(boolean isPlain) {
            locks = true;
            attempt.level = isPlain ? Level.READ_COMMITTED : Level.draw(random);
            int forms = Form.values().length;
            int first = attempt.level == Level.READ_COMMITTED ? 0 : 1;
            attempt.form = Form.values()[first + random.nextInt(forms - first)];
            for (long key :
                    new TreeSet<>(
                            List.of(anyKey(), anyKey(), anyKey())
                                    .subList(0, 1 + random.nextInt(3)))) {
                if (isPlain) {
                    append(key, APPEND + "id = %1$d");
                } else if (random.chance(0.5)) {
                    appendSomehow(key);
                } else {
                    probe(key);
                }
                if (random.chance(isPlain ? 0.1 : 0.3)) {
                    attempt.steps.add(random.chance(0.7) ? readOne(anyKey()) : readAll());
                }
            }
            if (attempt.form == Form.INTERACTIVE && random.chance(0.05)) {
                attempt.steps.add(Step.of(() -> "SELECT 1", _ -> attempt.givesUp = true));
            }
        }

        private void appendSomehow(long key) {
            switch (random.nextInt(attempt.form == Form.INTERACTIVE ? 8 : 7)) {
                case 0 -> append(key, APPEND + "id = %1$d RETURNING id, items");
                case 1 -> append(key, APPEND + "code = -%1$d");
                case 2 -> append(key, APPEND + "id = %1$d AND items <> ''");
                case 3 -> append(key, APPEND + "id BETWEEN %1$d AND %1$d + 1");
                case 4 ->
                        append(
                                key,
                                "INSERT INTO hot (id) VALUES (%1$d) ON CONFLICT (id)"
                                        + " DO UPDATE SET items = hot.items || ' %2$d'");
                case 5, 6 -> {
                    long other = anyKey();
                    append(key, "SELECT " + other + ", append_and_read(%1$d, %2$d, " + other + ")");
                }
                default -> appendInClient(key);
            }
        }

        /// @param format takes the key and the value
        private void append(long key, String format) {
            append(key, () -> String.format(Locale.ROOT, format, key, id));
        }

        private void append(long key, Supplier<String> sql) {
            history.add(attempt, new Append(key, id));
            attempt.steps.add(
                    Step.of(
                            () -> {
                                lastSent.put(key, id);
                                return sql.get();
                            },
                            reply -> {
                                if (reply.error() == null && !reply.counted(1)) {
                                    throw attempt.failure("an append missed its row");
                                }
                                appended.add(key);
                                see(reply, reply.rows());
                            }));
        }

        private void appendInClient(long key) {
            StringBuilder items = new StringBuilder();
            attempt.steps.add(
                    Step.of(
                            () -> "SELECT id, items FROM hot WHERE id = " + key + " FOR UPDATE",
                            reply -> {
                                reply.rows().forEach(row -> items.append(row.getLast()));
                                see(reply, reply.rows());
                            }));
            // Only a pessimistic lock or a snapshot keeps the row from changing in between.
            boolean isLocked = attempt.level != Level.OPTIMISTIC;
            append(
                    key,
                    () ->
                            "UPDATE hot SET items = %s%d' WHERE id = %d"
                                    .formatted(
                                            isLocked ? "'" + items + " " : "items || ' ", id, key));
        }

        private void probe(long key) {
            String where = " WHERE id = " + key;
            Step step =
                    switch (random.chance(0.75) ? favorite : Probe.draw(random)) {
                        case LOCKING_QUERY ->
                                read("SELECT id, items FROM hot" + where + " FOR UPDATE");
                        case RETURNING ->
                                read("UPDATE hot SET scratch = 0" + where + " RETURNING id, items");
                        case FUNCTION -> read("SELECT " + key + ", peek(" + key + ", false)");
                        case NOTICE ->
                                leak(key, "DO $$ BEGIN PERFORM peek(" + key + ", true); END $$");
                        case ERROR ->
                                leak(
                                        key,
                                        "UPDATE hot SET scratch = (id || '=' || items)::int"
                                                + where);
                        case ONE_ROW_TAG -> probeByTag(key, true);
                        case NO_ROW_TAG -> probeByTag(key, false);
                        case COMMIT -> probeByCommit(key);
                    };
            boolean isUndone = attempt.form != Form.IMPLICIT && random.chance(0.6);
            attempt.steps.add(isUndone ? step.in(Step.Savepoint.UNDONE) : step);
        }

        /// A statement that shows a list in an error or a notice.
        private Step leak(long key, String sql) {
            Consumer<Reply> listener =
                    reply -> {
                        QuorateException error = reply.error();
                        // The notices of a request may be those of another list.
                        String text =
                                error != null && reply.failedWith(INVALID_TEXT)
                                        ? error.message()
                                        : String.join("\n", reply.notices());
                        Matcher items = Pattern.compile(key + "=(list:[ \\d]*)").matcher(text);
                        while (items.find()) {
                            see(reply, List.of(List.of("" + key, items.group(1))));
                        }
                    };
            return Step.of(() -> sql, listener).expecting(INVALID_TEXT);
        }

        private Step probeByTag(long key, boolean matchesIfThere) {
            if (random.chance(0.6)) {
                // A change by key takes the pending version, on which the condition is then tested.
                attempt.steps.add(Step.of("UPDATE hot SET scratch = 1 WHERE id = " + key));
            }
            AtomicLong value = new AtomicLong();
            return Step.of(
                    () ->
                            "UPDATE hot SET scratch = 0 WHERE id = %d AND %s%s"
                                    .formatted(key, matchesIfThere ? "" : "NOT ", has(key, value)),
                    reply -> {
                        if (reply.error() == null) {
                            boolean isThere = reply.counted(1) == matchesIfThere;
                            history.learn(attempt, key, value.get(), isThere, false);
                        }
                    });
        }

        /// The tag of a change by key may precede the fate of the version that it used. The commit
        /// must not, even if a savepoint has undone the change.
        private Step probeByCommit(long key) {
            AtomicLong value = new AtomicLong();
            return Step.of(
                            () ->
                                    "UPDATE hot SET scratch = 1 / %s::int WHERE id = %d"
                                            .formatted(has(key, value), key),
                            reply -> {
                                boolean isThere = reply.error() == null;
                                if (isThere || reply.failedWith(DIVISION_BY_ZERO)) {
                                    history.learn(attempt, key, value.get(), isThere, isThere);
                                }
                            })
                    .expecting(DIVISION_BY_ZERO);
        }

        /// Returns a condition on the last value that was sent for a list, and notes that value.
        private String has(long key, AtomicLong value) {
            value.set(lastSent.getOrDefault(key, 0L));
            return "(items || ' ' LIKE '% " + value + " %')";
        }

        private Step readOne(long key) {
            return read("SELECT id, items FROM hot WHERE id = " + key);
        }

        private Step readAll() {
            return read(
                    "SELECT id, items FROM hot"
                            + (random.chance(0.5) ? "" : " WHERE id IN (10, 90)"));
        }

        private Step read(String sql) {
            return Step.of(
                    () -> sql,
                    reply -> {
                        if (reply.error() == null && reply.rows().isEmpty()) {
                            throw attempt.failure("a read missed its row");
                        }
                        see(reply, reply.rows());
                    });
        }

        /// Notes rows that consist of a key and its list.
        private void see(Reply reply, List<List<String>> rows) {
            if (rows.isEmpty()) {
                return;
            }
            List<Read> reads = rows.stream().map(this::withoutOwnValue).toList();
            if (attempt.level == Level.REPEATABLE_READ || attempt.level == Level.SERIALIZABLE) {
                snapshot.addAll(reads);
                history.read(attempt, snapshot, Set.of(), attempt.beganNanos, reply.toldNanos());
            } else if (!locks) {
                history.read(attempt, reads, Set.of(), reply.sentNanos(), reply.toldNanos());
            } else {
                // A row whose lock was lost may be older than the others.
                Set<Long> held = attempt.level == Level.OPTIMISTIC ? Set.of() : appended;
                for (Read read : reads) {
                    history.read(
                            attempt, List.of(read), held, attempt.beganNanos, reply.toldNanos());
                }
            }
        }

        private Read withoutOwnValue(List<String> row) {
            long key = Long.parseLong(row.getFirst());
            List<Long> values = ListTable.parse(row.getLast());
            if (!appended.contains(key)) {
                return new Read(key, values);
            }
            if (values.isEmpty() || values.getLast() != id) {
                throw attempt.failure("a read missed its own append");
            }
            return new Read(key, values.subList(0, values.size() - 1));
        }
    }
}
