package io.quorate.tests.sim.schedules;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The objects and rows that schedules start from.
///
/// @param tables referenced tables come first
/// @param definitions the DDL
/// @param placement statements that only Quorate runs: hash-sharding, reference tables, splits, leader transfers and tracing
/// @param inserts the statements that add the first rows
/// @param probes queries for the final state of objects other than tables
record Schema(
        List<String> tables,
        List<String> definitions,
        List<String> placement,
        List<String> inserts,
        List<String> probes) {
    /// The undo of a change after which the whole schema must be created again.
    static final String REINSTALL = "reinstall";

    /// The table whose index may hold the results of a replaced function, which ADMIN CHECK would
    /// report. It is emptied first, so that the check finds only entries that writers left behind.
    static final String OUTDATED_TABLE = "filed";

    private static final String SET_REFERENCE = " SET (reference)";

    /// In `placement`, it applies to all sessions.
    static final String TRACING = "SET tracing = on";

    static Schema empty() {
        return new Schema(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    /// Restores the first rows without firing triggers.
    String resetSql() {
        return replaceRows(inserts);
    }

    String clearSql() {
        return replaceRows(List.of());
    }

    private String replaceRows(List<String> statements) {
        return "BEGIN; SET LOCAL session_replication_role = replica; "
                + tables.reversed().stream()
                        .map(table -> "DELETE FROM " + table + "; ")
                        .collect(Collectors.joining())
                + statements.stream().map(sql -> sql + "; ").collect(Collectors.joining())
                + "COMMIT";
    }

    static String rowsSql(String table) {
        return "SELECT id, r, u, n FROM " + table + " ORDER BY 1, 2, 3, 4";
    }

    static String referenceSql(String table) {
        return "ALTER TABLE " + table + SET_REFERENCE;
    }

    boolean hasReferenceTables() {
        return placement.stream().anyMatch(sql -> sql.endsWith(SET_REFERENCE));
    }

    String checkSql() {
        return (tables.contains(OUTDATED_TABLE) ? "DELETE FROM " + OUTDATED_TABLE + "; " : "")
                + "ADMIN CHECK TABLE "
                + String.join(", ", tables);
    }

    Schema without(String statement) {
        Predicate<String> kept = Predicate.not(statement::equals);
        return new Schema(
                tables,
                definitions.stream().filter(kept).toList(),
                placement.stream().filter(kept).toList(),
                inserts,
                probes);
    }

    /// The head of an interleaving script.
    String script() {
        StringBuilder text = new StringBuilder();
        definitions.forEach(sql -> text.append("setup: ").append(sql).append('\n'));
        placement.forEach(sql -> text.append("split: ").append(sql).append('\n'));
        return text + "setup: " + resetSql() + "\n";
    }
}
