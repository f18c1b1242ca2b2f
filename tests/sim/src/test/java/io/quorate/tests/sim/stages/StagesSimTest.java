package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.SeedRunner;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class StagesSimTest {
    @Test
    void onlyWhatALostNodeHeldIsMadeAgain() {
        LongAdder repeated = new LongAdder();
        new SeedRunner("StagesSimTest#onlyWhatALostNodeHeldIsMadeAgain", 10)
                .run(seed -> repeated.add(LostNodeRun.run(seed).repeated()));
        assertThat(repeated.sum()).as("tasks begun again").isPositive();
    }

    @Test
    void answersAreTheKnownOnesUnderFaults() {
        LongAdder answered = new LongAdder();
        new SeedRunner("StagesSimTest#answersAreTheKnownOnesUnderFaults", 2, 50)
                .run(seed -> answered.add(StagesRun.run(seed).answered()));
        assertThat(answered.sum()).as("answers").isGreaterThan(10);
    }

    @Test
    void nodesForgetTheQueriesOfALostGateway() {
        new SeedRunner("StagesSimTest#nodesForgetTheQueriesOfALostGateway", 2, 3)
                .run(UnansweredRun::loseGateway);
    }

    @Test
    void nodesForgetCancelledQueries() {
        new SeedRunner("StagesSimTest#nodesForgetCancelledQueries", 2, 3)
                .run(UnansweredRun::cancel);
    }

    @Test
    void aRestartedNodeLeadsWhatItIsToLead() {
        new SeedRunner("StagesSimTest#aRestartedNodeLeadsWhatItIsToLead", 2, 5)
                .run(RestartedNodeRun::moveLeaders);
    }

    @Test
    void nobodyWaitsForANodeThatIsAwayToLead() {
        new SeedRunner("StagesSimTest#nobodyWaitsForANodeThatIsAwayToLead", 2, 5)
                .run(RestartedNodeRun::writeMeanwhile);
    }

    @Test
    void aReturnedNodeLeadsWhatItLedBefore() {
        new SeedRunner("StagesSimTest#aReturnedNodeLeadsWhatItLedBefore", 2, 5)
                .run(RestartedNodeRun::returnLeaders);
    }
}
