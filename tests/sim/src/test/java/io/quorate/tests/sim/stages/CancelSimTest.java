package io.quorate.tests.sim.stages;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

@Scaled
class CancelSimTest {
    @Test
    void aTransactionGoesOnAfterACancelledSchemaChange() {
        new SeedRunner(2, 4).run(WaitingRun::goOnWithoutTheIndex);
    }

    @Test
    void aSchemaChangeCanBeCancelledAtEveryStep() {
        new SeedRunner(4, 10).run(WaitingRun::cancelAtEveryStep);
    }

    @TestFactory
    Stream<DynamicTest> whateverAStatementWaitsForItEndsAtOnce() {
        return Stream.of(WaitingRun.Wait.values())
                .map(wait ->
                        DynamicTest.dynamicTest(
                                wait.name(),
                                () ->
                                        new SeedRunner(2, 4)
                                                .run(seed -> WaitingRun.run(seed, wait))));
    }
}
