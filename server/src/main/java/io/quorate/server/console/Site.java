package io.quorate.server.console;

import io.quorate.server.monitor.MetricsPage;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.net.http.Request;
import io.quorate.server.net.http.Response;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Routes the requests of an HTTP port. Health checks are open to all, metrics need a known Host, and the console also
/// needs TLS where SQL does. Its API checks the origin and the login.
public final class Site implements Function<Request, Response> {
    /// With Trusted Types required and no policy allowed, the browser refuses to parse any string as markup.
    private static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                            + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                            + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                            + " trusted-types 'none'",
                    "X-Content-Type-Options",
                    "nosniff",
                    "Cross-Origin-Resource-Policy",
                    "same-origin",
                    "Referrer-Policy",
                    "same-origin",
                    "Cache-Control",
                    "no-store");

    private final RequestGuard guard;
    private final Supplier<@Nullable NodeMonitor> node;
    private final Function<Request, Response> api;
    private final MetricsPage metrics = new MetricsPage();

    /// @param node null while it starts or waits for its cluster
    /// @param api answers the paths under `/api/`
    public Site(
            RequestGuard guard,
            Supplier<@Nullable NodeMonitor> node,
            Function<Request, Response> api) {
        this.guard = guard;
        this.node = node;
        this.api = api;
    }

    @Override
    public Response apply(Request request) {
        return route(request).with(HEADERS);
    }

    private Response route(Request request) {
        String path = request.path();
        boolean isApi = path.startsWith("/api/");
        // HAProxy checks with OPTIONS unless it is told otherwise.
        boolean isCheck = path.startsWith("/health/") && request.method().equals("OPTIONS");
        if (!isApi
                && !isCheck
                && !request.method().equals("GET")
                && !request.method().equals("HEAD")) {
            return Response.text(405, "use GET").with("Allow", "GET, HEAD");
        }
        if (path.equals("/health/live")) {
            return Response.text(200, "live");
        }
        if (path.equals("/health/ready")) {
            return check("ready", NodeMonitor::whyNotReady);
        }
        if (path.equals("/health/primary")) {
            return check("primary", NodeMonitor::whyNotPrimary);
        }
        String refusal = guard.checkHost(request);
        if (refusal == null && path.equals("/metrics")) {
            return metrics.render(node.get(), request.header("accept"));
        }
        if (refusal == null) {
            refusal = guard.checkEncryption(request);
        }
        if (refusal == null && isApi) {
            refusal = guard.checkOrigin(request);
        }
        if (refusal != null) {
            return Response.text(403, refusal);
        }
        return isApi ? api.apply(request) : Assets.get(path);
    }

    private Response check(String state, Function<NodeMonitor, @Nullable String> whyNot) {
        NodeMonitor running = node.get();
        String problem = running == null ? ConsoleApi.STARTING : whyNot.apply(running);
        return problem == null
                ? Response.text(200, state)
                : Response.text(503, "not " + state + ": " + problem);
    }
}
