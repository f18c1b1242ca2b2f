package io.quorate.tools.bank;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TransferDrawTest {
    @Test
    void allOtherAccountsPayIntoTheHotOne() {
        assertThat(pairs(new Bank(3, true, 1))).containsOnly("1>0", "2>0");
    }

    @Test
    void withoutAHotAccountEachPaysEveryOther() {
        assertThat(pairs(new Bank(3, false, 1)))
                .containsOnly("0>1", "0>2", "1>0", "1>2", "2>0", "2>1");
    }

    private static List<String> pairs(Bank bank) {
        SplittableRandom random = new SplittableRandom(1);
        return LongStream.range(0, 100)
                .mapToObj(id -> bank.drawTransfer(id, 1, random))
                .map(transfer -> transfer.source() + ">" + transfer.target())
                .toList();
    }
}
