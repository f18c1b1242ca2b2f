package io.quorate.tests.sqllogic.stateful;

import io.quorate.sql.compare.Chance;
import java.util.List;

/// One seeded session: DML, DDL, routines, triggers, settings, transactions and savepoints. After each change, the contents of all
/// tables and views are compared.
final class Workload {
    private static final int TABLES_MIN = 3;

    private final Chance random;
    private final Lockstep both;
    private List<Table> tables = List.of();
    private List<String> calls = List.of();

    /// Half of the sessions have no routines and triggers, which would keep their statements off the fast paths.
    private final boolean hasRoutines;

    private boolean inTransaction;

    /// On a cluster, changing a table after a read at this level fails with 40001.
    private boolean repeatableRead;

    private int savepoints;
    private int generated;
    private int accepted;

    Workload(long seed, Lockstep both) {
        this.random = new Chance(seed, 0);
        this.both = both;
        hasRoutines = seed % 2 == 0;
    }

    void run(int statements) {
        while (generated < statements && !both.hasDiverged()) {
            step();
        }
        if (inTransaction) {
            end("COMMIT");
        }
    }

    /// Without the queries that compare contents.
    int generated() {
        return generated;
    }

    int accepted() {
        return accepted;
    }

    private void step() {
        int choice = random.below(100);
        SchemaStatements ddl = new SchemaStatements(random, tables, generated);
        boolean tooFew = tables.stream().filter(Table::holdsRows).count() < TABLES_MIN;
        if (tooFew || (choice < 16 && !repeatableRead)) {
            if (attempt(tooFew ? ddl.createTable() : ddl.change())) {
                refresh();
            }
        } else if (choice < 20) {
            attempt(setting());
        } else if (choice < (inTransaction ? 38 : 25)) {
            control();
        } else if (hasRoutines && choice < 58 && choice >= 38) {
            routine(choice < 49 && !repeatableRead);
        } else if (choice < 88) {
            if (attempt(new DataStatements(random, tables).change())) {
                compareContents();
            }
        } else {
            attempt(new DataStatements(random, tables).query());
        }
    }

    private void routine(boolean defines) {
        RoutineStatements routines = new RoutineStatements(random, tables, generated);
        if (defines) {
            if (attempt(routines.define(calls))) {
                refresh();
            }
        } else if (attempt(routines.call(calls))) {
            compareContents();
        }
    }

    private String setting() {
        return random.oneOf("SET ", "SET ", "SET LOCAL ")
                + random.oneOf(
                        "TimeZone = "
                                + random.oneOf("'UTC'", "'Asia/Tokyo'", "'America/Los_Angeles'"),
                        "DateStyle = "
                                + random.oneOf(
                                        "'ISO, MDY'", "'ISO, DMY'", "'German, DMY'", "'SQL, MDY'"),
                        "search_path = "
                                + random.oneOf("one, public", "two, one, public", "public, two"));
    }

    private void control() {
        if (!inTransaction) {
            repeatableRead = random.in100(25);
            inTransaction =
                    send(repeatableRead ? "BEGIN ISOLATION LEVEL REPEATABLE READ" : "BEGIN");
            return;
        }
        switch (random.below(8)) {
            case 0 -> rollBack();
            case 1 -> attempt("SET CONSTRAINTS ALL " + random.oneOf("DEFERRED", "IMMEDIATE"));
            case 2, 3 -> savepoint();
            case 4 -> {
                if (savepoints > 0) {
                    savepoints = random.below(savepoints);
                    send("RELEASE s" + savepoints);
                }
            }
            default -> end("COMMIT");
        }
    }

    /// Mostly under a savepoint, or few transactions would live to commit.
    private boolean attempt(String sql) {
        if (inTransaction && random.in100(60)) {
            savepoint();
        }
        boolean succeeded = send(sql);
        if (!succeeded && inTransaction) {
            rollBack();
        }
        return succeeded;
    }

    private void savepoint() {
        send("SAVEPOINT s" + savepoints++);
    }

    private void rollBack() {
        if (savepoints == 0 || random.in100(10)) {
            end(random.oneOf("ROLLBACK", "ROLLBACK", "COMMIT"));
            return;
        }
        if (random.in100(25)) {
            savepoints = 1 + random.below(savepoints);
        }
        send("ROLLBACK TO s" + (savepoints - 1));
        refresh();
    }

    private void end(String command) {
        send(command);
        inTransaction = false;
        repeatableRead = false;
        savepoints = 0;
        refresh();
    }

    private boolean send(String sql) {
        boolean succeeded = both.run(sql);
        generated++;
        accepted += succeeded ? 1 : 0;
        return succeeded;
    }

    private void refresh() {
        if (!both.hasDiverged()) {
            tables = both.tables();
            calls = hasRoutines ? both.calls() : calls;
            compareContents();
        }
    }

    private void compareContents() {
        tables.forEach(table -> both.run("TABLE " + table.name()));
        if (hasRoutines) {
            both.run(RoutineStatements.TAKE_LOG);
        }
    }
}
