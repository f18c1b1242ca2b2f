package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.ReferenceSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The SQL features of generated schedules. Each schema has a random subset, so that the chosen ones meet often.
///
/// A statement's result must not depend on the order in which it visits rows, nor show the values of a sequence.
/// `"; "` separates statements, so routine bodies have no space after a semicolon.
final class Features {
    private static final String COLUMNS = "(id int PRIMARY KEY, r int, u int, n int)";

    /// @param share of the schemas that have the feature
    private record Feature(double share, Consumer<Grammar> add) {}

    private static final List<Feature> ALL =
            List.of(
                    new Feature(1, Features::tables),
                    new Feature(1, Features::plainStatements),
                    new Feature(0.5, Features::upserts),
                    new Feature(0.25, Features::merges),
                    new Feature(0.25, Features::joins),
                    new Feature(0.25, Features::copy),
                    new Feature(0.2, Features::cursors),
                    new Feature(0.2, Features::explicitLocks),
                    new Feature(0.5, Features::indexes),
                    new Feature(0.6, Features::foreignKeys),
                    new Feature(0.35, Features::views),
                    new Feature(0.5, Features::functions),
                    new Feature(0.4, Features::trigger),
                    new Feature(0.2, Features::trigger),
                    new Feature(0.2, SharedStateFeatures::sequences),
                    new Feature(0.35, Features::tableChanges),
                    new Feature(0.15, Features::tableCopies),
                    new Feature(0.5, Features::splits),
                    new Feature(0.5, Features::wideRows),
                    new Feature(0.4, Features::lists),
                    new Feature(0.4, Features::pages),
                    new Feature(0.4, Features::tableFunction),
                    new Feature(0.35, Features::hashBuckets),
                    new Feature(0.3, Features::rowVersions),
                    new Feature(0.3, SharedStateFeatures::largeObjects),
                    new Feature(0.3, Features::operator),
                    new Feature(0.3, Features::collation),
                    new Feature(0.3, Features::gistIndex),
                    new Feature(0.4, Features::archiving),
                    new Feature(0.5, RoutineFeatures::claims),
                    new Feature(0.35, RoutineFeatures::readers),
                    new Feature(0.2, RoutineFeatures::countingDefault),
                    new Feature(0.25, SharedStateFeatures::sequenceChanges),
                    new Feature(0.25, SharedStateFeatures::sharedLargeObject),
                    new Feature(0.3, SharedStateFeatures::transactionIds),
                    new Feature(0.2, SharedStateFeatures::openWriters),
                    new Feature(0.2, Features::tree),
                    new Feature(0.2, RoutineFeatures::vectorSearch),
                    new Feature(0.3, Features::deferrableKey),
                    new Feature(0.4, Features::arrivingRows),
                    new Feature(0.25, RoutineFeatures::replacedIndexFunction),
                    new Feature(0.5, MigrationFeatures::parameters),
                    new Feature(0.5, MigrationFeatures::deployments));

    private Features() {}

    static Grammar draw(long seed) {
        Grammar grammar = new Grammar(seed);
        for (Feature feature : ALL) {
            if (grammar.chance(feature.share())) {
                grammar.beginFeature();
                feature.add().accept(grammar);
            }
        }
        // The offset leaves ordinary tables to schema 3, the only one with moving slices in the
        // default tier.
        if (ReferenceSeeds.includes(seed + 1)) {
            referenceTables(grammar);
        }
        // It has no statements that a schedule could prefer, so it is not in the list.
        if (seed % 3 == 1) {
            tracing(grammar);
        }
        return grammar;
    }

    /// Tracing must change no answer, whatever the statements do.
    private static void tracing(Grammar g) {
        g.schema.placement().add(Schema.TRACING);
    }

    /// Rows 1 and 2 exist, and keys 3 and 4 are free. Row 5 is what a scan finds after it has waited for both.
    private static void tables(Grammar g) {
        for (String table : List.of("p", "t")) {
            if (g.chance(0.4)) {
                partitions(g, table);
            } else {
                g.define("CREATE TABLE " + table + " " + COLUMNS);
            }
            g.tables.add(table);
            g.schema.tables().add(table);
            g.schema
                    .inserts()
                    .add(
                            "INSERT INTO %s VALUES (1, %s, 1, 100), (2, %s, 2, 200), (5, NULL, 5, -100)"
                                    .formatted(
                                            table,
                                            g.oneOf("1", "2", "NULL"),
                                            g.oneOf("1", "2", "NULL")));
            g.rule("table", table);
            g.rule("relation", table);
        }
        // Features and statements meet on one table more often than on the other.
        String busy = g.anyTable();
        g.rule("table", busy, busy);
        g.define("CREATE TABLE log (id int, r int, u int, n int)");
        g.schema.tables().add("log");
        g.rule("old", "1", "2");
        g.rule("new", "3", "4");
        g.rule("key", "{old}", "{old}", "{old}", "{new}");
        g.rule("free", "{new}", "{new}", "{new}", "{old}");
        g.rule("amount", "1", "3", "10", "30");
    }

