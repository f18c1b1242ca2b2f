package io.quorate.sql.session.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommandTokensTest {
    @Test
    void aLongNameIsTruncatedAsInSql() {
        assertThat(new CommandTokens("s".repeat(70)).name()).isEqualTo("s".repeat(63));
    }
}
