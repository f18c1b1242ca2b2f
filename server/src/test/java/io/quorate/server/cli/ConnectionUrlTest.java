package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.admin.ConnectionUrl;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConnectionUrlTest {
    @Test
    void theEnvironmentFillsInOnlyWhatTheUrlLeavesOut() {
        Map<String, String> environment =
                Map.of("QUORATE_PASSWORD", "a&b", "PGSSLMODE", "verify-full");
        assertThat(jdbc("postgresql://h:1", environment))
                .isEqualTo(
                        "jdbc:postgresql://h:1/d?user=quorate&password=a%26b&sslmode=verify-full");
        assertThat(jdbc("postgresql://quorate:x+y@h:1/e?sslmode=require", environment))
                .isEqualTo("jdbc:postgresql://h:1/e?user=quorate&password=x%2By&sslmode=require");
        assertThat(jdbc("postgresql://bob@h:1", environment)).doesNotContain("password");
        assertThat(jdbc("postgresql://bob@h:1", Map.of("PGPASSWORD", "p"))).endsWith("password=p");
    }

    @Test
    void errorsDoNotShowThePassword() {
        for (String url :
                List.of(
                        "postgresql://bob:secret@h:port/d",
                        "postgresql://bob:secret%@h/d",
                        "pg://bob:secret@h",
                        "postgresql://bob:secret/x@h")) {
            assertThatThrownBy(() -> jdbc(url, Map.of()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .message()
                    .doesNotContain("secret");
        }
        assertThat(ConnectionUrl.parse("postgresql://bob:secret@h/d"))
                .hasToString("jdbc:postgresql://h/d");
    }

    @ParameterizedTest
    @CsvSource({
        "postgresql://bob@host:5433/db, jdbc:postgresql://host:5433/db?user=bob",
        "postgres://host, jdbc:postgresql://host/quorate?user=quorate",
        "postgresql://bob:x@a:1/d?ssl=true, jdbc:postgresql://a:1/d?user=bob&password=x&ssl=true",
        "postgresql://b%40b:a&b@[::1]:1/my%20db?options=-c+a%3D1, jdbc:postgresql://[::1]:1/my+db?user=b%40b&password=a%26b&options=-c+a%3D1",
        "postgresql://bob:a?b+c@h/d?options=-c+a, jdbc:postgresql://h/d?user=bob&password=a%3Fb%2Bc&options=-c+a",
        "postgresql://h:1?user=bob&password=p@ss, jdbc:postgresql://h:1/bob?user=bob&password=p%40ss",
        "jdbc:postgresql://h/d, jdbc:postgresql://h/d",
    })
    void addressesOfBothSpellingsAreUnderstood(String url, String jdbc) {
        assertThat(SltCommand.jdbcUrl(url)).isEqualTo(jdbc);
    }

    @Test
    void otherAddressesAreRefused() {
        assertThatThrownBy(() -> SltCommand.jdbcUrl("mysql://h/d"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("postgresql://user@host:port/db");
    }

    @Test
    void eachHostGetsItsOwnAddress() {
        assertThat(
                        ConnectionUrl.parse("postgresql://a:1,b:2?hostaddr=127.0.0.1,127.0.0.2")
                                .jdbcOfEachHost("&socketTimeout=9"))
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .contains(
                                                "//a:1/quorate?",
                                                "hostaddr=127.0.0.1&socketTimeout=9"),
                        second ->
                                assertThat(second)
                                        .contains(
                                                "//b:2/quorate?",
                                                "hostaddr=127.0.0.2&socketTimeout=9"));
    }

    private static String jdbc(String url, Map<String, String> environment) {
        return ConnectionUrl.completed(ConnectionUrl.parse(url).toJdbc("d"), environment);
    }
}
