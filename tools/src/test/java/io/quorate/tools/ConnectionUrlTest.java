package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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

    private static String jdbc(String url, Map<String, String> environment) {
        return ConnectionUrl.completed(ConnectionUrl.parse(url).toJdbc("d"), environment);
    }
}
