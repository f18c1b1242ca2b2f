package io.quorate.tests.sim.schedules;

import java.util.Map;

/// The [Features] of an application that uses the extended protocol, and of its migrations.
final class MigrationFeatures {
    private MigrationFeatures() {}

    /// Statements whose parameters have no declared types.
    static void parameters(Grammar g) {
        g.rule("query", "SELECT id, n FROM {relation} WHERE id = $1 \\bind {key}");
        g.rule(
                "write",
                "UPDATE {relation} SET n = n + $1 WHERE id = $2{returning} \\bind {amount}|{key}",
                "INSERT INTO {relation} VALUES ($1, $2, NULL, $3) \\bind {free}|{old}|{amount}",
                "DELETE FROM {relation} WHERE id = $1{returning} \\bind {key}");
    }

    /// Migrations of `doc`, and requests that depend on the types of its columns.
    ///
    /// A statement is described only in a `request`, which runs at READ COMMITTED. At a higher level
    /// PostgreSQL would take its snapshot then.
    static void deployments(Grammar g) {
        g.define(
                "CREATE TABLE doc (id int PRIMARY KEY, r int, u int, n int, w real, code varchar(3))");
        g.define("CREATE TABLE history (id int, r int, u int, n int)");
        g.define(
                "CREATE FUNCTION relabel(k int) RETURNS int LANGUAGE plpgsql AS 'BEGIN UPDATE doc SET code = ''abcdef'' WHERE id = k;RETURN k;END'");
        g.schema.tables().add("doc");
        g.schema.tables().add("history");
        g.schema.inserts().add("INSERT INTO doc VALUES (1, 1, 1, 100), (2, 2, 2, 200)");
        g.schema.probes().add("SELECT id, w::text, code FROM doc");

        String query = "SELECT * FROM doc WHERE id = $1";
        String update = "UPDATE doc SET w = $1 WHERE id = $2";
        String values = " \\bind 0.123456789|{old}";
        String described =
                "%1$s RETURNING * \\describe; %1$s RETURNING *%2$s".formatted(update, values);
        g.change(
                "ALTER TABLE doc ALTER w TYPE double precision",
                "ALTER TABLE doc ALTER w TYPE real",
                Map.of("edit", update + values));
        g.change(
                "ALTER TABLE doc ALTER code TYPE varchar(9)",
                "ALTER TABLE doc ALTER code TYPE varchar(3)",
                Map.of("edit", "SELECT relabel({old})"));
        g.change(
                "ALTER TABLE doc ADD IF NOT EXISTS x int DEFAULT 7",
                "ALTER TABLE doc DROP IF EXISTS x",
                Map.of("edit", described));
        g.change("ALTER TABLE doc ALTER n SET DEFAULT 0", "ALTER TABLE doc ALTER n DROP DEFAULT");
        g.rule(
                "prelude",
                "INSERT INTO history VALUES (1, 0, 0, 0)",
                "LOCK history IN EXCLUSIVE MODE",
                "LOCK doc IN SHARE ROW EXCLUSIVE MODE");
        g.rule("backfill", "UPDATE doc SET n = n * 2 WHERE id > 0");

        g.rule(
                "read",
                "?SELECT n FROM doc WHERE id = {old}",
                "?" + query + " \\describe; ?" + query + " \\bind {old}");
        g.rule(
                "edit",
                update + values,
                described,
                "UPDATE doc SET n = n + {amount} WHERE id = {old}",
                "UPDATE doc SET x = 1 WHERE id = {old}",
                "SELECT relabel({old})",
                "INSERT INTO log VALUES (0, 0, 0, {amount})");
        g.rule("request", "{edit}", "{read}; {edit}", "{read}; {edit}");
        g.rule("write", update + values);
    }
}
