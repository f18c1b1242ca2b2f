package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.schedules.Schedule.Kind;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Draws one schedule from a grammar.
final class Schedules {
    private static final int CANDIDATES = 4;

    /// Symbols that mostly repeat their first choice within a schedule, so that sessions conflict.
    private static final Set<String> CONTENDED = Set.of("table", "relation", "old", "new", "edit");

    /// How many rows have to arrive in a [relay][#relay] until one is too late for the third run.
    private static final int RELAY_ROUNDS = 3;

    private final Grammar grammar;
    private final SplittableRandom random;
    private final Map<String, String> favorites = new HashMap<>();
    private final List<Step> steps = new ArrayList<>();

    /// The feature whose statements this schedule prefers, so that they meet each other.
    private final Grammar.Part theme;

    /// Whether blocks have one statement each, so that no later one fails or overwrites a wrong result.
    private final boolean isShort;

    private int session;
    private int transaction;

    private Schedules(Grammar grammar, SplittableRandom random) {
        this.grammar = grammar;
        this.random = random;
        isShort = chance(0.4);
        theme = oneOf(grammar.parts.stream().filter(Schedules::canConflict).toList());
    }

    private static boolean canConflict(Grammar.Part part) {
        return part.rules().containsKey("write")
                || part.rules().containsKey("opening")
                || !part.changes().isEmpty();
    }

    /// The schedules of a seed, among which [Comparison#choose] takes one.
    static List<Schedule> candidates(Grammar grammar, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return Stream.generate(() -> new Schedules(grammar, random).schedule())
                .limit(CANDIDATES)
                .toList();
    }

    private Schedule schedule() {
        String table = choose("table");
        if (chance(0.6)) {
            favorites.put("relation", table);
        }
        Settings common = chance(0.6) ? Settings.DEFAULT : anySettings();
        List<Settings> settings =
                Stream.generate(() -> chance(0.15) ? anySettings() : common)
                        .limit(Runner.SESSIONS)
                        .toList();
        int first = random.nextInt(Runner.SESSIONS);
        if (!theme.alternatives("sweep").isEmpty() && chance(0.7)) {
            return new Schedule(
                    Collections.nCopies(Runner.SESSIONS, Settings.DEFAULT), relay(first));
        }
        for (Grammar.Part part : grammar.parts) {
            if (!part.alternatives("request").isEmpty() && chance(0.2)) {
                return new Schedule(
                        Collections.nCopies(Runner.SESSIONS, Settings.DEFAULT),
                        deployment(part, first));
            }
        }
        return new Schedule(settings, chance(0.2) ? queue(first) : mixture(first));
    }

    /// A migration of several statements runs in one transaction, beside one or two requests of an
    /// application. It begins before them, or after the first statements of one.
    private List<Step> deployment(Grammar.Part application, int first) {
        int count = chance(0.25) ? 3 : 2;
        int migrating = random.nextInt(2);
        for (int i = 0; i < count; i++) {
            begin((first + i) % Runner.SESSIONS);
            if (i == migrating) {
                if (chance(0.7)) {
                    add(Kind.WRITE, "{prelude}", "");
                }
                do {
                    add(oneOf(application.changes()));
                } while (chance(0.3));
                if (chance(0.7)) {
                    add(Kind.WRITE, oneOf(application.alternatives("backfill")), "");
                }
            } else {
                add(Kind.WRITE, "{request}", "");
            }
            add(Kind.BOUNDARY, "COMMIT", "");
        }
        return overlap(first);
    }

    /// Merges the sessions' steps. Each session runs a part of its steps in turn, and then the rest.
    private List<Step> overlap(int first) {
        List<Step> merged = new ArrayList<>();
        List<List<Step>> rests = new ArrayList<>();
        for (int i = 0; i < Runner.SESSIONS; i++) {
            int turn = (first + i) % Runner.SESSIONS;
            List<Step> own = steps.stream().filter(step -> step.session() == turn).toList();
            if (own.isEmpty()) {
                continue;
            }
            // The first session mostly pauses after a read, and the others before their COMMIT.
            int usual = i == 0 && own.get(1).kind() == Kind.QUERY ? 2 : own.size() - 1;
            int begun = chance(0.7) ? usual : random.nextInt(2, own.size());
            merged.addAll(own.subList(0, begun));
            rests.add(own.subList(begun, own.size()));
        }
        Collections.shuffle(rests, random);
        rests.forEach(merged::addAll);
        return merged;
    }

