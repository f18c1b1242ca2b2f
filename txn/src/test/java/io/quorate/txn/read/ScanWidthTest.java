package io.quorate.txn.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanWidthTest {
    @ParameterizedTest
    @CsvSource({
        "1, 3, 100, 4",
        "2, 3, 100, 6",
        "32, 1, 100, 32",
        "32, 30, 100, 128",
        "32, 30, 262144, 16",
        "32, 30, 9000000, 4"
    })
    void followsNodesAndProcessorsWithinMemory(
            int processors, int nodes, int resultBytes, int parts) {
        ScanWidth width = new ScanWidth(processors);
        for (int i = 0; i < 200; i++) {
            assertThat(width.parts()).isLessThanOrEqualTo(4 + i);
            width.addResult(List.of(new NodeId(1 + i % nodes)), resultBytes);
        }
        assertThat(width.parts()).isEqualTo(parts);
    }
}