    private static void partitions(Grammar g, String table) {
        g.partitioned.add(table);
        g.define("CREATE TABLE %s %s PARTITION BY LIST (id)".formatted(table, COLUMNS));
        g.define("CREATE TABLE %1$s1 PARTITION OF %1$s FOR VALUES IN (1, 3, 5)".formatted(table));
        String bound = g.chance(0.25) ? "DEFAULT" : "FOR VALUES IN (2)";
        g.define("CREATE TABLE %1$s2 PARTITION OF %1$s %2$s".formatted(table, bound));
        g.rule("relation", table + "1");
        g.change(
                "CREATE TABLE %1$s4 PARTITION OF %1$s FOR VALUES IN (4)".formatted(table),
                "ALTER TABLE %1$s DETACH PARTITION %1$s4; DROP TABLE %1$s4".formatted(table),
                Map.of("table", table, "relation", table, "new", "4"));
        if (g.chance(0.3)) {
            g.change(
                    "ALTER TABLE %1$s DETACH PARTITION %1$s2".formatted(table),
                    "DROP TABLE %1$s2; CREATE TABLE %1$s2 PARTITION OF %1$s %2$s"
                            .formatted(table, bound));
        }
        g.rule("write", "INSERT INTO " + table + " VALUES {row}");
    }

    private static void plainStatements(Grammar g) {
        g.rule("row", "({free}, {key}, {free}, {amount})", "({new}, {old}, NULL, {amount})");
        // A condition on the key makes PostgreSQL visit rows in key order, as Quorate does.
        g.rule(
                "where",
                "id = {key}",
                "id = {key}",
                "id = {key} AND {filter}",
                "id IN ({key}, {key})",
                "id > 0",
                "id > 0 AND {filter}");
        g.rule("filter", "n % 100 = 0", "n > 100", "r = {key}", "u = {key}");
        g.rule("set", "n = n + {amount}", "n = n + {amount}", "n = n * 2", "n = {amount}");
        g.rule("returning", "", " RETURNING id, n");
        g.rule("block", "{write}");
        g.rule("opening", "?{query}; {write}");
        g.rule("alone", "{write}");
        g.rule("hold", "UPDATE {relation} SET {set} WHERE id = {old}");
        g.rule(
                "scan",
                "UPDATE {relation} SET {set} WHERE id > 0 AND {filter}{returning}",
                "SELECT id, n FROM {relation} WHERE {filter} ORDER BY id LIMIT {old} FOR {strength}");
        g.rule(
                "backfill",
                "INSERT INTO {table} VALUES ({new}, {old}, NULL, {amount})",
                "INSERT INTO {table} SELECT id + 2, id, NULL, n FROM {table} WHERE id IN (1, 2)",
                "UPDATE {table} SET {set} WHERE id > 0");
        g.rule("strength", "UPDATE", "UPDATE", "NO KEY UPDATE", "SHARE", "KEY SHARE");
        g.rule(
                "query",
                "SELECT id, r, u, n FROM {relation} WHERE id = {key}",
                "SELECT id, n FROM {relation} WHERE {filter}",
                "SELECT sum(n) FROM {relation}");
        g.rule(
                "write",
                "INSERT INTO {relation} VALUES {row}",
                "INSERT INTO {relation} VALUES {row}, {row}",
                "UPDATE {relation} SET {set} WHERE {where}{returning}",
                "UPDATE {relation} SET {set} WHERE {where}{returning}",
                "UPDATE {relation} SET {set} WHERE {where}{returning}",
                "UPDATE {relation} SET id = {free} WHERE id = {key}",
                "DELETE FROM {relation} WHERE {where}{returning}",
                "SELECT id, n FROM {relation} WHERE {where} FOR {strength}");
    }

