package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.feed.ChangeFeedRun.Flaw;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;

@Scaled
class ChangeFeedSimTest {
    @Test
    void aConsumerGetsEveryTransactionWholeAndInOrderUnderFaults() {
        new SeedRunner(1, 200).run(seed -> ChangeFeedRun.run(seed, Flaw.NONE));
    }

    @Test
    @LongTier
    void plantedFaultsAreNoticed() {
        assertNoticed(Flaw.TORN_TRANSACTION, "the total after");
        assertNoticed(Flaw.SKIPPED_TRANSACTIONS, "the total after|the old row of|a row in the way");
        assertNoticed(Flaw.LOST_CONFIRMATION, "nothing confirmed is repeated");
    }

    private static void assertNoticed(Flaw flaw, String check) {
        assertThatThrownBy(
                        () -> {
                            for (long seed = 0; seed < 5; seed++) {
                                ChangeFeedRun.run(seed, flaw);
                            }
                        })
                .satisfies(failure ->
                        assertThat(Throwables.getStackTrace(failure)).containsPattern(check));
    }
}
