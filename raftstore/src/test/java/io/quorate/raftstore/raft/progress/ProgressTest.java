package io.quorate.raftstore.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.check.InvariantBroken;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static Progress probing(long match, long next) {
        return new Progress(match, next, true, 3, 100);
    }

    private static Progress pipelining(long match) {
        Progress progress = probing(match, match + 1);
        assertThat(progress.acknowledged(match, 1)).isTrue();
        return progress;
    }

    @Test
    void probeSendsOneAppendUntilItIsAnswered() {
        Progress progress = probing(0, 5);
        progress.appendSent(2, 10, 0);
        assertThat(progress.allowance()).isEqualTo(Allowance.NOTHING);
        assertThat(progress.next()).isEqualTo(5);
        assertThat(progress.acknowledged(6, 1)).isTrue();
        assertThat(progress.allowance()).isEqualTo(Allowance.ENTRIES);
        assertThat(progress.next()).isEqualTo(7);
    }

    @Test
    void closedWindowAllowsOneEmptyAppendPerReply() {
        Progress progress = pipelining(4);
        progress.appendSent(1, 99, 0);
        progress.appendSent(1, 99, 0);
        assertThat(progress.allowance()).isEqualTo(Allowance.NOTHING);
        progress.heartbeatAnswered();
        assertThat(progress.allowance()).isEqualTo(Allowance.EMPTY_APPEND);
        progress.appendSent(0, 0, 0);
        assertThat(progress.allowance()).isEqualTo(Allowance.NOTHING);
        progress.heartbeatAnswered();
        assertThatThrownBy(() -> progress.appendSent(1, 1, 0)).isInstanceOf(InvariantBroken.class);
    }

    @Test
    void staleRejectionsAreIgnored() {
        Progress pipelining = pipelining(4);
        assertThat(pipelining.rejected(4, 1)).isFalse();
        assertThat(pipelining.rejected(5, 1)).isTrue();
        assertThat(pipelining.next()).isEqualTo(5);

        Progress probing = probing(2, 9);
        assertThat(probing.rejected(7, 1)).isFalse();
        assertThat(probing.rejected(8, 4)).isTrue();
        assertThat(probing.next()).isEqualTo(5);
    }

    @Test
    void rejectionNeverGoesBelowWhatWasAcknowledged() {
        Progress progress = probing(6, 9);
        assertThat(progress.rejected(8, 0)).isTrue();
        assertThat(progress.next()).isEqualTo(7);
    }

    @Test
    void probingResumesAfterASnapshotOnlyIfItArrived() {
        for (boolean arrived : List.of(true, false)) {
            Progress progress = probing(0, 5);
            progress.snapshotSent(10);
            progress.heartbeatAnswered();
            assertThat(progress.allowance()).isEqualTo(Allowance.NOTHING);
            progress.snapshotFinished(arrived);
            assertThat(progress.allowance()).isEqualTo(Allowance.NOTHING);
            progress.heartbeatAnswered();
            assertThat(progress.allowance()).isEqualTo(Allowance.ENTRIES);
            assertThat(progress.next()).isEqualTo(arrived ? 11 : 1);
        }
    }

    @Test
    void snapshotTransferEndsOnceTheLogCanServeTheMember() {
        Progress progress = probing(0, 5);
        progress.snapshotSent(10);
        assertThat(progress.rejected(10, 2)).isFalse();
        progress.acknowledged(6, 8);
        assertThat(progress.awaitsSnapshot()).isTrue();
        progress.acknowledged(7, 8);
        assertThat(progress.isPipelining()).isTrue();
        assertThat(progress.next()).isEqualTo(8);
    }

    @Test
    void commitIsSentOnlyWhereItTellsSomething() {
        Progress progress = pipelining(4);
        assertThat(progress.lacksCommit(3)).isTrue();
        progress.heartbeatSent(3);
        assertThat(progress.lacksCommit(3)).isFalse();
        assertThat(progress.lacksCommit(4)).isTrue();
        progress.appendSent(0, 0, 4);
        assertThat(progress.lacksCommit(9)).isFalse();
    }

    @Test
    void windowIsBoundedByAppendsAndBytes() {
        SplittableRandom random = new SplittableRandom(7);
        Progress progress = pipelining(0);
        TreeMap<Long, Long> inFlight = new TreeMap<>();
        long sent = 0;
        for (int round = 0; round < 10_000; round++) {
            boolean open =
                    inFlight.size() < 3 && inFlight.values().stream().reduce(0L, Long::sum) < 100;
            assertThat(progress.allowance() == Allowance.ENTRIES).isEqualTo(open);
            assertThat(progress.appendsInFlight()).isEqualTo(inFlight.size());
            assertThat(progress.next()).isEqualTo(sent + 1);
            if (!open || random.nextInt(3) == 0) {
                long index = sent - random.nextInt(8);
                progress.acknowledged(index, 1);
                inFlight.headMap(index, true).clear();
            } else {
                int entries = 1 + random.nextInt(3);
                long bytes = random.nextInt(80);
                progress.appendSent(entries, bytes, 0);
                sent += entries;
                inFlight.put(sent, bytes);
            }
        }
    }
}