    private static void upserts(Grammar g) {
        g.rule(
                "proposed",
                "({key}, {old}, NULL, {amount})",
                "{row}",
                "(1, 1, 1, 1), (2, 2, 2, 2)",
                "({old}, 1, NULL, 1), ({new}, 2, {free}, 2)");
        g.rule(
                "resolution",
                "(id) DO NOTHING",
                "(id) DO UPDATE SET n = x.n + excluded.n",
                "(id) DO UPDATE SET n = x.n + excluded.n",
                "(id) DO UPDATE SET n = excluded.n WHERE x.n % 100 = 0");
        String upsert =
                "INSERT INTO {relation} AS x VALUES {proposed} ON CONFLICT {resolution}{returning}";
        g.rule("write", upsert, upsert, upsert);
    }

    private static void merges(Grammar g) {
        g.rule(
                "matched",
                "THEN UPDATE SET {set}",
                "THEN DELETE",
                "AND n > 100 THEN DELETE WHEN MATCHED THEN UPDATE SET {set}");
        g.rule("unmatched", "DO NOTHING", "INSERT VALUES (k, {old}, NULL, {amount})");
        for (String source : List.of("({key})", "({old}), ({new})")) {
            g.rule(
                    "write",
                    "MERGE INTO {table} USING (VALUES "
                            + source
                            + ") s (k) ON id = k WHEN MATCHED {matched} WHEN NOT MATCHED THEN {unmatched}");
        }
    }

    private static void joins(Grammar g) {
        g.rule("query", "SELECT p.n, t.n FROM p JOIN t ON t.r = p.id");
        g.rule(
                "write",
                "UPDATE {relation} x SET n = x.n + y.n FROM {relation} y WHERE x.id = {key} AND y.id = x.r",
                "UPDATE {relation} SET n = (SELECT sum(n) FROM {relation}) WHERE id = {key}",
                "INSERT INTO {relation} SELECT {new}, r, NULL, n FROM {relation} WHERE id = {key}",
                "WITH gone AS (DELETE FROM {relation} WHERE {where} RETURNING id, r, u, n) INSERT INTO log SELECT * FROM gone");
    }

    /// Statements that lock a whole table in the order of its key, for schedules in which rows keep arriving.
    private static void arrivingRows(Grammar g) {
        g.define("CREATE TABLE orders " + COLUMNS);
        g.define("CREATE UNIQUE INDEX ON orders (u)");
        g.define("CREATE INDEX ON orders (abs(n))");
        g.schema.tables().add("orders");
        g.schema.inserts().add("INSERT INTO orders VALUES (10, 1, 10, 100)");
        g.rule(
                "sweep",
                "SELECT id, n FROM orders WHERE n > 30 ORDER BY id FOR UPDATE",
                "UPDATE orders SET {set} WHERE id > 0 AND now() > '2000-01-01'{returning}",
                "UPDATE orders x SET n = x.n + y.k FROM (VALUES (1), (2)) y (k) WHERE x.id > 0 AND y.k = x.r",
                "UPDATE orders SET n = n + (SELECT count(*) FROM orders) WHERE id > 0",
                "DELETE FROM orders WHERE id > 0 AND n > 30{returning}");
        g.rule("payment", "n = n + {amount}", "n = {amount}", "u = -u", "r = NULL");
        g.rule("write", "{sweep}");
    }

    private static void copy(Grammar g) {
        // PostgreSQL routes all rows before it checks keys, so the row that may lack a partition
        // comes first.
        String copy = "COPY {table} (id, r, u, n) FROM STDIN < ";
        g.rule("write", copy + "{free},{key},{free},{amount}", copy + "4,{old},4,1 3,{old},3,2");
    }

    /// A token is kept in a setting, since its value differs between the databases.
    private static void rowVersions(Grammar g) {
        String table = g.anyTable();
        String row = "id = " + g.oneOf("1", "2");
        String token =
                "SELECT n, set_config('app.token', xmin::text, true) <> '' FROM %s WHERE %s"
                        .formatted(table, row);
        g.rule("token", "?" + token, token + " FOR KEY SHARE");
        String unchanged =
                " WHERE "
                        + row
                        + " AND xmin::text = current_setting('app.token', true) RETURNING n";
        g.rule(
                "block",
                "{token}; UPDATE " + table + " SET {set}" + unchanged,
                "{token}; DELETE FROM " + table + unchanged);
        g.rule("write", "UPDATE " + table + " SET n = n WHERE " + row);
        // PostgreSQL refuses CURRENT OF if the cursor has pruned a partition.
        if (g.partitioned.isEmpty()) {
            g.rule(
                    "write",
                    "DO 'DECLARE c CURSOR FOR SELECT n FROM %1$s WHERE %2$s FOR UPDATE;BEGIN FOR x IN c LOOP UPDATE %1$s SET n = x.n + 1 WHERE CURRENT OF c;END LOOP;END'"
                            .formatted(table, row));
            String cursor =
                    "DECLARE d CURSOR FOR SELECT id, n FROM %s WHERE %s FOR {strength}; FETCH 1 FROM d; "
                            .formatted(table, row);
            g.rule(
                    "block",
                    cursor
                            + "UPDATE "
                            + table
                            + " SET {set} WHERE CURRENT OF d RETURNING n; CLOSE d",
                    cursor + "DELETE FROM " + table + " WHERE CURRENT OF d; CLOSE d");
        }
    }

