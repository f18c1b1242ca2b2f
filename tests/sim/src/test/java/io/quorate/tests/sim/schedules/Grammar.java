package io.quorate.tests.sim.schedules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A random schema under construction, and the rules for statements on it.
///
/// A rule gives a symbol its alternatives, in which `{symbol}` stands for any alternative of that symbol. With a capital, as
/// in `{Table}`, it stands for the same one throughout a template. A `?` before a statement marks it as a plain query.
/// [Schedules] starts from the schema changes and these symbols:
///
/// - `query` and `write`;
/// - `block`, `opening` and `alone`: statements that must be in a transaction block, at its start, or outside one;
/// - `backfill`: writes that follow a schema change;
/// - `hold` and `scan`: writes that lock one row, and that may wait for several in turn;
/// - `sweep` and `payment`: writes that lock all rows of `orders` in turn, and assignments to one of them;
/// - `prelude` and `request`: the first statement of a migration, and an application's transaction beside it.
final class Grammar {
    private static final Pattern SYMBOL = Pattern.compile("\\{(\\w+)}");

    /// The tables that statements work on. Each has a key `id`, a reference `r`, a value `u` that may be unique, and a counter `n`.
    final List<String> tables = new ArrayList<>();

    final Set<String> partitioned = new TreeSet<>();
    final Schema schema = Schema.empty();

    /// What each feature has added. The last is that of the feature under construction.
    final List<Part> parts = new ArrayList<>();

    private final SplittableRandom random;

    /// A schema change.
    ///
    /// @param undo runs on empty tables after the change has committed
    /// @param focus by symbol, the alternative that the migration's other statements prefer
    record Change(String sql, String undo, Map<String, String> focus) {}

    /// The rules and schema changes of one feature.
    record Part(Map<String, List<String>> rules, List<Change> changes) {
        List<String> alternatives(String symbol) {
            return rules.getOrDefault(symbol, List.of());
        }
    }

    Grammar(long seed) {
        random = new SplittableRandom(seed).split();
    }

    void beginFeature() {
        parts.add(new Part(new HashMap<>(), new ArrayList<>()));
    }

    /// Adds DDL to the schema.
    void define(String sql) {
        schema.definitions().add(sql);
    }

    /// Adds alternatives to a symbol. One that is repeated is drawn more often.
    void rule(String symbol, String... alternatives) {
        parts.getLast()
                .rules
                .computeIfAbsent(symbol, _ -> new ArrayList<>())
                .addAll(List.of(alternatives));
    }

    /// Edits the alternatives that a symbol has so far.
    void rewrite(String symbol, UnaryOperator<String> edit) {
        for (Part part : parts) {
            part.rules.getOrDefault(symbol, new ArrayList<>()).replaceAll(edit);
        }
    }

    void change(String sql, String undo) {
        change(sql, undo, Map.of());
    }

    void change(String sql, String undo, Map<String, String> focus) {
        parts.getLast().changes.add(new Change(sql, undo, focus));
    }

    /// Adds an object that either exists or is left for a migration to create. Returns whether it exists.
    ///
    /// @param drop must succeed if the object is absent
    boolean object(String create, String drop) {
        if (chance(0.2)) {
            change(create, drop);
            return false;
        }
        define(create);
        if (chance(0.2)) {
            change(drop, drop + "; " + create);
        }
        return true;
    }

    List<String> alternatives(String symbol) {
        List<String> alternatives =
                parts.stream().flatMap(part -> part.alternatives(symbol).stream()).toList();
        if (alternatives.isEmpty()) {
            throw new IllegalArgumentException("no rule for " + symbol);
        }
        return alternatives;
    }

    List<Change> changes() {
        return parts.stream().flatMap(part -> part.changes.stream()).toList();
    }

    /// Expands a definition by the rules so far.
    String expand(String template) {
        return expand(template, symbol -> oneOf(alternatives(symbol).toArray(String[]::new)));
    }

    /// @param choice gives an alternative of a symbol
    static String expand(String template, UnaryOperator<String> choice) {
        return expand(template, choice, new HashMap<>());
    }

    private static String expand(
            String template, UnaryOperator<String> choice, Map<String, String> fixed) {
        return SYMBOL.matcher(template)
                .replaceAll(match -> {
                    String symbol = match.group(1);
                    String alternative =
                            Character.isUpperCase(symbol.charAt(0))
                                    ? fixed.computeIfAbsent(symbol.toLowerCase(Locale.ROOT), choice)
                                    : choice.apply(symbol);
                    return Matcher.quoteReplacement(expand(alternative, choice, fixed));
                });
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// Draws a table as the symbol `table` does.
    String anyTable() {
        return expand("{table}");
    }
}