    /// One session sweeps a table, while two others in turn insert a row and hold it. Each commit makes the sweep run again, up
    /// to its third run. The last holder then asks for the oldest row, and deadlocks with a sweep that waits for it while it
    /// holds that row. The sweep must not hold it if the new rows come first in the table, and otherwise must have ended.
    private List<Step> relay(int first) {
        int direction = oneOf(List.of(1, -1));
        int rounds = direction > 0 ? RELAY_ROUNDS : random.nextInt(1, RELAY_ROUNDS + 1);
        Step holder = hold(first, 10);
        Step sweeper = begin((first + 1) % Runner.SESSIONS);
        add(Kind.WRITE, "{sweep}", "");
        for (int round = 1; round <= rounds; round++) {
            int id = 10 + direction * round;
            session = (first + 2 * (round % 2)) % Runner.SESSIONS;
            transaction = steps.size();
            add(Kind.WRITE, "INSERT INTO orders VALUES (%1$d, 1, %1$d, 100)".formatted(id), "");
            Step next = hold(session, id);
            resume(holder);
            add(Kind.BOUNDARY, "COMMIT", "");
            holder = next;
        }
        resume(holder);
        add(Kind.WRITE, "UPDATE orders SET {payment} WHERE id = 10", "");
        endBlock();
        resume(sweeper);
        endBlock();
        return steps;
    }

    /// Begins a block that changes a row of `orders`, and returns its BEGIN.
    private Step hold(int holder, int id) {
        Step begin = begin(holder);
        add(Kind.WRITE, "UPDATE orders SET {payment} WHERE id = " + id, "");
        return begin;
    }

    private Step begin(int next) {
        session = next;
        transaction = steps.size();
        add(Kind.BOUNDARY, "BEGIN", "");
        return steps.getLast();
    }

    private void resume(Step begin) {
        session = begin.session();
        transaction = begin.transaction();
    }

    /// Two or three sessions take turns at random, and up to two of them change the schema.
    private List<Step> mixture(int first) {
        int count = chance(0.25) ? 3 : 2;
        int migrations = !grammar.changes().isEmpty() && chance(0.5) ? oneOf(List.of(1, 1, 2)) : 0;
        int firstMigrating = Math.max(0, random.nextInt(-1, count));
        for (int i = 0; i < count; i++) {
            session = (first + i) % Runner.SESSIONS;
            transaction(
                    i == 0 || chance(0.85 - share("alone")),
                    Math.floorMod(i - firstMigrating, count) < migrations);
            if (chance(0.15)) {
                transaction(false, false);
            }
        }
        return interleave(first);
    }