    private static void cursors(Grammar g) {
        String fetches = "; FETCH 1 FROM c; FETCH ALL FROM c; CLOSE c";
        g.rule(
                "block",
                "DECLARE c CURSOR FOR SELECT id, n FROM {relation} ORDER BY id FOR {strength}"
                        + fetches,
                "DECLARE c CURSOR FOR SELECT x.id, x.n, k FROM {relation} x LEFT JOIN (VALUES (1), (2)) y (k) ON k = x.r ORDER BY x.id FOR {strength} OF x"
                        + fetches);
        g.rule(
                "write",
                "DO 'DECLARE x record;BEGIN FOR x IN SELECT id, n FROM %1$s ORDER BY id FOR UPDATE LOOP UPDATE %1$s SET n = x.n + 1 WHERE id = x.id;END LOOP;END'"
                        .formatted(g.anyTable()));
    }

    private static void explicitLocks(Grammar g) {
        g.rule("mode", "SHARE", "SHARE ROW EXCLUSIVE", "EXCLUSIVE", "ACCESS EXCLUSIVE");
        g.rule("block", "LOCK TABLE {relation} IN {mode} MODE");
        g.rule(
                "write",
                "SELECT 1 FROM pg_advisory_xact_lock({old})",
                "SELECT id, n FROM {relation} WHERE id = {key} FOR {strength} NOWAIT",
                "SELECT id, n FROM {relation} ORDER BY id LIMIT 2 FOR {strength} SKIP LOCKED",
                "SELECT id, n FROM {relation} ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED");
    }

    private static void indexes(Grammar g) {
        String timing = g.oneOf("", "", "", " DEFERRABLE INITIALLY DEFERRED");
        if (timing.isEmpty()) {
            g.rule("resolution", "DO NOTHING");
        }
        for (String table : g.tables) {
            if (!g.partitioned.contains(table)) {
                g.change(
                        "ALTER INDEX IF EXISTS %s_pkey SET (fillfactor = 70)".formatted(table),
                        "ALTER INDEX IF EXISTS %s_pkey RESET (fillfactor)".formatted(table));
            }
            if (g.partitioned.contains(table) || g.chance(0.4)) {
                g.object(
                        "CREATE INDEX %1$s_i ON %1$s %2$s"
                                .formatted(
                                        table,
                                        g.oneOf(
                                                "(n)",
                                                "(u) INCLUDE (n)",
                                                "(r) WHERE n > 100",
                                                "((n + u))")),
                        "DROP INDEX IF EXISTS " + table + "_i");
                continue;
            }

            if (g.object(
                            "ALTER TABLE %1$s ADD CONSTRAINT %1$s_u UNIQUE (u)%2$s"
                                    .formatted(table, timing),
                            "ALTER TABLE %1$s DROP CONSTRAINT IF EXISTS %1$s_u".formatted(table))
                    && timing.isEmpty()) {
                g.rule(
                        "write",
                        "INSERT INTO "
                                + table
                                + " AS x VALUES ({new}, {old}, {key}, 1) ON CONFLICT (u) DO UPDATE SET n = x.n + 1");
            }
        }
        g.rule(
                "write",
                "UPDATE {relation} SET u = {free} WHERE id = {key}",
                "UPDATE {relation} SET {set} WHERE u = {key}{returning}");
    }

    private static void foreignKeys(Grammar g) {
        String action =
                g.oneOf(
                        "",
                        " ON DELETE CASCADE",
                        " ON DELETE CASCADE ON UPDATE CASCADE",
                        " ON DELETE SET NULL ON UPDATE SET NULL",
                        " ON DELETE RESTRICT",
                        " DEFERRABLE INITIALLY DEFERRED");
        g.object(
                "ALTER TABLE t ADD CONSTRAINT t_r FOREIGN KEY (r) REFERENCES p" + action,
                "ALTER TABLE t DROP CONSTRAINT IF EXISTS t_r");
        g.rule(
                "write",
                "INSERT INTO t VALUES {row}",
                "UPDATE t SET r = {key} WHERE id = {key}",
                "{parent}",
                "{parent}",
                "{parent}",
                "{parent}");
        g.rule(
                "parent",
                "DELETE FROM p WHERE id = {old}",
                "DELETE FROM p WHERE id = {old} RETURNING n",
                "UPDATE p SET id = {new} WHERE id = {old}",
                "DELETE FROM p WHERE {where}");
    }

