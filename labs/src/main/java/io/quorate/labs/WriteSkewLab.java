package io.quorate.labs;

import io.quorate.sim.SimWorld;

/// Two transactions each check a rule and then write different rows. Snapshots allow that; read validation does not.
final class WriteSkewLab {
    private static final String ON_CALL = "SELECT count(*) FROM doctor WHERE on_call";

    private WriteSkewLab() {}

    static void run(SimWorld world, Timeline timeline) {
        LabCluster cluster = new LabCluster(world, timeline, LabCluster.Routing.DIRECT);
        LabClient first = cluster.connect("T1", LabCluster.N1);
        LabClient second = cluster.connect("T2", LabCluster.N2);
        first.setUp(
                "CREATE TABLE doctor (id int PRIMARY KEY, on_call bool)",
                "INSERT INTO doctor VALUES (1, true), (2, true)",
                "ALTER TABLE doctor SPLIT AT (2)");
        timeline.check(
                "REPEATABLE READ breaks the rule",
                bothLeave(first, second, "REPEATABLE READ", timeline).equals("COMMIT, COMMIT, 0"));
        timeline.check(
                "SERIALIZABLE keeps it",
                bothLeave(first, second, "SERIALIZABLE", timeline)
                        .equals("COMMIT, ERROR 40001, 1"));
    }

    /// Returns the outcomes of both commits, and how many doctors remain.
    private static String bothLeave(
            LabClient first, LabClient second, String level, Timeline timeline) {
        first.setUp("UPDATE doctor SET on_call = true", "BEGIN ISOLATION LEVEL " + level);
        second.setUp("BEGIN ISOLATION LEVEL " + level);
        timeline.part(level + ". The rule: one doctor must stay on call.");
        first.run(ON_CALL);
        second.run(ON_CALL);
        first.run("UPDATE doctor SET on_call = false WHERE id = 1");
        second.run("UPDATE doctor SET on_call = false WHERE id = 2");
        return String.join(
                ", ",
                first.run("COMMIT").text(),
                second.run("COMMIT").text(),
                first.run(ON_CALL).text());
    }
}
