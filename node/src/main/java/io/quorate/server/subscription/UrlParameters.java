package io.quorate.server.subscription;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.security.ClientTlsFactory;
import io.quorate.sql.internal.replication.ConnectionString;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.postgresql.PGProperty;

/// Refuses the parameters of a command's URL that neither libpq nor the JDBC driver knows. The
/// driver ignores those, so a misspelled `sslmode` would connect without TLS.
final class UrlParameters {
    /// The parameters that commands and [Connections#translated] add.
    private static final Set<String> INTERNAL =
            Set.of(Connections.GIVEN, CertificateCheck.TARGET, ClientTlsFactory.NODE_KEY);

    /// The values that switches take. The driver would read any other value as "off".
    private static final Map<String, String> SWITCHES =
            Map.of("ssl", "(?i)true|false|", "requiressl", "[01]");

    private UrlParameters() {}

    /// Throws for the first unknown parameter, or unsupported value, of a JDBC URL.
    static void check(String url) {
        int query = url.indexOf('?');
        if (query < 0) {
            return;
        }
        String previous = "";
        for (String parameter : url.substring(query + 1).split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            String name = pair[0];
            String value =
                    pair.length == 1 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8);
            if (SWITCHES.containsKey(name)) {
                if (!value.matches(SWITCHES.get(name))) {
                    throw invalid("the value of \"" + name + "\" is not valid");
                }
            } else if (PGProperty.forName(name) == null && !INTERNAL.contains(name)) {
                if (ConnectionString.optionNames().contains(name)) {
                    ConnectionString.check(name, value);
                } else if (!parameter.isEmpty()) {
                    throw unknown(name, previous.endsWith("password"));
                }
            }
            previous = name;
        }
    }

    /// @param followsPassword whether the name may be the rest of a password that contains `&`
    private static QuorateException unknown(String name, boolean followsPassword) {
        Optional<String> meant =
                Stream.concat(
                                ConnectionString.optionNames().stream().sorted(),
                                Arrays.stream(PGProperty.values()).map(PGProperty::getName))
                        .filter(known -> letters(known).equals(letters(name)))
                        .findFirst();
        if (meant.isEmpty() && followsPassword) {
            return invalid(
                    "the parameter after the password is unknown; write an & in a password as %26");
        }
        return invalid(
                "unknown parameter \"%s\"; %s"
                        .formatted(
                                name,
                                meant.map("did you mean \"%s\"?"::formatted)
                                        .orElse("use an option of libpq or of the JDBC driver")));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[_-]", "");
    }

    private static QuorateException invalid(String reason) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, reason);
    }
}
