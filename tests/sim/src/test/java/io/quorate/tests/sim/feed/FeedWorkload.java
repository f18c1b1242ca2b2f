package io.quorate.tests.sim.feed;

import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.SqlConversation;
import java.util.List;
import java.util.stream.Stream;

/// Changes rows in every way that the change log has to follow. Each table has a unique `k` and a `v`.
final class FeedWorkload {
    static final int KINDS = 17;

    private static final int ACCOUNTS = 8;

    private int tablesMade;

    static boolean create(SqlConversation sql) {
        return script(
                sql,
                """
                CREATE TABLE account (k int PRIMARY KEY, v int); \
                INSERT INTO account SELECT generate_series(1, %d), 0; \
                ALTER TABLE account SPLIT AT (3), (6); \
                CREATE TABLE note (k int PRIMARY KEY, v text); \
                CREATE TABLE part (k int PRIMARY KEY, v text) PARTITION BY RANGE (k); \
                CREATE TABLE low PARTITION OF part FOR VALUES FROM (MINVALUE) TO (40); \
                CREATE TABLE high (v text, k int NOT NULL); \
                ALTER TABLE part ATTACH PARTITION high DEFAULT; \
                CREATE TABLE parent (k int PRIMARY KEY, v text); \
                CREATE TABLE child (k int PRIMARY KEY, v int REFERENCES parent ON UPDATE CASCADE ON DELETE CASCADE); \
                CREATE TABLE audit (k serial PRIMARY KEY, v text); \
                CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS \
                'BEGIN INSERT INTO audit (v) VALUES (tg_op);RETURN NULL;END'; \
                CREATE TRIGGER audit AFTER UPDATE OR DELETE ON child FOR EACH ROW EXECUTE FUNCTION audit(); \
                CREATE PUBLICATION everything FOR ALL TABLES\
                """
                        .formatted(ACCOUNTS));
    }

    /// Keeps the sum of the accounts at zero.
    static void transfer(SqlConversation sql, SimRandom random) {
        int payer = 1 + random.nextInt(ACCOUNTS);
        int payee = 1 + (payer + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        String pay = "UPDATE account SET v = v - 5 WHERE k = " + payer;
        String receive = "UPDATE account SET v = v + 5 WHERE k = " + payee;
        script(
                sql,
                switch (random.nextInt(4)) {
                    case 0 ->
                            "UPDATE account SET v = v + CASE k WHEN %d THEN -1 ELSE 1 END WHERE k IN (%1$d, %d)"
                                    .formatted(payer, payee);
                    case 1 ->
                            "BEGIN; %s; SAVEPOINT s; %1$s; ROLLBACK TO s; %s; COMMIT"
                                    .formatted(pay, receive);
                    case 2 ->
                            "BEGIN ISOLATION LEVEL SERIALIZABLE; %s; %s; COMMIT"
                                    .formatted(pay, receive);
                    default ->
                            "BEGIN; %s; SELECT pg_sleep(0.2); %s; COMMIT".formatted(pay, receive);
                });
    }

    /// @param kind below [#KINDS]
    void change(int kind, SqlConversation sql, SimRandom random) {
        int from = random.nextInt(60);
        // The long ones fill several chunks, or lie on either side of the threshold of long values.
        String rows =
                "SELECT n AS k, repeat('%c', %d) AS v FROM generate_series(%d, %d) n"
                        .formatted(
                                (char) ('a' + random.nextInt(26)),
                                random.chance(0.25)
                                        ? random.chance(0.3) ? 16_380 + random.nextInt(8) : 7_000
                                        : 5,
                                from,
                                from + random.nextInt(25));
        String into =
                "INSERT INTO %s (k, v) " + rows + " ON CONFLICT (k) DO UPDATE SET v = excluded.v";
        String upsert = into.formatted("note");
        switch (kind) {
            case 0 -> sql.execute(upsert);
            case 1 -> sql.execute("UPDATE note SET k = k + " + (random.chance(0.3) ? 0 : 1));
            case 2 ->
                    sql.pipeline(
                            List.of(
                                    upsert,
                                    "DELETE FROM note WHERE k = " + from,
                                    "UPDATE note SET v = 'p' WHERE k = " + (from + 1),
                                    into.formatted("parent")));
            case 3 ->
                    script(
                            sql,
                            "BEGIN; %s; SAVEPOINT s; DELETE FROM note; %1$s; ROLLBACK TO s; COMMIT"
                                    .formatted(upsert));
            case 4 ->
                    sql.execute(
                            "WITH gone AS (DELETE FROM note WHERE k % 3 = 0 RETURNING k) INSERT INTO audit (v) SELECT k FROM gone");
            case 5 -> {
                script(sql, "BEGIN; TRUNCATE note");
                sql.copyIn("COPY note (k, v) FROM STDIN", from + "\tx\n" + (from + 1) + "\tx\n");
                sql.execute("COMMIT");
            }
            case 6 -> sql.execute("CREATE TABLE made%d AS %s".formatted(tablesMade++, rows));
            case 7 ->
                    script(
                            sql,
                            "BEGIN; %s; ALTER TABLE note ALTER k TYPE %s; UPDATE note SET v = 'retyped' WHERE k = %d; COMMIT"
                                    .formatted(
                                            upsert,
                                            random.chance(0.5) ? "numeric" : "bigint",
                                            from));
            case 8 -> sql.execute("ALTER TABLE note ADD IF NOT EXISTS c" + from + " int DEFAULT 1");
            case 9 ->
                    sql.execute(
                            "MERGE INTO note USING ("
                                    + rows
                                    + ") s ON note.k = s.k WHEN MATCHED AND s.k % 2 = 0 THEN DELETE"
                                    + " WHEN MATCHED THEN UPDATE SET v = s.v WHEN NOT MATCHED THEN INSERT (k, v) VALUES (s.k, s.v)");
            case 10 ->
                    sql.execute(
                            "DO $$BEGIN %s; BEGIN DELETE FROM note; %1$s; PERFORM 1 / 0; EXCEPTION WHEN division_by_zero THEN NULL; END; END$$"
                                    .formatted(upsert));
            // Rows change their partition, and take each other's keys.
            case 11 -> script(sql, into.formatted("part") + "; UPDATE part SET k = 80 - k");
            case 12 ->
                    script(
                            sql,
                            "BEGIN; ALTER TABLE part DETACH PARTITION high; UPDATE high SET v = 'alone'; ALTER TABLE part ATTACH PARTITION high DEFAULT; COMMIT");
            case 13 -> {
                script(sql, "BEGIN; TRUNCATE " + (random.chance(0.5) ? "part" : "low"));
                sql.copyIn("COPY part FROM STDIN", "1\tx\n2\tx\n");
                sql.execute("COMMIT");
            }
            case 14 ->
                    script(
                            sql,
                            into.formatted("parent")
                                    + "; INSERT INTO child SELECT k, k FROM parent LIMIT 6 ON CONFLICT DO NOTHING"
                                    + "; UPDATE parent SET k = k + 1000; DELETE FROM parent WHERE k % 2 = 0");
            case 15 -> {
                int key = -1 - tablesMade++;
                sql.copyIn("COPY audit FROM STDIN", key + "\tcopied\n");
            }
            default ->
                    sql.execute(
                            "ALTER TABLE note REPLICA IDENTITY "
                                    + (random.chance(0.5) ? "FULL" : "DEFAULT"));
        }
    }

    static boolean script(SqlConversation sql, String statements) {
        Stream.of(statements.split("; ")).forEach(sql::execute);
        return true;
    }
}