    /// A table that refers to itself, for cascades and recursive queries of several levels. Row 10 is the root.
    private static void tree(Grammar g) {
        g.define("CREATE TABLE tree " + COLUMNS);
        g.define("ALTER TABLE tree ADD FOREIGN KEY (r) REFERENCES tree ON DELETE CASCADE");
        if (g.chance(0.5)) {
            g.define("CREATE INDEX ON tree (r)");
        }
        g.schema.tables().add("tree");
        g.schema
                .inserts()
                .add(
                        "INSERT INTO tree SELECT 10 * i, 10 * nullif(i / 2, 0), i, 0 FROM generate_series(1, 9) i");
        g.rule("branch", "10", "10", "20", "30");
        g.rule("twig", "40", "60", "70", "80");
        g.rule(
                "query",
                "WITH RECURSIVE w AS (SELECT id FROM tree WHERE id = {branch} UNION SELECT c.id FROM w JOIN tree c ON c.r = w.id) SELECT id, (SELECT n FROM tree WHERE id = w.id) FROM w ORDER BY 1");
        g.rule(
                "write",
                "DELETE FROM tree WHERE id = {branch}",
                "DELETE FROM tree WHERE id = {branch}",
                "INSERT INTO tree VALUES (100 + {new}, {twig}, 0, 0)",
                "UPDATE tree SET n = n + 1 WHERE id = {twig}",
                "UPDATE tree SET r = NULL WHERE id = {twig}");
    }

    /// A table whose primary key may repeat inside a transaction. Its rows keep their `u`.
    private static void deferrableKey(Grammar g) {
        String timing = g.oneOf("DEFERRABLE", "INITIALLY DEFERRED");
        g.define("CREATE TABLE seat " + COLUMNS.replace("KEY", "KEY " + timing));
        g.schema.tables().add("seat");
        g.schema.inserts().add("INSERT INTO seat VALUES (1, 0, 1, 100), (2, 0, 2, 200)");
        if (g.chance(0.5)) {
            g.schema.placement().add("ALTER TABLE seat SPLIT AT (2), (3)");
            g.schema.placement().add("ALTER TABLE seat SCATTER");
        }
        g.rule("query", "SELECT u, n FROM seat WHERE id = {key}");
        g.rule(
                "reseat",
                "INSERT INTO seat VALUES ({free}, 0, 0, {amount})",
                "UPDATE seat SET id = {key} WHERE u = {old}",
                "UPDATE seat SET {set} WHERE id = {key}",
                "DELETE FROM seat WHERE id = {key}");
        g.rule("write", "{reseat}", "{reseat}");
        String defer = "SET CONSTRAINTS seat_pkey DEFERRED; ";
        g.rule(
                "block",
                defer + "UPDATE seat SET id = 2 WHERE u = 1; UPDATE seat SET id = 1 WHERE u = 2",
                defer + "{reseat}; {reseat}",
                defer + "{reseat}; SET CONSTRAINTS seat_pkey IMMEDIATE");
    }

    private static void views(Grammar g) {
        String view = "CREATE OR REPLACE VIEW v AS SELECT id, r, u, n FROM ";
        String first =
                view
                        + g.anyTable()
                        + g.oneOf("", "", " WHERE n < 205", " WHERE n < 205 WITH CHECK OPTION");
        g.define(first);
        g.rule("relation", "v", "v");
        if (first.contains("WHERE")) {
            // Whether an upsert may update a row that a view hides depends on PostgreSQL's minor
            // version.
            g.rewrite(
                    "write",
                    sql ->
                            sql.contains("ON CONFLICT")
                                    ? sql.replace("{relation}", "{table}")
                                    : sql);
        }
        g.change(view + "{table}", first, Map.of("relation", "v"));
    }

