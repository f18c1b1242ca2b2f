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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Draws one schedule from a grammar.
final class Schedules {
    private static final int CANDIDATES = 4;
    private static final Pattern SYMBOL = Pattern.compile("\\{(\\w+)}");

    /// Symbols that mostly repeat their first choice within a schedule, so that sessions conflict.
    private static final Set<String> CONTENDED = Set.of("table", "relation", "old", "new");

    private final Grammar grammar;
    private final SplittableRandom random;
    private final Map<String, String> favorites = new HashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Grammar.Change> changes;

    /// Whether blocks have one statement each, so that no later one fails or overwrites a wrong result.
    private final boolean isShort;

    private int session;
    private int transaction;

    private Schedules(Grammar grammar, SplittableRandom random) {
        this.grammar = grammar;
        changes = new ArrayList<>(grammar.changes);
        this.random = random;
        isShort = chance(0.4);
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
        int count = chance(0.25) ? 3 : 2;
        int first = random.nextInt(Runner.SESSIONS);
        int migrating =
                !grammar.changes.isEmpty() && chance(0.4)
                        ? Math.max(0, random.nextInt(-1, count))
                        : -1;
        Settings common = chance(0.6) ? Settings.DEFAULT : anySettings();
        List<Settings> settings = new ArrayList<>(Collections.nCopies(Runner.SESSIONS, common));
        for (int i = 0; i < count; i++) {
            session = (first + i) % Runner.SESSIONS;
            if (chance(0.15)) {
                settings.set(session, anySettings());
            }
            transaction(i == 0 || chance(0.7), i == migrating);
            if (chance(0.15)) {
                transaction(false, false);
            }
        }
        return new Schedule(settings, interleave(first));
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
        if (!isBlock) {
            if (isMigration) {
                change();
            } else {
                add(Kind.WRITE, "{write}", "");
            }
            return;
        }
        add(Kind.BOUNDARY, "BEGIN", "");
        if (isMigration) {
            migration();
        }
        for (int left = (isShort ? 0 : random.nextInt(3)) + (isMigration ? 0 : 1);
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
            change();
        } while (!changes.isEmpty() && chance(0.2));
        if (chance(0.7)) {
            add(Kind.WRITE, "{backfill}", "");
        }
    }

    private void statement() {
        if (chance(0.15)) {
            add(Kind.QUERY, "{query}", "");
        } else {
            add(Kind.WRITE, chance(0.2) ? "{block}" : "{write}", "");
        }
    }

    private void change() {
        Grammar.Change change = changes.remove(random.nextInt(changes.size()));
        favorites.putAll(change.focus());
        add(Kind.DDL, change.sql(), change.undo());
    }

    private void add(Kind kind, String template, String undo) {
        for (String sql : expand(template).split("; ", -1)) {
            boolean isQuery = grammar.isFunctionReadOnly && sql.startsWith("SELECT f(");
            steps.add(
                    new Step(
                            steps.size(),
                            session,
                            transaction,
                            isQuery ? Kind.QUERY : kind,
                            sql,
                            undo));
        }
    }

    private String expand(String template) {
        return SYMBOL.matcher(template)
                .replaceAll(match -> Matcher.quoteReplacement(expand(choose(match.group(1)))));
    }

    private String choose(String symbol) {
        String choice = oneOf(grammar.alternatives(symbol));
        String first = favorites.computeIfAbsent(symbol, _ -> choice);
        return CONTENDED.contains(symbol) && chance(0.75) ? first : choice;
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
                    next != null && next.kind() == Kind.BOUNDARY && !next.sql().equals("BEGIN");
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
