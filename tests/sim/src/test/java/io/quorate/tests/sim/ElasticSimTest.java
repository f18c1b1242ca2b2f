package io.quorate.tests.sim;

import org.junit.jupiter.api.Test;

class ElasticSimTest {
    @Test
    void allNodesAreReplacedUnderFaultsWithoutAnomaly() {
        new SeedRunner("ElasticSimTest#allNodesAreReplacedUnderFaultsWithoutAnomaly", 4)
                .run(ElasticRun::run);
    }
}
