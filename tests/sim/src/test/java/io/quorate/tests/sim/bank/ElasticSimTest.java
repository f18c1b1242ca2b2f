package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.SeedRunner;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ElasticSimTest {
    @Test
    void allNodesAreReplacedUnderFaultsWithoutAnomaly() {
        AtomicReference<ElasticRun.Outcome> total = new AtomicReference<>(ElasticRun.Outcome.NONE);
        new SeedRunner("ElasticSimTest#allNodesAreReplacedUnderFaultsWithoutAnomaly", 2, 50)
                .run(seed ->
                        total.accumulateAndGet(ElasticRun.run(seed), ElasticRun.Outcome::plus));
        System.out.println(total);
        assertThat(total.get().mergesInFaults()).isPositive();
    }
}
