package io.quorate.server.backup.storage;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A prefix in a bucket, and the server that has it.
///
/// @param prefix empty, or ends with a slash
/// @param isPathStyle whether requests name the bucket in the path, and not in the host name
public record S3Address(
        URI endpoint, String region, String bucket, String prefix, boolean isPathStyle) {
    private static final Pattern URL =
            Pattern.compile(
                    "s3://([a-zA-Z0-9][\\w.-]{1,62})((?:/(?!\\.\\.?(?:/|$))[\\w.=+-]++)*+)/?");

    /// Throws IllegalArgumentException. No message repeats its input, into which a user may have put a secret.
    public static S3Address parse(String url, String endpoint, String region, boolean isPathStyle) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "an S3 location is s3://BUCKET/PREFIX, of letters, digits and . _ - = +,"
                            + " without credentials or parameters");
        }
        if (!region.matches("[\\w-]{1,63}")) {
            throw new IllegalArgumentException("--s3-region is a name like eu-west-1");
        }
        String path = parts.group(2);
        String prefix = path.isEmpty() ? "" : path.substring(1) + "/";
        return new S3Address(endpointOf(endpoint), region, parts.group(1), prefix, isPathStyle);
    }

    @SuppressWarnings("UnusedException") // The cause's message repeats the input.
    private static URI endpointOf(String text) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException _) {
            throw wrongEndpoint();
        }
        if (!("https".equals(uri.getScheme()) || "http".equals(uri.getScheme()))
                || uri.getHost() == null
                || uri.getPort() > 65_535
                || uri.getRawUserInfo() != null
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw wrongEndpoint();
        }
        return uri;
    }

    private static IllegalArgumentException wrongEndpoint() {
        return new IllegalArgumentException(
                "--s3-endpoint is a URL like https://HOST or http://HOST:PORT, without credentials or parameters");
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}
