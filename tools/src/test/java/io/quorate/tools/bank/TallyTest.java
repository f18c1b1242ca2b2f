package io.quorate.tools.bank;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TallyTest {
    @Test
    void theCausesOfRetriesAddUp() {
        Tally tally = new Tally();
        for (String state : List.of("40001", "40P01", "40001", "08006", "57P03")) {
            tally.countRetry(new SQLException("failed", state));
        }
        assertThat(tally.describeRetries())
                .isEqualTo("5 retries, of which 3 by conflicts and 2 by lost connections");

        tally.countRetry(new SQLException("failed", "XX000"));
        assertThat(tally.describeRetries())
                .isEqualTo(
                        "6 retries, of which 3 by conflicts and 2 by lost connections, and 1 by other errors");
    }
}