    private static void functions(Grammar g) {
        String table = g.anyTable();
        String first = function(g, table);
        g.define(first);
        String second = first;
        if (g.chance(0.3)) {
            second = function(g, table);
            g.change(second, first);
        }
        boolean isReadOnly = !(first + second).matches(".*(INSERT|UPDATE|SHARE).*");
        g.rule("where", "{calling}", "{calling}");
        // CASE fixes the rows for which the function is called, whatever the plan.
        g.rule(
                "calling",
                "id = 1 AND CASE WHEN id = 1 THEN f(id) > 0 END",
                "id = 2 AND CASE WHEN id = 2 THEN f({old}) > 0 END");
        g.rule(
                "write",
                (isReadOnly ? "?" : "") + "SELECT f({key})",
                "UPDATE {relation} SET {set} WHERE {calling}{returning}",
                "UPDATE {relation} SET n = n + f({old}) WHERE id = {key}{returning}",
                "INSERT INTO {relation} VALUES ({new}, {old}, NULL, f({key}))");
    }

    private static String function(Grammar g, String table) {
        return "CREATE OR REPLACE FUNCTION f(k int) RETURNS int LANGUAGE "
                + g.oneOf(
                                "sql STABLE AS 'SELECT n FROM @ WHERE id = k'",
                                "plpgsql AS 'BEGIN RETURN (SELECT n FROM @ WHERE id = k);END'",
                                "sql AS 'SELECT n FROM @ WHERE id = k FOR UPDATE'",
                                "sql AS 'SELECT n FROM @ WHERE id = k FOR NO KEY UPDATE'",
                                "sql AS 'SELECT n FROM @ WHERE id = k FOR SHARE'",
                                "sql AS 'UPDATE @ SET n = n + 1000 WHERE id = k RETURNING n'",
                                "plpgsql AS 'DECLARE m int;BEGIN SELECT n INTO m FROM @ WHERE id = k FOR UPDATE;INSERT INTO log VALUES (k, 0, 0, m);RETURN m;END'",
                                "plpgsql AS 'BEGIN INSERT INTO @ VALUES (k, NULL, NULL, 5);RETURN 1;EXCEPTION WHEN unique_violation THEN RETURN 2;END'")
                        .replace("@", table);
    }

    private static void trigger(Grammar g) {
        String name = "g" + g.schema.definitions().size();
        String table = g.anyTable();
        String first = triggerFunction(g, name, table);
        g.define(first);
        if (g.chance(0.3)) {
            g.change(triggerFunction(g, name, table), first);
        }
        String events =
                g.oneOf("INSERT", "UPDATE", "UPDATE OR DELETE", "INSERT OR UPDATE OR DELETE")
                        + " ON "
                        + table;
        String form =
                g.oneOf(
                        "TRIGGER %s BEFORE %s FOR EACH ROW",
                        "TRIGGER %s BEFORE %s FOR EACH ROW",
                        "TRIGGER %s AFTER %s FOR EACH ROW",
                        "TRIGGER %s BEFORE %s",
                        "TRIGGER %s AFTER %s",
                        "CONSTRAINT TRIGGER %s AFTER %s INITIALLY DEFERRED FOR EACH ROW");
        g.object(
                "CREATE " + form.formatted(name, events) + " EXECUTE FUNCTION " + name + "()",
                "DROP TRIGGER IF EXISTS " + name + " ON " + table);
    }

    /// Only triggers of `t` write to `p`, so that none recurses.
    private static String triggerFunction(Grammar g, String name, String table) {
        String body =
                table.equals("t") && g.chance(0.4)
                        ? g.oneOf(
                                "UPDATE p SET n = n + 1000 WHERE id = coalesce(NEW.r, OLD.r, 1)",
                                "INSERT INTO p VALUES (coalesce(NEW.r, 3), NULL, NULL, 0) ON CONFLICT (id) "
                                        + g.oneOf("DO NOTHING", "DO UPDATE SET n = p.n + 1000"))
                        : g.oneOf(
                                        "INSERT INTO log VALUES (OLD.id, NEW.id, OLD.n, NEW.n)",
                                        "INSERT INTO log SELECT id, r, u, n FROM @ WHERE id = coalesce(NEW.id, OLD.id, 1)",
                                        "PERFORM FROM @ WHERE id = coalesce(NEW.id, OLD.id, 1) FOR UPDATE",
                                        "PERFORM FROM @ WHERE id = coalesce(NEW.r, OLD.r, 1) FOR "
                                                + g.oneOf("UPDATE", "SHARE"),
                                        "PERFORM pg_advisory_xact_lock(1)")
                                .replace("@", g.anyTable());
        return "CREATE OR REPLACE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN %s;RETURN coalesce(NEW, OLD);END'"
                .formatted(name, body);
    }

