package io.quorate.server.backup.storage;

import io.quorate.tools.SavedText;
import java.io.IOException;
import java.io.InputStream;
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
public final class S3Credentials implements S3Identity {
    private static final String ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final int FILE_BYTES_MAX = 64 << 10;

    private static final String NAME =
            "(?:export\\s++)?(" + ID + "|" + SECRET + "|" + TOKEN + ")\\s*+=";

    /// A value ends before the next assignment, a comment or the end of the line.
    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    NAME
                            + "(?:\\s*+(?<quote>[\"'])(?<quoted>.*?)\\k<quote>|(?<plain>.*?))(?:$|(?<!\\s)\\s++(?=#|"
                            + NAME
                            + "))",
                    Pattern.CASE_INSENSITIVE);

    /// An unquoted secret on a line of its own, as 0.3.0 reads it: `#word` is a part of the value.
    private static final Pattern WHOLE_SECRET =
            Pattern.compile(SECRET + "\\s*+=\\s*+(?![\"']|.*\\s(?:#\\s|(?i:AWS_)))(.*)");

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

    /// Reads assignments of the environment variables, with or without `export` and quotes. Nothing is expanded.
    public static S3Credentials read(Path file) throws IOException {
        Map<String, String> variables = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        int number = 0;
        for (String line : textOf(file).lines().toList()) {
            number++;
            String rest = line.strip();
            Matcher whole = WHOLE_SECRET.matcher(rest);
            if (whole.matches()) {
                variables.put(SECRET, whole.group(1));
                continue;
            }
            while (!rest.isEmpty() && !rest.startsWith("#")) {
                Matcher parts = ASSIGNMENT.matcher(rest);
                if (!parts.lookingAt()) {
                    throw new IllegalArgumentException(
                            "%s:%d: expected %s=, %s= or %s="
                                    .formatted(file, number, ID, SECRET, TOKEN));
                }
                variables.put(
                        parts.group(1),
                        parts.group(parts.group("quote") == null ? "plain" : "quoted"));
                rest = rest.substring(parts.end());
            }
        }
        return new S3Credentials(variables, file.toString());
    }

    /// Accepts the byte order marks of Windows editors, and the no-break spaces of text copied from a web page.
    private static String textOf(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        if (bytes.length > FILE_BYTES_MAX) {
            throw new IllegalArgumentException(file + ": a credentials file has at most 64 KiB");
        }
        return switch (SavedText.decode(bytes)) {
            case SavedText.Decoded(String text) -> text.replace('\u00a0', ' ');
            case SavedText.Unreadable(int line, String reason) ->
                    throw new IllegalArgumentException(file + ":" + line + ": " + reason);
        };
    }

    @Override
    public AwsCredentials forClient() {
        return token.isEmpty()
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, token);
    }

    @Override
    public String redact(String message) {
        String redacted = token.isEmpty() ? message : message.replace(token, "***");
        return redacted.replace(secret, "***").replace(id, "***");
    }
}
