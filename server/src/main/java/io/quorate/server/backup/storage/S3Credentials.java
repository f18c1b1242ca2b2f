package io.quorate.server.backup.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/// A static access key. Not a record, whose `toString` would show it.
public final class S3Credentials {
    private static final String ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final int FILE_BYTES_MAX = 64 << 10;

    private static final Pattern LINE =
            Pattern.compile("(" + ID + "|" + SECRET + "|" + TOKEN + ")\\s*=\\s*([\"']?)(.*)\\2");

    private final String id;
    private final String secret;
    private final String token;

    private S3Credentials(Map<String, String> variables, String source) {
        id = variables.getOrDefault(ID, "").strip();
        secret = variables.getOrDefault(SECRET, "").strip();
        token = variables.getOrDefault(TOKEN, "").strip();
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "S3 needs " + ID + " and " + SECRET + " in " + source);
        }
        // The HTTP client would repeat an invalid header in its error.
        if (!(id + token).matches("[!-~]+")) {
            throw new IllegalArgumentException(
                    ID + " and " + TOKEN + " in " + source + " are ASCII without spaces");
        }
    }

    /// Throws IllegalArgumentException if a variable is missing.
    public static S3Credentials of(Map<String, String> environment) {
        return new S3Credentials(environment, "the environment or in --s3-credentials-file");
    }

    /// Reads lines of the form `NAME=value`, with the names of the environment variables.
    public static S3Credentials read(Path file) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
        }
        Map<String, String> variables = new TreeMap<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            Matcher parts = LINE.matcher(line);
            if (parts.matches()) {
                variables.put(parts.group(1), parts.group(3));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IllegalArgumentException(
                        file
                                + ":"
                                + number
                                + ": expected "
                                + ID
                                + "=, "
                                + SECRET
                                + "= or "
                                + TOKEN
                                + "=");
            }
        }
        return new S3Credentials(variables, file.toString());
    }

    AwsCredentials forClient() {
        return token.isEmpty()
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, token);
    }

    /// Some servers repeat parts of a refused request in their error.
    String redact(String message) {
        String redacted = token.isEmpty() ? message : message.replace(token, "***");
        return redacted.replace(secret, "***").replace(id, "***");
    }
}