    /// One or two sessions hold a row each, up to three more queue behind them, and all end in turn.
    private List<Step> queue(int first) {
        int holders = oneOf(List.of(1, 2, 2));
        int count = holders == 1 || chance(0.4) ? Runner.SESSIONS : 3;
        List<Step> begins = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            session = (first + i) % Runner.SESSIONS;
            transaction++;
            if (i < holders || chance(0.7)) {
                add(Kind.BOUNDARY, "BEGIN", "");
                begins.add(steps.getLast());
            }
            if (i < holders) {
                favorites.put("old", grammar.alternatives("old").get(i));
            }
            add(Kind.WRITE, chance(0.3) ? "{write}" : i < holders ? "{hold}" : "{scan}", "");
        }
        if (chance(0.25)) {
            Collections.shuffle(begins, random);
        }
        for (Step begin : begins) {
            resume(begin);
            if (!isShort && chance(0.25)) {
                statement();
            }
            endBlock();
        }
        return steps;
    }

    private Settings anySettings() {
        return new Settings(
                oneOf(
                        List.of(
                                Schedule.READ_COMMITTED,
                                Schedule.REPEATABLE_READ,
                                Schedule.SERIALIZABLE)),
                chance(0.3));
    }

    private void transaction(boolean isBlock, boolean isMigration) {
        transaction++;
        if (!isMigration && chance(0.06)) {
            reader(isBlock);
            return;
        }
        if (!isBlock) {
            if (isMigration) {
                changeAlone();
            } else {
                add(Kind.WRITE, chance(share("alone")) ? "{alone}" : "{write}", "");
            }
            return;
        }
        add(Kind.BOUNDARY, "BEGIN", "");
        boolean isOpened = chance(share("opening"));
        if (isMigration) {
            migration();
        } else if (isOpened) {
            add(Kind.WRITE, "{opening}", "");
        }
        for (int left = (isShort ? 0 : random.nextInt(3)) + (isMigration || isOpened ? 0 : 1);
                left > 0;
                left--) {
            if (chance(0.1)) {
                add(Kind.SAVEPOINT, "SAVEPOINT s", "");
                statement();
                add(Kind.SAVEPOINT, chance(0.7) ? "ROLLBACK TO s" : "RELEASE s", "");
            } else {
                statement();
            }
        }
        endBlock();
    }

    /// Adds a transaction that cannot write, and so waits for no schema change.
    private void reader(boolean isBlock) {
        if (!isBlock) {
            add(Kind.QUERY, "{query}", "");
            return;
        }
        add(Kind.BOUNDARY, "BEGIN READ ONLY", "");
        do {
            add(Kind.QUERY, "{query}", "");
        } while (chance(0.4));
        endBlock();
    }

    /// How often a statement is drawn from that symbol in place of `write`.
    private double share(String symbol) {
        return theme.alternatives(symbol).isEmpty() ? 0.15 : 0.5;
    }

    private void endBlock() {
        add(Kind.BOUNDARY, chance(0.9) ? "COMMIT" : "ROLLBACK", "");
    }

    private void migration() {
        // PostgreSQL refuses most DDL after a write whose checks are deferred.
        if (chance(0.2)
                && grammar.schema.definitions().stream()
                        .noneMatch(sql -> sql.contains("DEFERRED"))) {
            statement();
        }
        do {
            add(anyChange());
        } while (chance(0.2));
        if (chance(0.7)) {
            add(Kind.WRITE, "{backfill}", "");
        }
    }

    private void statement() {
        if (chance(0.15)) {
            add(Kind.QUERY, "{query}", "");
        } else {
            add(Kind.WRITE, chance(share("block")) ? "{block}" : "{write}", "");
        }
    }

    /// A change of several statements still needs a block, since its undo is for all or none.
    private void changeAlone() {
        Grammar.Change change = anyChange();
        if (change.sql().contains("; ")) {
            add(Kind.BOUNDARY, "BEGIN", "");
            add(change);
            endBlock();
        } else {
            add(change);
        }
    }

    private Grammar.Change anyChange() {
        return themed(theme.changes(), grammar.changes());
    }

    private void add(Grammar.Change change) {
        favorites.putAll(change.focus());
        add(Kind.DDL, change.sql(), change.undo());
    }

    private void add(Kind kind, String template, String undo) {
        for (String sql : Grammar.expand(template, this::choose).split("; ", -1)) {
            steps.add(
                    sql.startsWith("?")
                            ? new Step(
                                    steps.size(),
                                    session,
                                    transaction,
                                    Kind.QUERY,
                                    sql.substring(1),
                                    "")
                            : new Step(steps.size(), session, transaction, kind, sql, undo));
        }
    }

    private String choose(String symbol) {
        String choice = themed(theme.alternatives(symbol), grammar.alternatives(symbol));
        String first = favorites.computeIfAbsent(symbol, _ -> choice);
        return CONTENDED.contains(symbol) && chance(0.75) ? first : choice;
    }

    private <T> T themed(List<T> ofTheme, List<T> all) {
        return oneOf(!ofTheme.isEmpty() && chance(0.6) ? ofTheme : all);
    }

    /// Merges the sessions' steps. A session mostly yields before it ends a block, so that others meet its locks.
    private List<Step> interleave(int first) {
        List<Step> merged = new ArrayList<>();
        int current = first;
        while (!steps.isEmpty()) {
            int turn = current;
            Step next =
                    steps.stream().filter(step -> step.session() == turn).findFirst().orElse(null);
            boolean ends =
                    next != null && next.kind() == Kind.BOUNDARY && !next.sql().startsWith("BEGIN");
            if (next == null || chance(ends ? 0.9 : isShort ? 0.05 : 0.25)) {
                current = (current + 1) % Runner.SESSIONS;
            } else {
                steps.remove(next);
                merged.add(next);
            }
        }
        return merged;
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
