package io.quorate.raftstore.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JudgeTest {
    private static final Figures WELL = disk(2);

    private final Judge judge = new Judge();
    private int members = 3;
    private boolean isBusy;

    @ParameterizedTest
    @EnumSource
    void aFaultOfOneNodeIsAHandicapUntilItEnds(Fault fault) {
        Verdict verdict = after(5, with(fault), WELL, WELL);
        assertThat(verdict.faults()).containsExactly(fault);
        assertThat(verdict.handicap()).isEqualTo(fault);
        assertThat(after(5, WELL, WELL, WELL)).isEqualTo(new Verdict(WELL, List.of(), null, true));
    }

    @ParameterizedTest
    @EnumSource
    void aFaultOfAllIsNoHandicap(Fault fault) {
        Verdict verdict = after(20, with(fault), with(fault), with(fault));
        assertThat(verdict.isOnProbation()).isFalse();
        assertThat(verdict.has(fault)).isEqualTo(fault != Fault.SLOW_LINKS);
    }

    @Test
    void lateNewsOfTheOthersIsNoHandicap() {
        after(4, disk(700), WELL, WELL);
        after(10, disk(700), disk(500), disk(900));
        assertThat(after(4, disk(700), WELL, WELL).isOnProbation()).isFalse();
    }

    @Test
    void aMajorityOfAllMembersMustBeBetterOff() {
        members = 5;
        assertThat(after(9, disk(700), WELL, WELL).handicap()).isNull();
        assertThat(after(9, disk(700), WELL, WELL, disk(700), disk(700)).handicap()).isNull();
        assertThat(after(9, disk(700), WELL, WELL, WELL, disk(700)).handicap()).isNotNull();
    }

    @Test
    void oneNodeThatServesAllIsBetterThanBothEndsOfABrokenLink() {
        Figures cut = with(Fault.BROKEN_LINKS);
        assertThat(after(4, cut, cut, WELL).handicap()).isEqualTo(Fault.BROKEN_LINKS);
    }

    @Test
    void aBusyNodeIsExcusedOnlyModerateDelays() {
        isBusy = true;
        Figures loaded = new Figures(new Vitals(250_000, 0, 250), 0, 120_000, 0, 0);
        assertThat(after(20, loaded, WELL, WELL).faults()).isEmpty();
        assertThat(after(5, disk(700), WELL, WELL).handicap()).isEqualTo(Fault.SLOW_DISK);
    }

    @Test
    void aFigureThatHoversAtTheThresholdChangesTheVerdictOnce() {
        Random random = new Random(1);
        int changes = 0;
        Fault last = null;
        for (int round = 0; round < 2_000; round++) {
            Fault now = after(1, disk(60 + random.nextInt(80)), disk(25), WELL).handicap();
            changes += now == last ? 0 : 1;
            last = now;
        }
        assertThat(changes).isOne();
    }

    @Test
    void probationDoublesWithEachRelapseAndIsForgottenLater() {
        List<Integer> probations = new ArrayList<>();
        for (int healthyRounds : List.of(1, 1, 1, 1, 1, 1, 900)) {
            after(healthyRounds, WELL, WELL, WELL);
            after(1, with(Fault.STALLED_DISK), WELL, WELL);
            int rounds = 0;
            while (after(1, WELL, WELL, WELL).isOnProbation()) {
                rounds++;
            }
            probations.add(rounds);
        }
        assertThat(probations).containsExactly(30, 60, 120, 240, 480, 480, 30);
    }

    private Verdict after(int rounds, Figures own, Figures... others) {
        Verdict verdict = Verdict.NONE;
        for (int round = 0; round < rounds; round++) {
            verdict = judge.round(own, List.of(others), members, isBusy);
        }
        return verdict;
    }

    private static Figures with(Fault fault) {
        return switch (fault) {
            case STALLED_DISK -> new Figures(new Vitals(0, 6_000, 0), 0, 0, 0, 0);
            case BROKEN_LINKS -> new Figures(WELL.vitals(), 0, 0, 1, 1);
            case SLOW_DISK -> disk(700);
            case PAUSES -> new Figures(new Vitals(0, 0, 500), 0, 0, 0, 0);
            case SLOW_LINKS -> new Figures(WELL.vitals(), 0, 400_000, 0, 0);
        };
    }

    private static Figures disk(long syncMillis) {
        return new Figures(new Vitals(1_000 * syncMillis, 0, 0), 0, 500, 0, 0);
    }
}
