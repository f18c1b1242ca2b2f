package io.quorate.sql.internal.replication;

import static io.quorate.sql.internal.replication.ConnectionString.invalid;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The decoded parts of `postgresql://user:password@host:port,host:port/database?name=value`. A
/// part that is left out is empty. Neither [#toString] nor an error shows a password.
///
/// @param ports one for each host
public record ConnectionUri(
        String user,
        String password,
        List<String> hosts,
        List<String> ports,
        String database,
        List<Parameter> parameters) {
    private static final Pattern PARTS =
            Pattern.compile(
                    "postgres(?:ql)?://(?:([^:@/?]*+)(?::([^@/]*+))?@)?([^@/?]*+)(?:/([^@?]*+))?(?:\\?(.*))?");
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^]]*+)]|([^:]*+))(?::(.*))?");

    /// @param value null if the parameter has no `=`
    public record Parameter(String name, @Nullable String value) {}

    /// Throws 42601 for bad syntax. Checks no parameter.
    public static ConnectionUri parse(String text) {
        Matcher uri = PARTS.matcher(text);
        if (!uri.matches()) {
            throw invalid("the URI is malformed")
                    .withHint("Percent-encode @, / and ? in its values.");
        }
        List<String> hosts = new ArrayList<>();
        List<String> ports = new ArrayList<>();
        for (String each : uri.group(3).split(",", -1)) {
            Matcher address = ADDRESS.matcher(each);
            if (!address.matches()) {
                throw invalid("an address is malformed");
            }
            hosts.add(decoded(address.group(address.group(1) == null ? 2 : 1)));
            ports.add(decoded(address.group(3)));
        }
        List<Parameter> parameters = new ArrayList<>();
        for (String parameter : Objects.requireNonNullElse(uri.group(5), "").split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (!parameter.isEmpty()) {
                parameters.add(
                        new Parameter(
                                decoded(pair[0]), pair.length == 1 ? null : decoded(pair[1])));
            }
        }
        return new ConnectionUri(
                decoded(uri.group(1)),
                decoded(uri.group(2)),
                hosts,
                ports,
                decoded(uri.group(4)),
                parameters);
    }

    private static String decoded(@Nullable String part) {
        if (part != null && part.matches("(?s).*%(?:00|(?!\\p{XDigit}{2})).*")) {
            throw invalid("a percent sign is not followed by the code of a character");
        }
        return part == null
                ? ""
                : URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return String.join(",", hosts) + "/" + database;
    }
}