    private static void tableChanges(Grammar g) {
        String table = g.anyTable();
        String alter = "ALTER TABLE " + table;
        g.change(
                alter + " ADD extra int DEFAULT " + g.oneOf("7", "random()"),
                alter + " DROP IF EXISTS extra");
        g.object(
                alter + " ADD CONSTRAINT small CHECK (n < 205)",
                alter + " DROP CONSTRAINT IF EXISTS small");
        // A unique index of a partitioned table must have the partition key.
        String columns = g.partitioned.isEmpty() ? "(n)" : "(n, id)";
        String index = "INDEX added ON {table} " + columns;
        // Doubling 100 and 200 passes through a duplicate if the rows are visited in that order.
        String predicate = g.partitioned.isEmpty() ? " WHERE n <> 200" : "";
        g.change(
                "CREATE " + g.oneOf(index, "UNIQUE " + index + predicate),
                "DROP INDEX IF EXISTS added");
        if (g.alternatives("relation").contains("v")) {
            // A column that a view uses cannot change its type.
            g.define(alter + " ADD spare int");
            g.change(alter + " ALTER spare TYPE int USING n + 1", "");
        } else {
            g.change("ALTER TABLE {table} ALTER n TYPE int USING n + 1", "");
        }
        g.change("TRUNCATE {table} CASCADE", "");
    }

    private static void tableCopies(Grammar g) {
        String table = g.anyTable();
        g.change(
                ("DO 'BEGIN ALTER TABLE %1$s RENAME TO retired;CREATE TABLE %1$s (LIKE retired INCLUDING DEFAULTS, PRIMARY KEY (id));"
                                + "INSERT INTO %1$s SELECT * FROM retired;END'")
                        .formatted(table),
                "DROP TABLE %1$s; ALTER TABLE retired RENAME TO %1$s".formatted(table),
                Map.of("table", table, "relation", table));
        g.change(
                "CREATE TABLE batch AS SELECT id, n FROM {relation} WHERE {where} FOR UPDATE",
                "DROP TABLE batch");
        g.change(
                "CREATE TABLE fresh (LIKE {Table} INCLUDING DEFAULTS, PRIMARY KEY (id)); INSERT INTO fresh SELECT * FROM {Table}; DROP TABLE {Table}; ALTER TABLE fresh RENAME TO {Table}",
                Schema.REINSTALL);
    }

    /// Writes and schema changes that depend on a table which they only read.
    private static void archiving(Grammar g) {
        g.rule(
                "archive",
                "INSERT INTO log SELECT id, r, u, n FROM {relation}",
                "INSERT INTO log SELECT id, r, u, n FROM {relation} WHERE id = {key}",
                "DO 'DECLARE m int;BEGIN SELECT sum(n) INTO m FROM {relation};INSERT INTO log VALUES (0, 0, 0, m);END'");
        g.rule("write", "{archive}", "{archive}");
        g.change("TRUNCATE {table} CASCADE", "");
        g.change("{archive}; TRUNCATE {table} CASCADE", "");
        g.change(
                "DO 'BEGIN IF NOT EXISTS (SELECT FROM {Table} WHERE id = {new}) THEN TRUNCATE {Table} CASCADE;END IF;END'",
                "");
    }

    /// Rows of about 1 KiB and 10 KiB, which updates move from one size to another.
    private static void wideRows(Grammar g) {
        for (String table : g.tables) {
            g.define(
                    "ALTER TABLE %s ADD pad text DEFAULT repeat('x', %s)"
                            .formatted(table, g.oneOf("1000", "10000")));
        }
        g.rule("width", "1", "1000", "10000");
        g.rule(
                "query",
                "SELECT id, n, md5(pad) FROM {table} WHERE id = {key}",
                "SELECT sum(length(pad)) FROM {table}");
        g.rule(
                "write",
                "UPDATE {table} SET {set}, pad = repeat('{key}', {width}) WHERE {where}{returning}",
                "SELECT id, n, md5(pad) FROM {table} WHERE {where} FOR {strength}");
    }

    /// IN lists of varying length, on the key and on columns that may have an index.
    private static void lists(Grammar g) {
        g.rule(
                "list",
                "{key}",
                "{key}, {key}, {key}",
                "{key}, NULL, 7, {key}, 5",
                "9, 8, 7, 6, 5, {new}, {old}, 0, {key}");
        g.rule("where", "id IN ({list})", "id IN ({list}) AND {filter}");
        g.rule(
                "query",
                "SELECT id, n FROM {relation} WHERE u IN ({list})",
                "SELECT id, u FROM {relation} WHERE n IN (100, 200, {list})");
    }

