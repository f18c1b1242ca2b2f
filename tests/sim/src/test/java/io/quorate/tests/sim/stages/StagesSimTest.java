package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

@Scaled
class StagesSimTest {
    @Test
    void onlyWhatALostNodeHeldIsMadeAgain() {
        LongAdder repeated = new LongAdder();
        new SeedRunner(10).run(seed -> repeated.add(LostNodeRun.run(seed).repeated()));
        assertThat(repeated.sum()).as("tasks begun again").isPositive();
    }

    @Test
    void answersAreTheKnownOnesUnderFaults() {
        LongAdder answered = new LongAdder();
        new SeedRunner(2, 50).run(seed -> answered.add(StagesRun.run(seed).answered()));
        assertThat(answered.sum()).as("answers").isGreaterThan(10);
    }

    @Test
    void nodesForgetTheQueriesOfALostGateway() {
        new SeedRunner(2, 3).run(UnansweredRun::loseGateway);
    }

    @Test
    void nodesForgetCancelledQueries() {
        new SeedRunner(2, 3).run(UnansweredRun::cancel);
    }

    @Test
    void aRestartedNodeLeadsWhatItIsToLead() {
        new SeedRunner(2, 5).run(RestartedNodeRun::moveLeaders);
    }

    @Test
    void nobodyWaitsForANodeThatIsAwayToLead() {
        new SeedRunner(2, 5).run(RestartedNodeRun::writeMeanwhile);
    }

    @Test
    void aReturnedNodeLeadsWhatItLedBefore() {
        new SeedRunner(2, 5).run(RestartedNodeRun::returnLeaders);
    }
}
