package io.quorate.tests.sim.schedules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// A random schema under construction, and the rules for statements on it.
///
/// A rule gives a symbol its alternatives, in which `{symbol}` stands for any alternative of that symbol. [Schedules]
/// starts from `query`, `write`, `block` (writes that need a transaction block), the schema changes and
/// `backfill` (writes that follow a change).
final class Grammar {
    /// The tables that statements work on. Each has a key `id`, a reference `r`, a value `u` that may be unique, and a counter `n`.
    final List<String> tables = new ArrayList<>();

    final Set<String> partitioned = new TreeSet<>();
    final Schema schema =
            new Schema(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    final List<Change> changes = new ArrayList<>();

    /// Whether every body of the function `f` only reads, so that a call by itself is a query.
    boolean isFunctionReadOnly;

    private final Map<String, List<String>> rules = new HashMap<>();
    private final SplittableRandom random;

    /// A schema change.
    ///
    /// @param undo runs on empty tables after the change has committed
    /// @param focus by symbol, the alternative that the migration's other statements prefer
    record Change(String sql, String undo, Map<String, String> focus) {}

    Grammar(long seed) {
        random = new SplittableRandom(seed).split();
    }

    /// Adds DDL to the schema.
    void define(String sql) {
        schema.definitions().add(sql);
    }

    /// Adds alternatives to a symbol. One that is repeated is drawn more often.
    void rule(String symbol, String... alternatives) {
        rules.computeIfAbsent(symbol, _ -> new ArrayList<>()).addAll(List.of(alternatives));
    }

    void change(String sql, String undo) {
        change(sql, undo, Map.of());
    }

    void change(String sql, String undo, Map<String, String> focus) {
        changes.add(new Change(sql, undo, focus));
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
        List<String> alternatives = rules.get(symbol);
        if (alternatives == null) {
            throw new IllegalArgumentException("no rule for " + symbol);
        }
        return alternatives;
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// Draws a table as the symbol `table` does.
    String anyTable() {
        return oneOf(alternatives("table").toArray(String[]::new));
    }
}
