package io.quorate.common.descriptor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Full shares leave descriptors for the JVM and the log, also on large machines and in large clusters.
final class DescriptorBudgetTest {
    @ParameterizedTest
    @CsvSource({"600, 3, 1, 2", "600, 3, 40, 2", "1024, 1, 40, 29", "4096, 1, 160, 99"})
    void selectorsAndPeersFitBesideFullShares(int limit, int nodes, int eventLoops, int peers) {
        DescriptorBudget budget = new DescriptorBudget(limit, nodes, eventLoops, peers);
        int shares =
                budget.engineFiles()
                        + budget.temporaryFiles()
                        + 2 * budget.listenerSockets()
                        + budget.loginSockets()
                        + budget.connections();
        int open = 2 * eventLoops + nodes * (6 * peers + shares);
        assertThat(budget.isTooLow()).isFalse();
        assertThat(limit - open).isGreaterThan(128 + 36 * nodes);
    }
}
