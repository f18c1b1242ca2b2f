package io.quorate.raftstore.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.StoreReport;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreReportWireTest {
    @Test
    void aReportHasTheReleasedBytes() {
        StoreReport.Measure led = new StoreReport.Measure(5, 7, List.of(ByteSlice.utf8("k")));
        assertThat(HexFormat.of().formatHex(roundTrip(new StoreReport.Sizes(9, List.of(led)))))
                .isEqualTo("040201070501010200000000000901000108000102" + "010901050701016b");
    }

    private static byte[] roundTrip(StoreReport.Sizes sizes) {
        NodeId node = new NodeId(2);
        GroupReport led =
                new GroupReport(
                        new GroupId(7),
                        node,
                        5,
                        Membership.ofVoters(List.of(node)),
                        null,
                        9,
                        true,
                        null);
        StoreReport report =
                new StoreReport(
                        node,
                        List.of(led),
                        List.of(new GroupId(8)),
                        List.of(),
                        List.of(node),
                        sizes);
        ByteWriter out = new ByteWriter();
        PlacementWire.REPORT.replies().write(report, out);
        assertThat(PlacementWire.REPORT.replies().read(new ByteReader(out.toSlice())))
                .isEqualTo(report);
        return out.toSlice().toByteArray();
    }
}
