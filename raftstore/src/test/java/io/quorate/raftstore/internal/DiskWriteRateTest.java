package io.quorate.raftstore.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.internal.DiskWriteRate.Rates;
import io.quorate.raftstore.internal.DiskWriteRate.Round;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The controller against a model of a store and its disk.
@Scaled
class DiskWriteRateTest {
    private static final double MIB = 1 << 20;
    private static final double GREEDY = 1_000 * MIB;

    static LongStream seeds() {
        return Seeds.of(20, 2_000).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void maintenanceLeavesTheLogItsDiskAndUsesMostOfIt(long seed) {
        Store unlimited = new Store(seed);
        unlimited.obeysLimits = false;
        assertThat(unlimited.saturate().delayedShare()).isGreaterThan(0.9);

        Store store = new Store(seed);
        Period limited = store.saturate();
        assertThat(limited.delayedShare()).isLessThan(0.01);
        assertThat(limited.bytesPerSecond()).isGreaterThan(0.7 * store.capacity);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachWriterGetsItsThird(long seed) {
        Store store = new Store(seed);
        store.run(30);
        store.compactionDemand = GREEDY;
        store.snapshotDemand = GREEDY;
        store.bulkDemand = GREEDY;
        store.run(60);

        Rates rates = store.rates;
        assertThat(LongStream.of(rates.engine(), rates.snapshots(), rates.bulk()))
                .allMatch(rate -> rate >= rates.limit() / 3 && rate < rates.limit() / 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDiskWhoseSyncsAlwaysTakeTenMillisecondsIsNotLimited(long seed) {
        Store store = new Store(seed);
        store.syncSeconds = 0.010;
        store.run(store.random.nextInt(3));
        store.snapshotDemand = 0.8 * store.capacity;

        assertThat(store.run(600).limitedShare()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void maintenanceIsNotBlamedForAnErraticDisk(long seed) {
        Store store = new Store(seed);
        store.hiccupShare = store.random.nextDouble(0.3);
        store.run(120);
        store.bulkDemand = 0.8 * store.capacity;

        assertThat(store.run(600).bytesPerSecond()).isGreaterThan(0.7 * store.bulkDemand);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theRateReturnsAfterTheDiskHasBecomeSlowByItself(long seed) {
        Store store = new Store(seed);
        store.run(30);
        store.bulkDemand = 0.8 * store.capacity;
        store.run(10);
        store.syncSeconds += 0.050;
        store.run(60);

        assertThat(store.run(60).bytesPerSecond()).isGreaterThan(0.99 * store.bulkDemand);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anIdleNodeIsNotLimited(long seed) {
        Store idle = new Store(seed);
        idle.appendsPerRound = 1;
        assertThat(idle.saturate().limitedShare()).isZero();

        Store deserted = new Store(seed);
        assertThat(deserted.saturate().limitedShare()).isOne();
        deserted.appendsPerRound = 1;
        deserted.run(10);
        assertThat(deserted.run(60).limitedShare()).isZero();
    }

    /// Any background write delays this disk's syncs, so the limit is mostly at its lowest.
    @ParameterizedTest
    @MethodSource("seeds")
    void flushesAndCompactionsAreNeverStarvedIntoAStall(long seed) {
        Store store = new Store(seed);
        store.capacity = 400 * MIB;
        store.run(30);
        store.secondsPerMibPerSecond = 0.002;
        store.bulkDemand = 100 * MIB;
        for (int phase = 0; phase < 20; phase++) {
            store.batchRate = store.random.nextDouble(30 * MIB);
            Period period = store.run(1 + store.random.nextInt(120));
            assertThat(period.backlogMax()).isLessThan(0.5);
        }
        assertThat(store.rates).isNotEqualTo(Rates.NONE);
    }

    /// @param delayedShare of the rounds, those whose syncs took over five times as long as usual, or 40 ms if that is more
    private record Period(
            double bytesPerSecond, double delayedShare, double limitedShare, double backlogMax) {}

    /// A disk with one queue, in which the log's syncs wait behind all earlier writes, and an engine
    /// with the thresholds of the real one. Amounts are bytes, and rates are bytes per second.
    private static final class Store {
        private static final double ROUND_SECONDS = 0.25;
        private static final double QUEUE_SECONDS_MAX = 0.2;
        private static final double MEMTABLE = 64 * MIB;
        private static final double AMPLIFICATION = 8;

        private final DiskWriteRate control = new DiskWriteRate();
        private final Random random;
        private double capacity;
        private double syncSeconds;
        private double hiccupShare;
        private double secondsPerMibPerSecond;
        private int appendsPerRound = 100;
        private boolean obeysLimits = true;
        private double batchRate;
        private double compactionDemand;
        private double snapshotDemand;
        private double bulkDemand;

        private Rates rates = Rates.NONE;
        private double queued;
        private double activeMemtable;
        private double unflushed;
        private double uncompacted;

        Store(long seed) {
            random = new Random(new Random(seed).nextLong());
            capacity = random.nextDouble(100 * MIB, 500 * MIB);
            syncSeconds = random.nextDouble(0.0003, 0.010);
        }

        /// Starts one to three writers that could each fill the disk, and measures once they have run for a while.
        Period saturate() {
            run(30);
            int writers = 1 + random.nextInt(7);
            compactionDemand = (writers & 1) * GREEDY;
            snapshotDemand = (writers >> 1 & 1) * GREEDY;
            bulkDemand = (writers >> 2) * GREEDY;
            run(10);
            return run(300);
        }

        Period run(int seconds) {
            int rounds = (int) (seconds / ROUND_SECONDS);
            double bytes = 0;
            double delayed = 0;
            double limited = 0;
            double backlogMax = 0;
            for (int i = 0; i < rounds; i++) {
                Round round = runRound();
                Rates next = control.next(round);
                rates = obeysLimits ? next : Rates.NONE;
                bytes += round.engineBytes() + round.snapshotBytes() + round.bulkBytes();
                delayed += round.syncNanos() > 1e9 * Math.max(0.040, 5 * syncSeconds) ? 1 : 0;
                limited += rates.equals(Rates.NONE) ? 0 : 1;
                backlogMax = Math.max(backlogMax, round.backlog());
            }
            return new Period(bytes / seconds, delayed / rounds, limited / rounds, backlogMax);
        }

        private Round runRound() {
            activeMemtable += batchRate * ROUND_SECONDS;
            if (activeMemtable >= MEMTABLE) {
                activeMemtable -= MEMTABLE;
                unflushed += MEMTABLE;
            }
            double engineDemand = compactionDemand + (unflushed + uncompacted) / ROUND_SECONDS;
            double engine = Math.min(Math.min(engineDemand, GREEDY), (double) rates.engine());
            double snapshots = Math.min(snapshotDemand, (double) rates.snapshots());
            double bulk = Math.min(bulkDemand, (double) rates.bulk());
            double offered = (engine + snapshots + bulk) * ROUND_SECONDS;
            double room = capacity * (ROUND_SECONDS + QUEUE_SECONDS_MAX) - queued;
            double seconds = ROUND_SECONDS * (offered > room ? room / offered : 1);
            double written = Math.min(offered, room);
            queued = Math.max(0, queued + written - capacity * ROUND_SECONDS);

            double flushed = Math.min(unflushed, engine * seconds);
            unflushed -= flushed;
            uncompacted = Math.max(0, uncompacted - (engine * seconds - flushed));
            uncompacted += AMPLIFICATION * flushed;
            double sync =
                    syncSeconds * random.nextDouble(0.5, 1.5)
                            + queued / capacity
                            + secondsPerMibPerSecond * written / ROUND_SECONDS / MIB
                            + (random.nextDouble() < hiccupShare ? 0.030 : 0);
            return new Round(
                    (long) (ROUND_SECONDS * 1e9),
                    appendsPerRound,
                    sync * 1e9,
                    (long) (batchRate * ROUND_SECONDS),
                    (long) (engine * seconds),
                    (long) (snapshots * seconds),
                    (long) (bulk * seconds),
                    backlog());
        }

        /// A memtable takes its memory until all of it is flushed.
        private double backlog() {
            double memtables = Math.ceil(unflushed / MEMTABLE) + activeMemtable / MEMTABLE;
            double level0Files = uncompacted / AMPLIFICATION / MEMTABLE;
            return Math.clamp(Math.max((memtables - 1.5) / 0.5, (level0Files - 20) / 40), 0, 1);
        }
    }
}
