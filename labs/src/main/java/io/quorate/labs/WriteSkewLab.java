package io.quorate.labs;

import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionRequest;

/// Two transactions each check a rule and then write different rows. Snapshots allow that; read validation does not.
final class WriteSkewLab {
    private static final String ON_CALL = "SELECT count(*) FROM doctor WHERE on_call";

    private WriteSkewLab() {}

    static void run(LabRun run) {
        Timeline timeline = run.timeline();
        LabCluster cluster = new LabCluster(run, LabCluster.Routing.DIRECT);
        cluster.observer().showColumns(onCall -> Boolean.toString(onCall.get(0) != 0));
        LabClient first = cluster.connect("T1", LabCluster.N1);
        LabClient second = cluster.connect("T2", LabCluster.N2);
        first.setUp(
                "CREATE TABLE doctor (id int PRIMARY KEY, on_call bool)",
                "INSERT INTO doctor VALUES (1, true), (2, true)");
        cluster.lead("doctor", N3);
        first.setUp(ON_CALL);
        second.setUp(ON_CALL);
        if (run.isRuleOff()) {
            cluster.tap(new NoValidation(timeline));
        }
        timeline.check(
                "REPEATABLE READ leaves nobody on call",
                bothLeave(first, second, "REPEATABLE READ", timeline).equals("COMMIT, COMMIT, 0"));
        timeline.explain(
                """
                The transactions wrote different rows, so their writes did not conflict. But each
                changed a row that the other had read. Only a check of the reads can find that.
                """);

        timeline.check(
                "SERIALIZABLE keeps one doctor on call",
                bothLeave(first, second, "SERIALIZABLE", timeline)
                        .equals("COMMIT, ERROR 40001, 1"));
    }

    /// Returns the outcomes of both commits, and how many doctors remain.
    private static String bothLeave(
            LabClient first, LabClient second, String level, Timeline timeline) {
        timeline.skipMessages();
        first.setUp("UPDATE doctor SET on_call = true", "BEGIN ISOLATION LEVEL " + level);
        second.setUp("BEGIN ISOLATION LEVEL " + level);
        timeline.part(level + ". Two doctors are on call, and each may leave if the other stays.");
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

    /// Turns the rule off: a validation looks for changes in an empty period.
    private record NoValidation(Timeline timeline) implements Tap {
        @Override
        public RegionCall rewrite(NodeId from, RegionCall call) {
            if (!(call.request() instanceof RegionRequest.Validate reads)) {
                return call;
            }
            timeline.fault(from, "asks for no check of changes since its snapshot (rule off)");
            return RegionCall.of(
                    new RegionRequest.Validate(
                            reads.header(),
                            reads.spans(),
                            reads.start(),
                            reads.commit(),
                            reads.commit(),
                            reads.resolved()));
        }
    }
}
