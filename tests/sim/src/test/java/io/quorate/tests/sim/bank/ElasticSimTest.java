package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

@Scaled
class ElasticSimTest {
    @Test
    void allNodesAreReplacedUnderFaultsWithoutAnomaly() {
        AtomicReference<ElasticRun.Outcome> total = new AtomicReference<>(ElasticRun.Outcome.NONE);
        new SeedRunner(2, 50)
                .run(seed ->
                        total.accumulateAndGet(ElasticRun.run(seed), ElasticRun.Outcome::plus));
        System.out.println(total);
        assertThat(total.get().mergesInFaults()).isPositive();
    }
}
