package io.quorate.tests.sim.scale;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Counts the calls between three nodes for small DDL statements. One node leads the oracle and the
/// catalog, and the other two take turns as the gateway.
class DdlBudgetsTest {
    /// The median counts, since a run may also meet the renewal of a lease.
    private static final int RUNS = 5;

    @Test
    void smallStatementsKeepTheirBudgets() {
        Map<String, Integer> budgets = new LinkedHashMap<>();
        budgets.put("CREATE TABLE t# (id serial PRIMARY KEY, code text UNIQUE, n int, m int)", 8);
        budgets.put("ALTER TABLE t# ADD c int", 16);
        budgets.put("ALTER TABLE t# ALTER n SET NOT NULL", 16);
        budgets.put("ALTER TABLE t# RENAME c TO d", 16);
        budgets.put("ALTER TABLE t# DROP d", 16);
        // A new object costs a call for its oid, and an index build one for its timestamp.
        budgets.put("ALTER TABLE t# ADD CHECK (n > 0)", 17);
        budgets.put("ALTER TABLE t# ADD FOREIGN KEY (n) REFERENCES parent", 17);
        budgets.put("ALTER TABLE t# ADD UNIQUE (m)", 18);
        budgets.put("CREATE INDEX ON t# (n)", 18);
        budgets.put("COMMENT ON TABLE t# IS 'one'", 7);
        budgets.put(
                "BEGIN; ALTER TABLE t# ADD e int; ALTER TABLE t# RENAME e TO f; "
                        + "ALTER TABLE t# DROP f; ALTER TABLE t# ALTER m SET NOT NULL; COMMIT",
                21);
        Map<String, List<Map<String, Long>>> calls = new LinkedHashMap<>();
        try (Sites sites = new Sites(3)) {
            sites.execute(
                    "CREATE TABLE parent (id int PRIMARY KEY)\nALTER TABLE parent TRANSFER LEADER TO "
                            + sites.node(0).value());
            sites.settle("parent");
            sites.setRoundTrip(Duration.ofNanos(20_000));
            List<NodeId> gateways = List.of(sites.node(1), sites.node(2));
            List<SqlConversation> sessions = gateways.stream().map(sites::converse).toList();
            int turn = 0;
            for (int run = 0; run < RUNS; run++) {
                for (String statement : budgets.keySet()) {
                    int next = turn++ % gateways.size();
                    String script = statement.replace("#", String.valueOf(run));
                    calls.computeIfAbsent(statement, _ -> new ArrayList<>())
                            .add(callsOf(sites, gateways.get(next), sessions.get(next), script));
                }
            }
        }
        assertSoftly(softly ->
                calls.forEach((statement, runs) -> {
                    runs.sort(Comparator.comparingLong(DdlBudgetsTest::sum));
                    Map<String, Long> median = runs.get(RUNS / 2);
                    softly.assertThat(sum(median))
                            .as("%s: %s", statement, median)
                            .isBetween(1L, (long) budgets.get(statement));
                }));
    }

    /// Returns the calls of all nodes by service, with those that follow the statement's answer.
    private static Map<String, Long> callsOf(
            Sites sites, NodeId gateway, SqlConversation session, String script) {
        Runnable work =
                () -> {
                    sites.run(
                            gateway,
                            () -> List.of(script.split("; ", -1)).forEach(session::execute));
                    sites.world.runFor(Duration.ofMillis(1));
                };
        Map<String, Long> byService = new TreeMap<>();
        sites.callsOf(work, Sites.SENT)
                .values()
                .forEach(ofNode ->
                        ofNode.forEach(
                                (service, count) -> byService.merge(service, count, Long::sum)));
        return byService;
    }

    private static long sum(Map<String, Long> byService) {
        return byService.values().stream().mapToLong(Long::longValue).sum();
    }
}
