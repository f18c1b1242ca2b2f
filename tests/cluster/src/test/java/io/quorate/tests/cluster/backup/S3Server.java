package io.quorate.tests.cluster.backup;

import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tools.bank.cluster.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/// The process of an S3 server with one bucket. It listens on loopback only, and sends no telemetry.
final class S3Server implements AutoCloseable {
    static final String BUCKET = "backups";
    static final String REGION = "us-east-1";
    static final String KEY_ID = "test-key-id-4711";
    static final String SECRET = "test-secret-0815";

    private static final String IDENTITIES =
            """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """
                    .formatted(KEY_ID, SECRET);

    private final int port;
    private final Process process;
    private final S3Client client;

    /// S3Proxy, which keeps its objects in memory and needs only a JVM.
    static S3Server s3Proxy(Path data) throws IOException {
        int port = FreePorts.take(1).getFirst();
        String settings =
                """
                s3proxy.endpoint=http://127.0.0.1:%d
                s3proxy.authorization=aws-v4
                s3proxy.identity=%s
                s3proxy.credential=%s
                jclouds.provider=transient-nio2
                jclouds.identity=unused
                jclouds.credential=unused
                """
                        .formatted(port, KEY_ID, SECRET);
        List<String> command =
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        Prerequisite.S3PROXY.require().toString(),
                        "--properties",
                        Files.writeString(data.resolve("s3proxy.conf"), settings).toString());
        return new S3Server(command, port, data);
    }

    static S3Server seaweedFs(Path data) throws IOException {
        Iterator<Integer> ports = FreePorts.take(8).iterator();
        int port = ports.next();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Prerequisite.SEAWEEDFS.require().toString(),
                                "server",
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.telemetry=false",
                                "-dir=" + data,
                                "-master.volumeSizeLimitMB=64",
                                "-volume.max=30",
                                "-volume.preStopSeconds=0",
                                "-s3",
                                "-s3.port.iceberg=0",
                                "-s3.localSocket=s3.sock",
                                "-filer.localSocket=filer.sock",
                                "-s3.config="
                                        + Files.writeString(data.resolve("s3.json"), IDENTITIES),
                                "-s3.port=" + port,
                                "-s3.port.grpc=" + ports.next()));
        for (String part : List.of("master", "volume", "filer")) {
            command.add("-" + part + ".port=" + ports.next());
            command.add("-" + part + ".port.grpc=" + ports.next());
        }
        return new S3Server(command, port, data);
    }

    private S3Server(List<String> command, int port, Path data) throws IOException {
        this.port = port;
        Path log = data.resolve("server.log");
        ProcessBuilder builder = new ProcessBuilder(command).directory(data.toFile());
        builder.environment().clear();
        builder.environment().put("HOME", data.toString());
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        client = clientOf(port);
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            Await.until(
                    "the S3 server stores an object", () -> !process.isAlive() || storesAnObject());
            if (!process.isAlive()) {
                throw new AssertionError("the S3 server has exited");
            }
        } catch (AssertionError failure) {
            close();
            throw new AssertionError(Files.readString(log), failure);
        }
    }

    private static S3Client clientOf(int port) {
        return S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .region(Region.of(REGION))
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(KEY_ID, SECRET)))
                .defaultsMode(DefaultsMode.LEGACY)
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .proxyConfiguration(
                                        ProxyConfiguration.builder()
                                                .useEnvironmentVariablesValues(false)
                                                .useSystemPropertyValues(false)
                                                .build()))
                .build();
    }

    private boolean storesAnObject() {
        try {
            if (client.listBuckets().buckets().isEmpty()) {
                client.createBucket(request -> request.bucket(BUCKET));
            }
            client.putObject(
                    request -> request.bucket(BUCKET).key("ready"), RequestBody.fromString("yes"));
            return true;
        } catch (SdkException notYet) {
            return false;
        }
    }

    int port() {
        return port;
    }

    S3Client client() {
        return client;
    }

    List<String> keys(String prefix) {
        return client
                .listObjectsV2Paginator(request -> request.bucket(BUCKET).prefix(prefix))
                .contents()
                .stream()
                .map(S3Object::key)
                .toList();
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
