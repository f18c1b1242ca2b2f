package io.quorate.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/// Credentials from providers, with one loopback server as S3, STS and a container's agent. The
/// SDK's own chain runs only in a process whose environment names nothing but that server.
final class ProvidedCredentialsTest {
    private static final String OPTION = "--s3-aws-credentials";
    private static final String TOKEN = "hunter2";

    private static final String OF_STS =
            """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>web-id</AccessKeyId><SecretAccessKey>web-secret</SecretAccessKey><SessionToken>web-session</SessionToken>
            <Expiration>2200-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;

    private static final String OF_CONTAINER =
            """
            {"AccessKeyId": "pod-id", "SecretAccessKey": "pod-secret", "Token": "pod-session", "Expiration": "2200-01-01T00:00:00Z"}
            """;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    @TempDir private Path directory;
    private HttpServer server;
    private String endpoint;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        Files.writeString(directory.resolve("token"), TOKEN);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void eachRequestHasTheNewestCredentialsAndNoErrorShowsThem() {
        AtomicInteger renewals = new AtomicInteger();
        AwsCredentialsProvider renewing =
                () -> {
                    int number = renewals.incrementAndGet();
                    return AwsSessionCredentials.create(
                            "id" + number, "secret", "session" + number);
                };
        try (S3Bucket bucket = bucket(renewing)) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> bucket.folders(null))
                        .hasMessageEndingWith("refused *** ***");
            }
        }
        assertThat(requests).containsExactly("s3 id1 session1", "s3 id2 session2");
    }

    @Test
    void aProviderThatFailsIsReportedWithoutItsToken() {
        AwsCredentialsProvider failing =
                () -> {
                    throw new IllegalStateException("bad token " + TOKEN);
                };
        try (S3Bucket bucket = bucket(failing)) {
            assertThatThrownBy(() -> bucket.folders(null))
                    .isInstanceOf(IOException.class)
                    .hasMessageEndingWith("no AWS credentials: bad token ***");
        }
        try (S3Bucket bucket = bucket(() -> AwsSessionCredentials.create("id", "secret", "a\nb"))) {
            assertThatThrownBy(() -> bucket.folders(null)).hasMessageContaining("not ASCII");
        }
        assertThat(requests).isEmpty();
    }

    @Test
    @LongTier
    void aWebIdentityIsUsedOnlyWithTheOption() throws IOException {
        Map<String, String> variables =
                Map.of(
                        "AWS_ROLE_ARN",
                        "arn:aws:iam::123456789012:role/backup",
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        directory.resolve("token").toString());
        assertThat(check(variables)).contains("S3 needs AWS_ACCESS_KEY_ID");
        assertThat(requests).isEmpty();
        String output = check(variables, OPTION);
        assertThat(requests).containsExactly("sts " + TOKEN, "s3 web-id web-session");
        assertThat(output).contains("refused *** ***");
    }

    @Test
    @LongTier
    void aContainerGetsItsCredentialsFromItsAgent() throws IOException {
        Map<String, String> variables =
                Map.of(
                        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                        endpoint + "/container",
                        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
                        directory.resolve("token").toString());
        assertThat(check(variables, OPTION)).contains("refused *** ***");
        assertThat(requests).containsExactly("container " + TOKEN, "s3 pod-id pod-session");
    }

    @Test
    @LongTier
    void withoutAnyIdentityNothingIsRequested() throws IOException {
        assertThat(check(Map.of(), OPTION)).contains("no AWS credentials");
        assertThat(requests).isEmpty();
    }

    private S3Bucket bucket(AwsCredentialsProvider provider) {
        Map<String, String> variables =
                Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", directory.resolve("token").toString());
        return new S3Bucket(
                S3Address.parse("s3://bucket/p", endpoint, "here", true),
                new ProvidedCredentials(provider, variables),
                2);
    }

    /// Returns the output of `quorate restore --check`.
    private String check(Map<String, String> variables, String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(
                        List.of("restore", "--check", "s3://bucket/p", "--s3-endpoint", endpoint));
        arguments.addAll(List.of(options));
        ProcessBuilder builder =
                new ProcessBuilder(
                        NodeProcesses.commandLine(QuorateCommand.class.getName(), arguments));
        // A request for any other host would go to the mock too.
        builder.command()
                .addAll(
                        1,
                        List.of(
                                "-Dhttp.proxyHost=127.0.0.1",
                                "-Dhttps.proxyHost=127.0.0.1",
                                "-Dhttp.proxyPort=" + server.getAddress().getPort(),
                                "-Dhttps.proxyPort=" + server.getAddress().getPort(),
                                "-Dhttp.nonProxyHosts=127.0.0.1"));
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", endpoint);
        environment.put("AWS_ENDPOINT_URL_STS", endpoint);
        // Without a region, the SDK ignores that endpoint and calls the global one.
        environment.put("AWS_REGION", "us-east-1");
        environment.put("AWS_CONFIG_FILE", directory.resolve("none").toString());
        environment.put("AWS_SHARED_CREDENTIALS_FILE", directory.resolve("none").toString());
        environment.putAll(variables);
        byte[] output = builder.redirectErrorStream(true).start().getInputStream().readAllBytes();
        String text = new String(output, StandardCharsets.UTF_8);
        assertThat(text).doesNotContain(TOKEN, "-secret", "-session");
        return text;
    }

    /// As S3, it refuses each request, and repeats its credentials.
    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body =
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String path = exchange.getRequestURI().getPath();
            String authorization =
                    String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            String host = exchange.getRequestHeaders().getFirst("Host");
            if (!endpoint.equals("http://" + host)) {
                requests.add("stray " + host);
                reply(exchange, 403, "no proxy");
            } else if (body.contains("Action=AssumeRoleWithWebIdentity")) {
                requests.add("sts " + body.replaceAll(".*WebIdentityToken=([^&]*).*", "$1"));
                reply(exchange, 200, OF_STS);
            } else if (path.equals("/container")) {
                requests.add("container " + authorization);
                reply(exchange, 200, OF_CONTAINER);
            } else {
                String used =
                        authorization.replaceAll(".*Credential=([^/]*).*", "$1 ")
                                + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token");
                requests.add("s3 " + used);
                reply(
                        exchange,
                        403,
                        "<Error><Code>AccessDenied</Code><Message>refused "
                                + used
                                + "</Message></Error>");
            }
        }
    }

    private static void reply(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
