package io.quorate.tests.sim.scale;

import io.quorate.sim.SimRandom;
import java.util.List;

/// The tables and the transaction of pgbench's `tpcb-like`, with fewer accounts.
final class Tpcb {
    static final String SCHEMA =
            """
            CREATE TABLE accounts (aid int PRIMARY KEY, balance int)
            CREATE TABLE tellers (tid int PRIMARY KEY, balance int)
            CREATE TABLE branches (bid int PRIMARY KEY, balance int)
            CREATE TABLE history (tid int, bid int, aid int, delta int, mtime timestamp)
            INSERT INTO accounts SELECT generate_series(0, 599), 0
            INSERT INTO tellers SELECT generate_series(0, 119), 0
            INSERT INTO branches SELECT generate_series(0, 11), 0
            """;

    /// Gives each of three nodes a third of every table that is updated.
    static final String SPREAD =
            """
            ALTER TABLE accounts SPLIT AT (200), (400)
            ALTER TABLE tellers SPLIT AT (40), (80)
            ALTER TABLE branches SPLIT AT (4), (8)
            ALTER TABLE accounts SCATTER
            ALTER TABLE tellers SCATTER
            ALTER TABLE branches SCATTER
            """;

    private Tpcb() {}

    static List<String> transaction(SimRandom random) {
        int account = random.nextInt(600);
        int teller = random.nextInt(120);
        int branch = random.nextInt(12);
        return List.of(
                "BEGIN",
                "UPDATE accounts SET balance = balance + 1 WHERE aid = " + account,
                "SELECT balance FROM accounts WHERE aid = " + account,
                "UPDATE tellers SET balance = balance + 1 WHERE tid = " + teller,
                "UPDATE branches SET balance = balance + 1 WHERE bid = " + branch,
                "INSERT INTO history VALUES (%d, %d, %d, 1, current_timestamp)"
                        .formatted(teller, branch, account),
                "COMMIT");
    }
}
