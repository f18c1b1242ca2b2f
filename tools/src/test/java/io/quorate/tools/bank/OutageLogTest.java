package io.quorate.tools.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.bank.BankConfig.Outage;
import org.junit.jupiter.api.Test;

final class OutageLogTest {
    private final OutageLog log = new OutageLog();

    @Test
    void outagesOfDifferentNodesOverlapUpToTheLimit() {
        assertThat(log.begin(Outage.KILL, 1, 2)).isTrue();
        assertThat(log.begin(Outage.PAUSE, 1, 2)).isFalse();
        assertThat(log.begin(Outage.PAUSE, 2, 1)).isFalse();
        assertThat(log.begin(Outage.PAUSE, 2, 2)).isTrue();
        assertThat(log.begin(Outage.PAUSE, 3, 2)).isFalse();
    }

    @Test
    void theEarlierOutageCanEndFirst() {
        log.begin(Outage.KILL, 1, 2);
        log.begin(Outage.PAUSE, 2, 2);
        OutageLog.Entry second = log.entries().getLast();

        log.end(1);
        assertThat(log.affects(1)).isTrue();
        log.recover(1);

        assertThat(log.current()).containsExactly(second);
        assertThat(log.wasAlone(2, 0)).isFalse();
        assertThat(log.wasAlone(2, log.seconds())).isTrue();
    }
}
