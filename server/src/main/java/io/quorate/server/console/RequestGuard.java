package io.quorate.server.console;

import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.net.http.Request;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the pages of other sites from using a visitor's browser to reach this port. Each check returns why it refuses
/// a request, or null.
public final class RequestGuard {
    private static final Pattern HOST =
            Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(:\\d{1,5})?");
    private static final Pattern IP_ADDRESS = Pattern.compile("\\[.*|\\d{1,3}(\\.\\d{1,3}){3}");

    private final Set<String> names;
    private final Plaintext plaintext;

    /// @param names by which the port may be reached, besides `localhost` and IP addresses
    /// @param plaintext who may use the console without TLS
    public RequestGuard(Collection<String> names, Plaintext plaintext) {
        this.names = names.stream().map(RequestGuard::folded).collect(Collectors.toSet());
        this.plaintext = plaintext;
    }

    /// A site can point its own name at this machine (DNS rebinding), but it cannot be served under an IP address or
    /// one of our names.
    @Nullable String checkHost(Request request) {
        Matcher host = HOST.matcher(folded(request.header("host")));
        boolean isKnown =
                host.matches()
                        && (host.group(1).equals("localhost")
                                || IP_ADDRESS.matcher(host.group(1)).matches()
                                || names.contains(host.group(1)));
        return isKnown
                ? null
                : "unknown Host; use an IP address, or start the node with --http-allowed-hosts NAME";
    }

    /// The scheme is not compared, because a proxy may end TLS.
    @Nullable String checkOrigin(Request request) {
        String origin = folded(request.header("origin"));
        String host = folded(request.header("host"));
        boolean isOwn =
                Set.of("", "http://" + host, "https://" + host).contains(origin)
                        && Set.of("", "none", "same-origin")
                                .contains(request.header("sec-fetch-site"));
        return isOwn ? null : "requests from other origins are refused";
    }

    @Nullable String checkEncryption(Request request) {
        boolean isAdmitted = request.origin().isEncrypted() || plaintext.admits(request.origin());
        return isAdmitted ? null : "the console needs TLS from your address; use https://";
    }

    private static String folded(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
