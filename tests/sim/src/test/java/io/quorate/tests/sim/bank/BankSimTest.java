package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raftstore.FaultSwitches;
import io.quorate.region.api.RegionFaults;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.BusyMerges;
import io.quorate.tests.sim.Cluster.Switches;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.slices.SliceChanges;
import io.quorate.txn.api.TxnFaults;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

@Scaled
class BankSimTest {

    @Test
    void moneyIsNeitherMadeNorLostUnderFaults() {
        LongAdder swept = new LongAdder();
        LongAdder runs = new LongAdder();
        LongAdder copyReads = new LongAdder();
        LongAdder splits = new LongAdder();
        LongAdder busyMerges = new LongAdder();
        AtomicReference<SliceChanges> slices = new AtomicReference<>(SliceChanges.NONE);
        LostNotices.Total lostNotices = new LostNotices.Total();
        new SeedRunner(4, 500)
                .run(seed -> {
                    BankRun.Outcome outcome = BankRun.run(seed, Switches.NONE);
                    swept.add(outcome.swept());
                    runs.increment();
                    copyReads.add(outcome.copyReads());
                    splits.add(outcome.splits());
                    busyMerges.add(outcome.busyMergesInFaults());
                    lostNotices.add(outcome.lostNotices());
                    slices.accumulateAndGet(outcome.slices(), SliceChanges::plus);
                });
        lostNotices.judge(4);
        BusyMerges.judge(busyMerges.sum(), runs.sum(), 24);
        slices.get().judge(SliceChanges.FAULT_RUNS_MIN);
        if (runs.sum() >= 4) {
            assertThat(copyReads.sum()).as("reads of copies").isPositive();
        }
        assertThat(splits.sum()).as("automatic splits").isPositive();
        assertThat(swept.sum()).as("old versions deleted meanwhile").isGreaterThan(1_000);
    }

    @Test
    void moneyIsNeitherMadeNorLostThoughDisksAreLost() {
        AtomicInteger lost = new AtomicInteger();
        new SeedRunner(1, 500)
                .run(seed -> lost.addAndGet(BankRun.runLosingDisks(seed, Switches.NONE)));
        assertThat(lost).as("disks lost").hasPositiveValue();
    }

    @Test
    void aNodeThatLostItsDiskDoesNotVoteAWriteAway() {
        new SeedRunner(10).run(seed -> ForgottenPromiseRun.run(seed, Switches.NONE));
    }

    @Test
    void aNodeThatVotesAfterItLostItsDiskIsNoticed() {
        Switches trusting =
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, TxnFaults.NONE, true);
        assertThatThrownBy(() ->
                        new SeedRunner(40).run(seed -> ForgottenPromiseRun.run(seed, trusting)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("-Dquorate.seed=");
    }

    @Test
    void aRunRepeatsToTheByteInAnotherJvm() throws IOException {
        SeedRunner.assertRepeatsInAnotherJvm(
                BankRun.class, Tier.size(1, 10), seed -> BankRun.run(seed, Switches.NONE));
    }

    @Test
    void acknowledgingWithoutASyncIsNoticed() {
        assertNoticed(new Switches(new FaultSwitches(true), RegionFaults.NONE, TxnFaults.NONE));
    }

    @Test
    void readingPastLocksIsNoticed() {
        assertNoticed(new Switches(FaultSwitches.NONE, new RegionFaults(true), TxnFaults.NONE));
    }

    @Test
    void readingTheLatestIsNoticed() {
        assertNoticed(
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, new TxnFaults(true, false)));
    }

    @Test
    void aLostSecondaryIsNoticed() {
        assertNoticed(
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, new TxnFaults(false, true)));
    }

    private static void assertNoticed(Switches faulty) {
        assertThatThrownBy(() -> new SeedRunner(40).run(seed -> BankRun.run(seed, faulty)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("-Dquorate.seed=");
    }
}
