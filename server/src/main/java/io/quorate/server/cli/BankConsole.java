package io.quorate.server.cli;

import io.quorate.pgwire.ClientTls;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.server.console.Json;
import io.quorate.server.console.RequestGuard;
import io.quorate.server.console.Site;
import io.quorate.server.net.http.Request;
import io.quorate.server.net.http.Response;
import io.quorate.tools.bank.BankConfig.Outage;
import io.quorate.tools.bank.DemoNodes;
import io.quorate.tools.bank.LiveBank;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The console of the bank demo. The demo's own process serves it on loopback, so it outlives any node. It answers
/// for the bank page and passes the requests of the other pages to a node that is up.
final class BankConsole implements DemoNodes.Console {
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(4);

    private final LiveBank bank;
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();
    private final HttpPort port;

    /// Takes the first of the ports that is free.
    BankConsole(LiveBank bank, int[] ports) {
        this.bank = bank;
        Site site =
                new Site(
                        new RequestGuard(List.of(), ClientTls.Plaintext.ANY),
                        () -> null,
                        this::answer);
        try {
            port =
                    new HttpPort(
                            InetAddress.getLoopbackAddress(),
                            ports,
                            null,
                            ProxyProtocol.NONE,
                            site,
                            1);
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
    }

    @Override
    public String url() {
        return port.url();
    }

    @Override
    public void close() {
        port.close();
        client.shutdownNow();
    }

    private Response answer(Request request) {
        return switch (request.method() + " " + request.path()) {
            case "GET /api/session" -> Json.ok(Map.of("demo", true, "monitor", true));
            case "GET /api/bank" -> Json.ok(bank.state());
            case "POST /api/bank/outage" -> disrupt(request);
            case "POST /api/bank/repair" -> repair(request);
            case "POST /api/bank/finish" -> {
                bank.finish();
                yield Json.ok(Map.of());
            }
            case "GET /api/overview",
                    "GET /api/regions",
                    "GET /api/sizes",
                    "GET /api/jobs",
                    "POST /api/cancel-job",
                    "GET /api/events",
                    "GET /api/statements",
                    "GET /api/history",
                    "GET /api/slow-statements",
                    "GET /api/hot-spots",
                    "GET /api/traces",
                    "GET /api/spans",
                    "GET /api/transactions" ->
                    forward(request);
            default -> Response.text(404, "not found");
        };
    }

    private Response disrupt(Request request) {
        String kind = Json.field(request, "kind");
        String node = Objects.requireNonNullElse(Json.field(request, "node"), "");
        Outage outage =
                Stream.of(Outage.values())
                        .filter(each -> each.name().equals(kind))
                        .findAny()
                        .orElse(null);
        if (outage == null || !isNode(node)) {
            return Response.text(
                    400,
                    "send a JSON object with a node's number and a kind, one of "
                            + List.of(Outage.values()));
        }
        return bank.disrupt(outage, Integer.parseInt(node))
                ? Json.ok(Map.of())
                : Response.text(
                        409, "this node or too many others have an outage, or the run is over");
    }

    /// Repairs the node that the request names, or all if it names none.
    private Response repair(Request request) {
        String node = Json.field(request, "node");
        if (node == null) {
            IntStream.rangeClosed(1, bank.nodeCount()).forEach(bank::repair);
        } else if (isNode(node)) {
            bank.repair(Integer.parseInt(node));
        } else {
            return Response.text(400, "node is a number from 1 to " + bank.nodeCount());
        }
        return Json.ok(Map.of());
    }

    private boolean isNode(String text) {
        return text.matches("[1-9]") && Integer.parseInt(text) <= bank.nodeCount();
    }

    private Response forward(Request request) {
        String query =
                request.query().entrySet().stream()
                        .map(parameter ->
                                encoded(parameter.getKey()) + "=" + encoded(parameter.getValue()))
                        .collect(Collectors.joining("&"));
        URI uri =
                URI.create(
                        "http://127.0.0.1:" + bank.liveHttpPort() + request.path() + "?" + query);
        try {
            HttpResponse<byte[]> reply =
                    client.send(
                            HttpRequest.newBuilder(uri)
                                    .method(
                                            request.method(),
                                            HttpRequest.BodyPublishers.ofString(request.body()))
                                    .header("Content-Type", request.header("content-type"))
                                    .timeout(NODE_TIMEOUT)
                                    .build(),
                            HttpResponse.BodyHandlers.ofByteArray());
            return Response.of(
                    reply.statusCode(),
                    reply.headers().firstValue("Content-Type").orElse("text/plain"),
                    reply.body());
        } catch (IOException silent) {
            return Response.text(503, "the node does not answer");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Response.text(503, "the demo is ending");
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
