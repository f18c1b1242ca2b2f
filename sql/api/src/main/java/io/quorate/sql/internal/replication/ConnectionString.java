package io.quorate.sql.internal.replication;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The options of a libpq connection string or URI. Neither [#toString] nor an error shows a password. Errors therefore quote
/// no input, since a misplaced space or quote turns a part of a password into something else.
public record ConnectionString(Map<String, String> options) {
    private static final int LENGTH_MAX = 8_192;
    private static final List<String> SECRETS = List.of("password", "sslpassword");
    private static final String ANY = "(?s).*";
    private static final String NUMBER = "\\d{1,5}";

    /// The supported options, with the pattern of their values. Some take only the values that describe what the driver does anyway.
    private static final Map<String, String> KNOWN =
            Map.ofEntries(
                    Map.entry("host", "[\\w.:,-]+"),
                    Map.entry("port", "[\\d,]+"),
                    Map.entry("dbname", ANY),
                    Map.entry("user", ANY),
                    Map.entry("password", ANY),
                    Map.entry("application_name", ANY),
                    Map.entry("options", ANY),
                    Map.entry("connect_timeout", NUMBER),
                    Map.entry(
                            "target_session_attrs",
                            "any|read-write|read-only|primary|standby|prefer-standby"),
                    Map.entry("channel_binding", "disable|prefer|require"),
                    Map.entry("sslmode", "disable|allow|prefer|require|verify-ca|verify-full"),
                    Map.entry("sslrootcert", ANY),
                    Map.entry("sslcert", ANY),
                    Map.entry("sslkey", ANY),
                    Map.entry("sslpassword", ANY),
                    Map.entry("hostaddr", "[\\p{XDigit}.:,]+"),
                    Map.entry("keepalives", NUMBER),
                    Map.entry("keepalives_idle", NUMBER),
                    Map.entry("keepalives_interval", NUMBER),
                    Map.entry("keepalives_count", NUMBER),
                    Map.entry("tcp_user_timeout", "\\d{1,9}"),
                    Map.entry("load_balance_hosts", "disable|random"),
                    Map.entry("sslnegotiation", "postgres|direct"),
                    Map.entry("passfile", ANY),
                    Map.entry("service", ANY),
                    Map.entry(
                            "require_auth",
                            "(?:!?(?:password|md5|gss|sspi|scram-sha-256|none)(?:,|$))++"),
                    Map.entry("sslcrl", ANY),
                    Map.entry("sslcrldir", ANY),
                    Map.entry("sslsni", "1"),
                    Map.entry("sslcertmode", "allow"),
                    Map.entry("ssl_min_protocol_version", "TLSv1(\\.[12])?"),
                    Map.entry("ssl_max_protocol_version", "TLSv1\\.3"),
                    Map.entry("gssencmode", "disable|prefer"),
                    // libpq ignores these without GSSAPI, Unix sockets and TLS compression.
                    Map.entry("gssdelegation", "[01]"),
                    Map.entry("gsslib", ANY),
                    Map.entry("krbsrvname", ANY),
                    Map.entry("requirepeer", ANY),
                    Map.entry("sslcompression", "[01]"),
                    // PostgreSQL's subscriber overrides these too.
                    Map.entry("client_encoding", ANY),
                    Map.entry("fallback_application_name", ANY),
                    Map.entry("replication", ANY));

    /// The other options of libpq. An error may name them, since they are no part of a password.
    private static final Set<String> UNSUPPORTED =
            Set.of(
                    "sslkeylogfile",
                    "min_protocol_version",
                    "max_protocol_version",
                    "scram_client_key",
                    "scram_server_key",
                    "oauth_issuer",
                    "oauth_client_id",
                    "oauth_client_secret",
                    "oauth_scope");

    private static final Pattern PAIR =
            Pattern.compile(
                    "(?s)\\s*+(\\w++)\\s*+=\\s*+(?:'((?:[^'\\\\]++|\\\\.)*+)'|(?!')((?:[^\\s\\\\]++|\\\\.)*+))\\s*+");

    public ConnectionString {
        options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
    }

    /// Throws 42601 for bad syntax, and for an unsupported option or value.
    public static ConnectionString parse(String text) {
        if (text.length() > LENGTH_MAX) {
            throw invalid("it is longer than " + LENGTH_MAX + " characters");
        }
        Map<String, String> options =
                text.matches("(?s)postgres(ql)?://.*") ? ofUri(text) : ofPairs(text);
        options.forEach(ConnectionString::check);
        options.values().removeIf(String::isEmpty);
        return new ConnectionString(options);
    }

    /// Checks the options as [#parse] does.
    public static ConnectionString of(Map<String, String> options) {
        return parse(new ConnectionString(options).withPasswords());
    }

    /// Reads the result of [#toString] back, without checking its values.
    public static ConnectionString unchecked(String text) {
        return among(ofPairs(text));
    }

    /// Takes the supported options among the entries, without checking their values.
    public static ConnectionString among(Map<String, String> entries) {
        Map<String, String> options = new LinkedHashMap<>();
        entries.forEach((name, value) -> put(options, name, value));
        options.keySet().retainAll(KNOWN.keySet());
        options.values().removeIf(String::isEmpty);
        return new ConnectionString(options);
    }

    /// Each server as `host:port`, in the order in which they are tried.
    public List<String> addresses() {
        List<String> hosts =
                List.of(
                        options.getOrDefault("hostaddr", options.getOrDefault("host", ""))
                                .split(",", -1));
        List<String> ports = List.of(options.getOrDefault("port", "").split(",", -1));
        if (hosts.contains("")) {
            throw invalid("a host is missing");
        }
        if (ports.size() != 1 && ports.size() != hosts.size()) {
            throw invalid("the numbers of hosts and ports differ");
        }
        List<String> addresses = new ArrayList<>();
        for (String host : hosts) {
            String written = ports.get(addresses.size() % ports.size());
            int port =
                    written.isEmpty()
                            ? 5432
                            : written.matches(NUMBER) ? Integer.parseInt(written) : 0;
            if (port < 1 || port > 65_535) {
                throw invalid("a port is out of range");
            }
            addresses.add((host.contains(":") ? "[" + host + "]" : host) + ":" + port);
        }
        return addresses;
    }

    /// The name of each of the [#addresses], for certificates and password files.
    public List<String> hostNames() {
        List<String> names =
                List.of(
                        options.getOrDefault("host", options.getOrDefault("hostaddr", ""))
                                .split(",", -1));
        if (names.size() != addresses().size()) {
            throw invalid("the numbers of host names and addresses differ");
        }
        return names;
    }

    /// The connection string without its passwords.
    @Override
    public String toString() {
        return without(SECRETS);
    }

    public String withPasswords() {
        return without(List.of());
    }

    private String without(List<String> omitted) {
        return options.entrySet().stream()
                .filter(each -> !omitted.contains(each.getKey()))
                .map(each -> each.getKey() + "=" + quoted(each.getValue()))
                .collect(Collectors.joining(" "));
    }

    private static String quoted(String value) {
        return value.matches("[^\\s'\\\\]+")
                ? value
                : "'" + value.replaceAll("['\\\\]", "\\\\$0") + "'";
    }

    private static Map<String, String> ofPairs(String text) {
        Map<String, String> options = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int at = 0; at < text.length() && !text.isBlank(); at = pair.end()) {
            if (!pair.region(at, text.length()).lookingAt()) {
                throw invalid("expected name=value at character " + (at + 1));
            }
            put(
                    options,
                    pair.group(1),
                    pair.group(pair.group(2) == null ? 3 : 2).replaceAll("(?s)\\\\(.)", "$1"));
        }
        return options;
    }

    private static Map<String, String> ofUri(String text) {
        ConnectionUri uri = ConnectionUri.parse(text);
        Map<String, String> options = new LinkedHashMap<>();
        options.put("host", String.join(",", uri.hosts()));
        options.put("port", String.join(",", uri.ports()));
        options.put("dbname", uri.database());
        options.put("user", uri.user());
        options.put("password", uri.password());
        for (ConnectionUri.Parameter parameter : uri.parameters()) {
            String value = parameter.value();
            if (value == null) {
                throw invalid("a parameter of the URI has no value");
            }
            if (parameter.name().equals("ssl") && value.equals("true")) {
                options.put("sslmode", "require");
            } else {
                put(options, parameter.name(), value);
            }
        }
        return options;
    }

    /// Sets an option. `requiressl` is the older form of `sslmode`.
    private static void put(Map<String, String> options, String name, String value) {
        if (name.equals("requiressl")) {
            options.put("sslmode", value.startsWith("1") ? "require" : "prefer");
        } else {
            options.put(name, value);
        }
    }

    /// Returns the names of the supported options.
    public static Set<String> optionNames() {
        return KNOWN.keySet();
    }

    /// Throws 42601 for an unsupported option or value.
    public static void check(String name, String value) {
        String pattern = KNOWN.get(name);
        if (pattern == null) {
            Set<String> supported = new TreeSet<>(KNOWN.keySet());
            throw invalid(
                            (UNSUPPORTED.contains(name) ? "\"" + name + "\"" : "an option")
                                    + " is not supported")
                    .withHint("The options are " + String.join(", ", supported) + ".");
        }
        if (name.equals("host") && value.startsWith("/")) {
            throw invalid("Unix-domain sockets are not supported");
        }
        // In `user= password=secret`, the second option is the value of the first.
        boolean hasSecret =
                !SECRETS.contains(name) && (value.contains("password=") || value.contains("://"));
        if (hasSecret || (!value.isEmpty() && !value.matches(pattern))) {
            throw invalid("the value of \"" + name + "\" is not valid");
        }
    }

    static QuorateException invalid(String reason) {
        return new QuorateException(
                ErrorCode.SYNTAX_ERROR, "invalid connection string syntax: " + reason);
    }
}
