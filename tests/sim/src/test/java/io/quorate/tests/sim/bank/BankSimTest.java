package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raftstore.FaultSwitches;
import io.quorate.region.api.RegionFaults;
import io.quorate.tests.sim.Cluster.Switches;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.slices.SliceChanges;
import io.quorate.txn.api.TxnFaults;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class BankSimTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");

    @Test
    void moneyIsNeitherMadeNorLostUnderFaults() {
        LongAdder swept = new LongAdder();
        LongAdder splits = new LongAdder();
        AtomicReference<SliceChanges> slices = new AtomicReference<>(SliceChanges.NONE);
        new SeedRunner("BankSimTest#moneyIsNeitherMadeNorLostUnderFaults", 4, 500)
                .run(seed -> {
                    BankRun.Outcome outcome = BankRun.run(seed, Switches.NONE);
                    swept.add(outcome.swept());
                    splits.add(outcome.splits());
                    slices.accumulateAndGet(outcome.slices(), SliceChanges::plus);
                });
        slices.get().judge(SliceChanges.FAULT_RUNS_MIN);
        assertThat(splits.sum()).as("automatic splits").isPositive();
        assertThat(swept.sum()).as("old versions deleted meanwhile").isGreaterThan(1_000);
    }

    @Test
    void moneyIsNeitherMadeNorLostThoughDisksAreLost() {
        AtomicInteger lost = new AtomicInteger();
        new SeedRunner("BankSimTest#moneyIsNeitherMadeNorLostThoughDisksAreLost", 2, 500)
                .run(seed -> lost.addAndGet(BankRun.runLosingDisks(seed, Switches.NONE)));
        assertThat(lost).as("disks lost").hasPositiveValue();
    }

    @Test
    void aNodeThatLostItsDiskDoesNotVoteAWriteAway() {
        new SeedRunner("BankSimTest#aNodeThatLostItsDiskDoesNotVoteAWriteAway", 10)
                .run(seed -> ForgottenPromiseRun.run(seed, Switches.NONE));
    }

    @Test
    void aNodeThatVotesAfterItLostItsDiskIsNoticed() {
        Switches trusting =
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, TxnFaults.NONE, true);
        assertThatThrownBy(() ->
                        new SeedRunner("BankSimTest#aNodeThatVotesAfterItLostItsDiskIsNoticed", 40)
                                .run(seed -> ForgottenPromiseRun.run(seed, trusting)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("-Dquorate.seed=");
    }

    @Test
    void aRunRepeatsToTheByteInAnotherJvm() throws IOException {
        SeedRunner.assertRepeatsInAnotherJvm(
                BankRun.class, FULL ? 10 : 1, seed -> BankRun.run(seed, Switches.NONE));
    }

    @Test
    void acknowledgingWithoutASyncIsNoticed() {
        assertNoticed(
                "acknowledgingWithoutASyncIsNoticed",
                new Switches(new FaultSwitches(true), RegionFaults.NONE, TxnFaults.NONE));
    }

    @Test
    void readingPastLocksIsNoticed() {
        assertNoticed(
                "readingPastLocksIsNoticed",
                new Switches(FaultSwitches.NONE, new RegionFaults(true), TxnFaults.NONE));
    }

    @Test
    void readingTheLatestIsNoticed() {
        assertNoticed(
                "readingTheLatestIsNoticed",
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, new TxnFaults(true, false)));
    }

    @Test
    void aLostSecondaryIsNoticed() {
        assertNoticed(
                "aLostSecondaryIsNoticed",
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, new TxnFaults(false, true)));
    }

    private static void assertNoticed(String test, Switches faulty) {
        assertThatThrownBy(() ->
                        new SeedRunner("BankSimTest#" + test, 40)
                                .run(seed -> BankRun.run(seed, faulty)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("-Dquorate.seed=");
    }
}
