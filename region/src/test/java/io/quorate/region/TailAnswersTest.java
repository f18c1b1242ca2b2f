package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.codec.CommitNotice;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Commands that read the log's tail answer and store what they do when each waits for the one before.
@Scaled
class TailAnswersTest {
    private static final int STEPS = 250;
    private static final int KEYS = 3;
    private static final long TTL_MILLIS = 1_000_000;

    /// Inside a lock, inside a one-phase commit, moved into its record, and kept apart.
    private static final List<Integer> VALUE_BYTES = List.of(0, 300, 2_000, 10_000);

    static LongStream seeds() {
        return Seeds.of(3, 300).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomRequestsGetTheSameAnswers(long seed) {
        List<String> expected = answers(seed, false);
        List<String> actual = answers(seed, true);

        assertThat(actual).hasSameSizeAs(expected);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(actual.get(i)).as("answer %d", i).isEqualTo(expected.get(i));
        }
    }

    private static List<String> answers(long seed, boolean overlaps) {
        try (TailLeader leader = new TailLeader(seed)) {
            Run run = new Run(leader, new Random(seed), overlaps);
            run.randomSteps();
            if (overlaps) {
                assertThat(leader.commandsOnTail()).isGreaterThan(STEPS / 3);
            }
            run.readHistory();
            leader.cluster.awaitSameEverywhere();
            return run.sent.stream().map(run::describe).toList();
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("k" + number);
    }

    private record Sent(RegionRequest request, Promise<RegionReply> reply) {}

    private record Txn(Timestamp start, List<ByteSlice> keys, boolean isAsync, Sent prewrite) {}

    private static final class Run {
        private final TailLeader leader;
        private final Random random;
        private final boolean overlaps;
        private final List<Sent> sent = new ArrayList<>();
        private final List<Txn> all = new ArrayList<>();
        private final List<Txn> open = new ArrayList<>();

        /// Drawn ahead, so that several transactions can commit at one timestamp.
        private final List<Timestamp> starts = new ArrayList<>();

        Run(TailLeader leader, Random random, boolean overlaps) {
            this.leader = leader;
            this.random = random;
            this.overlaps = overlaps;
        }

        void randomSteps() {
            for (int step = 0; step < STEPS; step++) {
                if (random.nextBoolean()) {
                    leader.next();
                }
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3, 4 -> prewriteAny();
                    case 5, 6 -> lockAndWrite();
                    case 7 -> askAboutAny();
                    default -> endOne();
                }
            }
            while (!open.isEmpty()) {
                endOne();
            }
            sent.forEach(each -> leader.await(each.reply()));
        }

        /// Reads every version, and every transaction's records.
        void readHistory() {
            List<ByteSlice> keys = IntStream.range(0, KEYS).mapToObj(TailAnswersTest::key).toList();
            long last = leader.next().value();
            for (long at = all.getFirst().start().value(); at <= last; at += 2) {
                send(
                        new RegionRequest.Get(
                                leader.header,
                                keys,
                                1 << 20,
                                new Timestamp(at),
                                List.of(),
                                List.of()));
            }
            for (Txn txn : all) {
                txn.keys().forEach(key -> status(key, txn.start()));
            }
        }

        private void prewriteAny() {
            Timestamp start = start();
            List<Mutation> mutations = new ArrayList<>();
            for (int key = random.nextInt(KEYS); key < KEYS; key += 1 + random.nextInt(KEYS)) {
                mutations.add(
                        switch (random.nextInt(8)) {
                            case 0, 1, 2 -> put(key, false);
                            case 3 -> empty(LockKind.DELETE, key, RowLock.UPDATE);
                            case 4 -> empty(LockKind.LOCK, key, anyMode());
                            default -> empty(LockKind.LOCK, key, RowLock.KEY_SHARE);
                        });
            }
            prewrite(start, mutations);
        }

        private void lockAndWrite() {
            int key = random.nextInt(KEYS);
            List<ByteSlice> keys = List.of(key(key));
            Timestamp start = start();
            RowLock mode = anyMode();
            send(
                    new RegionRequest.PessimisticLock(
                            leader.header,
                            keys,
                            keys.getFirst(),
                            start,
                            leader.now(),
                            TTL_MILLIS,
                            0,
                            random.nextInt(5) == 0,
                            random.nextBoolean(),
                            // KEY SHARE may get an older value.
                            mode != RowLock.KEY_SHARE,
                            mode,
                            null));
            if (random.nextBoolean()) {
                prewrite(start, List.of(put(key, true)));
            }
            send(
                    new RegionRequest.PessimisticRollback(
                            leader.header, keys, start, Timestamp.MAX, null));
        }

        private void prewrite(Timestamp start, List<Mutation> mutations) {
            List<ByteSlice> keys = mutations.stream().map(Mutation::key).toList();
            boolean onePhase = random.nextInt(5) > 0;
            boolean isAsync = random.nextBoolean();
            Sent prewrite =
                    send(
                            new RegionRequest.Prewrite(
                                    leader.header,
                                    mutations,
                                    keys.getFirst(),
                                    start,
                                    leader.now(),
                                    TTL_MILLIS,
                                    onePhase,
                                    Timestamp.MAX,
                                    isAsync ? CommitProtocol.ASYNC : CommitProtocol.TWO_PHASE,
                                    isAsync ? keys.subList(1, keys.size()) : List.of(),
                                    0));
            all.add(new Txn(start, keys, isAsync, prewrite));
            if (!onePhase) {
                open.add(all.getLast());
            }
        }

        private void endOne() {
            if (open.isEmpty()) {
                return;
            }
            Txn txn = open.remove(random.nextInt(open.size()));
            Timestamp commit = new Timestamp(leader.next().value() + 1);
            int how = random.nextInt(4);
            if (how == 0) {
                send(
                        new RegionRequest.Rollback(
                                leader.header, txn.keys(), txn.start(), random.nextBoolean()));
            } else if (how == 1 || !txn.isAsync()) {
                send(new RegionRequest.Commit(leader.header, txn.keys(), txn.start(), commit));
            } else if (leader.await(txn.prewrite().reply()) instanceof RegionReply.Prewritten done
                    && done.error() == null) {
                CommitNotice notice =
                        new CommitNotice(
                                txn.start(),
                                commit,
                                List.of(new CommitNotice.Part(leader.header.region(), txn.keys())));
                leader.cluster
                        .world()
                        .run(leader.node.env(), () -> leader.node.store().receive(notice));
            }
        }

        private void askAboutAny() {
            if (!all.isEmpty()) {
                Txn txn = all.get(Math.max(0, all.size() - 1 - random.nextInt(4)));
                if (random.nextBoolean() && !open.contains(txn)) {
                    status(txn.keys().getLast(), txn.start());
                } else {
                    send(
                            new RegionRequest.TxnHeartbeat(
                                    leader.header,
                                    txn.keys().getFirst(),
                                    txn.start(),
                                    2 * TTL_MILLIS));
                }
            }
        }

        private void status(ByteSlice key, Timestamp start) {
            send(
                    new RegionRequest.CheckTxnStatus(
                            leader.header, key, start, Timestamp.ZERO, start, false, false));
        }

        private Mutation put(int key, boolean isLocked) {
            int bytes = VALUE_BYTES.get(random.nextInt(VALUE_BYTES.size()));
            ByteSlice value = ByteSlice.utf8(sent.size() + "v".repeat(bytes));
            return new Mutation(
                    LockKind.PUT, key(key), value, random.nextInt(8) == 0, isLocked, floor());
        }

        private Mutation empty(LockKind kind, int key, RowLock mode) {
            return new Mutation(kind, key(key), ByteSlice.EMPTY, false, false, floor(), mode);
        }

        private Timestamp floor() {
            return new Timestamp(leader.now().value() - (random.nextInt(6) == 0 ? 6 : 0));
        }

        private Timestamp start() {
            while (starts.isEmpty()) {
                IntStream.range(0, 4).forEach(_ -> starts.add(leader.next()));
            }
            return starts.remove(random.nextInt(starts.size()));
        }

        private RowLock anyMode() {
            return RowLock.values()[random.nextInt(RowLock.values().length)];
        }

        private Sent send(RegionRequest request) {
            sent.add(new Sent(request, leader.begin(request)));
            if (!overlaps) {
                leader.await(sent.getLast().reply());
            }
            return sent.getLast();
        }

        /// Leaves out which sharer a record names first, and shortens the values.
        String describe(Sent each) {
            RegionReply.Answer answer = (RegionReply.Answer) leader.await(each.reply());
            Object shown =
                    answer.error() instanceof KeyError.WriteConflict(ByteSlice key, _, Timestamp at)
                            ? List.of(key, at)
                            : answer;
            return (each.request() + " -> " + shown).replaceAll("(v|76){20,}+", "...");
        }
    }
}