    /// OFFSET pages. A locking clause also locks the rows that are skipped.
    private static void pages(Grammar g) {
        g.rule("page", "LIMIT 1 OFFSET 1", "LIMIT 2 OFFSET 1", "OFFSET 2");
        g.rule(
                "query",
                "SELECT id, n FROM {relation} ORDER BY id DESC {page}",
                "SELECT id, u FROM {relation} WHERE n > 0 ORDER BY n, id {page}",
                "SELECT t.id, p.n FROM t LEFT JOIN p ON p.id = t.r ORDER BY t.id {page}");
        g.rule("write", "SELECT id, n FROM {relation} ORDER BY id {page} FOR {strength}");
    }

    /// A table function that the planner inlines.
    private static void tableFunction(Grammar g) {
        String function =
                "CREATE OR REPLACE FUNCTION rows_from(k int) RETURNS TABLE (id int, r int, u int, n int) LANGUAGE sql STABLE AS 'SELECT id, r, u, n FROM %s WHERE id %s k'";
        String table = g.anyTable();
        String first = function.formatted(table, ">=");
        g.define(first);
        if (g.chance(0.3)) {
            g.change(function.formatted(table, "<="), first);
        }
        g.rule("query", "SELECT id, n FROM rows_from({key}) WHERE {filter}");
        g.rule(
                "write",
                "INSERT INTO {table} SELECT {new}, r, NULL, n FROM rows_from({key}) WHERE id = {old}",
                "UPDATE {table} SET n = n + (SELECT count(*) FROM rows_from({key})) WHERE id = {key}{returning}");
    }

    /// Shards keys and indexes before they are split. Indexes that a migration creates stay unsharded.
    private static void hashBuckets(Grammar g) {

        List<String> sharding = new ArrayList<>();
        for (String table : g.tables) {
            for (String index : List.of("_pkey", "_i", "_u")) {
                sharding.add(
                        "ALTER INDEX IF EXISTS %s%s SET (hash_buckets = %s)"
                                .formatted(table, index, g.oneOf("2", "3", "5")));
            }
        }
        g.schema.placement().replaceAll(sql -> sql.replaceFirst("SPLIT AT .*", "SPLIT AT BUCKETS"));
        g.schema.placement().addAll(0, sharding);
    }

    /// `p` is the parent of most foreign keys.
    private static void referenceTables(Grammar g) {
        for (String table : g.chance(0.5) ? List.of("p") : g.tables) {
            g.schema
                    .placement()
                    .add(Schema.referenceSql(g.partitioned.contains(table) ? table + "1" : table));
        }
    }

    private static void operator(Grammar g) {
        g.define(
                "CREATE FUNCTION exceeds(a int, b int) RETURNS bool IMMUTABLE LANGUAGE "
                        + g.oneOf("sql AS 'SELECT a > b'", "plpgsql AS 'BEGIN RETURN a > b;END'"));
        g.define("CREATE OPERATOR >>> (LEFTARG = int, RIGHTARG = int, FUNCTION = exceeds)");
        g.rule("filter", "n >>> 100", "201 >>> n");
    }

    /// An indexed column whose values are equal in either case.
    private static void collation(Grammar g) {
        String table = g.anyTable();
        g.define(
                "CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
        g.define("ALTER TABLE " + table + " ADD tag text COLLATE anycase");
        g.define(
                "CREATE %sINDEX ON %s (tag)"
                        .formatted(g.partitioned.contains(table) ? "" : "UNIQUE ", table));
        g.rule("tag", "'a'", "'A'", "'b'");
        g.rule("query", "SELECT id, tag FROM " + table + " WHERE tag = {tag}");
        g.rule("write", "UPDATE " + table + " SET tag = {tag} WHERE id = {old}");
    }

    private static void gistIndex(Grammar g) {
        String table = g.anyTable();
        g.object(
                "CREATE INDEX spans ON " + table + " USING gist (int4range(n, n + 10))",
                "DROP INDEX IF EXISTS spans");
        g.rule(
                "query",
                "SELECT id, n FROM "
                        + table
                        + " WHERE int4range(n, n + 10) && int4range(110, 202)");
    }

    private static void splits(Grammar g) {
        for (String table : g.tables) {
            g.schema
                    .placement()
                    .add("ALTER TABLE " + table + " SPLIT AT " + g.oneOf("(2)", "(2), (3)"));
            if (g.chance(0.6)) {
                g.schema
                        .placement()
                        .add(
                                "ALTER TABLE "
                                        + table
                                        + g.oneOf(
                                                " SCATTER",
                                                " TRANSFER LEADER TO 2",
                                                " SET (leader_zone = zone2)"));
            }
        }
    }
}
