package io.quorate.server.cli;

import io.quorate.pgwire.ClientTls;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.console.ConsoleApi;
import io.quorate.server.console.RequestGuard;
import io.quorate.server.console.Site;
import io.quorate.server.logging.ProcessLog;
import io.quorate.server.logging.TextLayout;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.tracing.OtlpExporter;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The HTTP port, the log and the export of traces, for the commands that run nodes.
final class MonitoringOptions {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9}) ?(ms|s|min)?");

    @Option(
            names = "--http-host",
            paramLabel = "HOST",
            description =
                    "where it serves the console, metrics and health checks (default: ${DEFAULT-VALUE})",
            defaultValue = "127.0.0.1")
    private String host = "127.0.0.1";

    @Option(
            names = "--http-port",
            paramLabel = "N",
            description = "its port for them (default: the first free one from 8433)")
    private @Nullable Integer port;

    @Option(
            names = "--http-allowed-hosts",
            paramLabel = "NAME",
            split = ",",
            description = "further DNS names by which browsers and Prometheus reach that port")
    private List<String> allowedHosts = new ArrayList<>();

    @Option(names = "--no-http", description = "open no HTTP port")
    private boolean isOff;

    @Option(
            names = "--log-min-duration-statement",
            paramLabel = "TIME",
            description = "log statements that take this long, such as 250ms or 2s (default: none)")
    private @Nullable String slow;

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "text, or json for one object a line (default: ${DEFAULT-VALUE})",
            defaultValue = "text")
    private String logFormat = "text";

    @Option(
            names = "--otlp-endpoint",
            paramLabel = "URL",
            description = "export traces to this OpenTelemetry collector, by OTLP over HTTP")
    private @Nullable URI otlpEndpoint;

    /// Null until a node exports traces.
    private @Nullable OtlpExporter exporter;

    /// Null inside an application that has another logging library.
    private @Nullable ProcessLog log;

    /// Sets the log up, before the command writes to it.
    void openLog(CommandLine command) {
        if (!List.of("text", "json").contains(logFormat)) {
            throw new IllegalStateException("--log-format is text or json, not " + logFormat);
        }
        if (LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.")) {
            log = new ProcessLog();
        }
        if (logFormat.equals("json")) {
            if (log == null) {
                throw new IllegalStateException(
                        "--log-format json needs Logback on the class path");
            }
            log.useJson();
            command.setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        }
    }

    /// Checks the options before anything is changed.
    ///
    /// @param nodes how many take consecutive ports
    /// @param reserved the process's other ports
    void check(int nodes, Collection<Integer> reserved) {
        slowMillis();
        if (otlpEndpoint != null
                && (otlpEndpoint.getHost() == null
                        || otlpEndpoint.getUserInfo() != null
                        || !String.valueOf(otlpEndpoint.getScheme()).matches("https?"))) {
            throw new IllegalStateException(
                    "--otlp-endpoint is a URL without a user, such as http://localhost:4318");
        }
        for (String name : allowedHosts) {
            if (!name.matches("[\\w.-]+")) {
                throw new IllegalStateException(
                        "--http-allowed-hosts takes host names without a port, not \""
                                + name
                                + "\"");
            }
        }
        for (int index = 0; index < nodes && !isOff; index++) {
            int wanted = Addresses.port("--http-port", exactPort(index));
            if (wanted != 0 && reserved.contains(wanted)) {
                throw new IllegalStateException(
                        "--http-port needs a port of its own, not " + wanted);
            }
            Addresses.bindable("--http-host and --http-port", host, wanted);
        }
    }

    /// Null with `--no-http`.
    ///
    /// @param index of the node among the `nodes` of this process
    /// @param names of the node, which requests may use
    /// @param node null until it runs
    @Nullable HttpPort open(
            int index,
            int nodes,
            Collection<Integer> reserved,
            List<String> names,
            SecurityOptions security,
            Supplier<@Nullable NodeMonitor> node)
            throws IOException {
        if (isOff) {
            return null;
        }
        List<String> hosts = new ArrayList<>(allowedHosts);
        hosts.add(host);
        hosts.addAll(names);
        ClientTls tls = security.clientTls();
        RequestGuard guard =
                new RequestGuard(hosts, tls == null ? ClientTls.Plaintext.ANY : tls.plaintext());
        return new HttpPort(
                InetAddress.getByName(host),
                port == null ? HttpPort.defaults(reserved) : new int[] {exactPort(index)},
                tls,
                security.proxies(),
                new Site(guard, node, new ConsoleApi(node)),
                nodes);
    }

    /// Before the node listens.
    void configure(QuorateNode node) {
        node.logStatementsSlowerThan(slowMillis());
        if (log != null) {
            log.showStatementSamples();
            node.monitor().sql().onLogLevel(log::setLevel);
            node.monitor().sql().reportSetting("log_timezone", TextLayout.ZONE.getId());
        }
        if (otlpEndpoint != null) {
            if (exporter == null) {
                exporter = new OtlpExporter(otlpEndpoint);
            }
            node.monitor().sql().exportTracesTo(exporter::export);
        }
    }

    /// After the nodes have stopped.
    void close() {
        if (exporter != null) {
            exporter.close();
        }
    }

    /// Returns the address of the HTTP port; no entry with `--no-http`.
    Map<Exposure.Listener, InetAddress> listeners() throws IOException {
        return isOff ? Map.of() : Map.of(Exposure.Listener.HTTP, InetAddress.getByName(host));
    }

    /// 0 for any.
    private int exactPort(int index) {
        return port == null || port == 0 ? 0 : port + index;
    }

    private long slowMillis() {
        if (slow == null || slow.equals("-1")) {
            return -1;
        }
        Matcher time = DURATION.matcher(slow);
        if (!time.matches()) {
            throw new IllegalStateException(
                    "--log-min-duration-statement is a whole number of ms, s or min, not " + slow);
        }
        long unitMillis =
                "min".equals(time.group(2)) ? 60_000 : "s".equals(time.group(2)) ? 1_000 : 1;
        return Long.parseLong(time.group(1)) * unitMillis;
    }
}
