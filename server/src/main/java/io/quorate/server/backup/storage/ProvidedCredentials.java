package io.quorate.server.backup.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/// Credentials from the AWS SDK's providers, which fetch, cache and renew them.
public final class ProvidedCredentials implements S3Identity {
    /// The variables that name the files of tokens with which the providers identify themselves.
    private static final List<String> TOKEN_FILES =
            List.of("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");

    private static final int TOKEN_BYTES_MAX = 64 << 10;

    /// A request may fail after its credentials were replaced, so some former ones are redacted too.
    private static final int RECENT_MAX = 4;

    private final AwsCredentialsProvider provider;
    private final Map<String, String> environment;
    private final Deque<List<String>> recent = new ArrayDeque<>(); // guarded by this

    ProvidedCredentials(AwsCredentialsProvider provider, Map<String, String> environment) {
        this.provider = provider;
        this.environment = environment;
    }

    /// Uses the SDK's default chain of providers. It contacts nobody before the first request to S3.
    public static ProvidedCredentials ofDefaultChain() {
        return new ProvidedCredentials(
                DefaultCredentialsProvider.builder().build(), System.getenv());
    }

    @Override
    @SuppressWarnings("UnusedException") // A logged cause would show the unredacted message.
    public AwsCredentials forClient() {
        AwsCredentials credentials;
        try {
            credentials = provider.resolveCredentials();
        } catch (RuntimeException failure) {
            throw SdkClientException.create(
                    "no AWS credentials: " + redact(String.valueOf(failure.getMessage())));
        }
        String token =
                credentials instanceof AwsSessionCredentials session ? session.sessionToken() : "";
        // The HTTP client would repeat an invalid header in its error.
        if (!(credentials.accessKeyId() + token).matches("[!-~]+")) {
            throw SdkClientException.create(
                    "the provided AWS access key and session token are not ASCII without spaces");
        }
        remember(List.of(token, credentials.secretAccessKey(), credentials.accessKeyId()));
        return credentials;
    }

    private synchronized void remember(List<String> secrets) {
        if (!recent.contains(secrets)) {
            recent.addFirst(secrets);
            if (recent.size() > RECENT_MAX) {
                recent.removeLast();
            }
        }
    }

    private synchronized List<String> recentSecrets() {
        return recent.stream().flatMap(List::stream).toList();
    }

    @Override
    public String redact(String message) {
        String redacted =
                without(environment.getOrDefault("AWS_CONTAINER_AUTHORIZATION_TOKEN", ""), message);
        for (String variable : TOKEN_FILES) {
            String file = environment.get(variable);
            if (file != null) {
                redacted = without(tokenIn(Path.of(file)), redacted);
            }
        }
        for (String secret : recentSecrets()) {
            redacted = without(secret, redacted);
        }
        return redacted;
    }

    private static String without(String secret, String message) {
        return secret.isBlank() ? message : message.replace(secret.strip(), "***");
    }

    private static String tokenIn(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException _) {
            // The provider reports a file that cannot be read, and then has no token to repeat.
            return "";
        }
    }
}
