package io.quorate.raftstore.placement;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.RecordCodec;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.StoreReport;
import io.quorate.raftstore.placement.scheduler.Operator;
import io.quorate.raftstore.placement.scheduler.Operator.Reason;
import java.util.ArrayList;
import java.util.List;

/// The services of placement and their bytes: a version, then the fields.
final class PlacementWire {
    private static final int VERSION = 3;

    /// A report has its own version. A byte announces its sizes, as if they could be absent.
    private static final Codec<StoreReport> REPORTS =
            Codecs.versioned(
                    4,
                    withoutLeaders(
                            Codecs.record(StoreReport.class)
                                    .with("sizes", Codecs.versioned(1, StoreReport.Sizes.class))));

    private static final Codec<Operator.Step> STEPS =
            Codecs.tagged(Operator.Step.class)
                    .with(
                            2,
                            Operator.TransferLeader.class,
                            step -> step.reason() == Reason.UNSTATED,
                            Codecs.record(Operator.TransferLeader.class)
                                    .without("reason", Reason.UNSTATED));

    private static final Codec<Boolean> NOTHING = Codecs.versioned(VERSION, Codecs.NOTHING);

    static final Network.Service<Boolean, StoreReport> REPORT =
            new Network.Service<>("store-report", NOTHING, REPORTS);

    static final Network.Service<List<Operator>, Boolean> OPERATORS =
            new Network.Service<>(
                    "store-operators",
                    Codecs.versioned(
                            VERSION,
                            Codecs.list(Codecs.record(Operator.class).with("step", STEPS))),
                    NOTHING);

    private PlacementWire() {}

    /// Leaves out each group's leader, which is the reporting node.
    private static Codec<StoreReport> withoutLeaders(RecordCodec<StoreReport> fields) {
        return Codecs.mapped(
                fields.with(
                        "led",
                        Codecs.list(
                                Codecs.record(GroupReport.class).without("leader", new NodeId(1)))),
                report -> report,
                PlacementWire::withLeaders);
    }

    private static StoreReport withLeaders(StoreReport report) {
        List<GroupReport> led = new ArrayList<>();
        for (GroupReport group : report.led()) {
            led.add(
                    new GroupReport(
                            group.id(),
                            report.node(),
                            group.term(),
                            group.members(),
                            group.keys(),
                            group.load(),
                            group.isSettled(),
                            group.mergePartner()));
        }
        return new StoreReport(
                report.node(),
                led,
                report.followed(),
                report.pins(),
                report.peers(),
                report.sizes());
    }
}
