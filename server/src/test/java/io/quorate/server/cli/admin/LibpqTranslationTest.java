package io.quorate.server.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The parameters that `--url` takes. No connection is made.
final class LibpqTranslationTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl_mode=verify-full",
                "sslMode=verify-full",
                "tls",
                "oauth_issuer=x",
                "ssl=1",
                "requiressl=true",
                "gssencmode=require",
                "sslcertmode=require",
                "ssl_min_protocol_version=TLSv1.3",
                "target_session_attrs=readwrite"
            })
    void aParameterThatWouldBeIgnoredIsRefusedByName(String parameter) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> completed("?" + parameter))
                .withMessageContaining('"' + parameter.replaceFirst("=.*", "") + '"');
    }

    @Test
    void anErrorShowsNoPartOfAPassword() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> completed("?password=open&sesame=1"))
                .withMessageContaining("%26")
                .withMessageNotContaining("sesame");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> completed("?password=open&ssl_mode=require"))
                .withMessageContaining("did you mean \"sslmode\"");
    }

    @Test
    void theParametersOfLibpqAndOfTheDriverAreAccepted() {
        String url =
                completed(
                        "?sslmode=VERIFY-FULL&hostaddr=127.0.0.1&connect_timeout=7&ssl&requiressl=1"
                                + "&socketTimeout=9&ApplicationName=a&channel_binding=require&");
        assertThat(url).contains("connectTimeout=7", "socketTimeout=9");
        assertThat(ConnectionUrl.completed(url, Map.of())).startsWith(url);
    }

    private static String completed(String query) {
        return ConnectionUrl.completed(
                ConnectionUrl.parse("postgresql://localhost:5433" + query).toJdbc("quorate"),
                Map.of());
    }
}
