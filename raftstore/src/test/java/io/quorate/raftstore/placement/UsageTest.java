package io.quorate.raftstore.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.usage.ResourceUse;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.placement.report.Usage;
import io.quorate.raftstore.placement.report.UsageMeter;
import io.quorate.raftstore.placement.scheduler.Operator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a node with four processors measures its use, and how it tells the others.
class UsageTest {
    private static final long PERCENT_NANOS = 10_000_000L;
    private static final int PROCESSORS = 4;

    private final UsageMeter meter = new UsageMeter();
    private final Map<String, Long> loopNanos = new TreeMap<>();
    private long nanos;
    private long cpuNanos;
    private long readNanos;
    private long applyNanos;
    private long missNanos;
    private Usage usage = read(0);

    @Test
    void aBurstIsNoShortageAndAShortageIsRememberedForAWhile() {
        assertThat(run(7, 100, 0, 0, 0).cpu()).isEqualTo(100);
        assertThat(usage.isShort()).isFalse();
        assertThat(run(23, 100, 0, 0, 0).isShort()).isTrue();
        assertThat(run(5, 0, 0, 0, 0).isShort()).isFalse();
        assertThat(usage.recent()).isZero();
        assertThat(usage.sustained()).isGreaterThan(Usage.GATHERED_MAX);
        assertThat(run(25, 0, 0, 0, 0).sustained()).isZero();
    }

    @Test
    void aBusyHostMakesOnlyABusyNodeShort() {
        assertThat(run(30, 5, 100, 0, 0).isShort()).isFalse();
        assertThat(usage.recent()).isEqualTo(100);
        assertThat(run(10, 30, 100, 0, 0).isShort()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "peer-io-3, true, 95",
        "raft-1, true, 95",
        "raft-apply-2, true, 30",
        "raft-log, true, 30",
        "raft-apply-slow-0, false, 30"
    })
    void oneSaturatedLoopMakesANodeShort(String loop, boolean isShort, int ofLeaders) {
        for (int second = 0; second < 10; second++) {
            loopNanos.merge(loop, 95 * PERCENT_NANOS, Long::sum);
            loopNanos.merge("client-io-0", 5 * PERCENT_NANOS, Long::sum);
            run(1, 30, 30, 0, 0);
        }
        assertThat(usage.isShort()).isEqualTo(isShort);
        assertThat(usage.ofLeaders()).isEqualTo(ofLeaders);
    }

    @Test
    void readsMoveWithLeadersAndApplyingDoesNot() {
        assertThat(run(30, 10, 10, 90, 0).isShort()).isTrue();
        assertThat(usage.ofLeaders()).isEqualTo(90);
        assertThat(run(30, 10, 10, 0, 90).isShort()).isTrue();
        assertThat(usage.disk()).isEqualTo(90);
        assertThat(usage.ofLeaders()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"8, 30, false", "8, 60, true", "1, 600, false"})
    void onlyManyMissesForLongMakeANodeShort(int inFlight, int seconds, boolean isShort) {
        run(60, 10, 10, 0, 0);
        for (int second = 0; second < seconds; second++) {
            missNanos += 100 * PERCENT_NANOS * inFlight;
            run(1, 10, 10, 0, 0);
        }

        assertThat(usage.isShort()).isEqualTo(isShort);
        assertThat(usage.isShortOfReads()).isEqualTo(isShort);
    }

    @Test
    void messagesWithoutAReasonAreThoseOfReleaseF66b74d9() {
        assertThat(copy(PlacementWire.OPERATORS.requests(), transfer(Operator.Reason.UNSTATED)))
                .startsWith("0301")
                .endsWith("0203");
    }

    @Test
    void reasonsSurviveTheWire() {
        for (Operator.Reason reason : Operator.Reason.values()) {
            assertThat(copy(PlacementWire.OPERATORS.requests(), transfer(reason))).startsWith("03");
        }
    }

    private static List<Operator> transfer(Operator.Reason reason) {
        NodeId node = new NodeId(3);
        Membership members = Membership.ofVoters(List.of(node));
        return List.of(
                new Operator(
                        new GroupId(2),
                        node,
                        1,
                        members,
                        new Operator.TransferLeader(node, reason)));
    }

    /// Checks that the value is read back, and returns its bytes.
    private static <T> String copy(Codec<T> codec, T value) {
        ByteWriter out = new ByteWriter();
        codec.write(value, out);
        ByteSlice bytes = out.toSlice();
        assertThat(codec.read(new ByteReader(bytes))).isEqualTo(value);
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    /// Uses are in percent.
    private Usage run(int seconds, int cpu, int host, int reads, int apply) {
        for (int second = 0; second < seconds; second++) {
            nanos += 100 * PERCENT_NANOS;
            cpuNanos += cpu * PERCENT_NANOS * PROCESSORS;
            readNanos += reads * PERCENT_NANOS * ResourceUse.DISK_READS_MAX;
            applyNanos += apply * PERCENT_NANOS;
            usage = read(host);
        }
        return usage;
    }

    private Usage read(int host) {
        ResourceUse machine = new ResourceUse(1, PROCESSORS, cpuNanos, host / 100.0, readNanos);
        return meter.add(
                new UsageMeter.Reading(
                        nanos, machine, applyNanos, missNanos, Map.copyOf(loopNanos), 0, 0),
                true,
                0);
    }
}
