package io.quorate.server.cli.backup;

import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.ProvidedCredentials;
import io.quorate.server.backup.storage.S3Address;
import io.quorate.server.backup.storage.S3Credentials;
import io.quorate.server.backup.storage.S3Identity;
import io.quorate.server.backup.storage.S3Storage;
import io.quorate.server.security.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How a location of backups is reached and encrypted. Secrets come only from files and the environment: a command
/// line is visible to every user of the machine.
final class LocationOptions {
    private static final String DEFAULT_REGION = "us-east-1";

    @Option(
            names = "--backup-key-file",
            paramLabel = "FILE",
            description =
                    "keys of encrypted backups, one on each line as 64 hexadecimal digits; the first encrypts")
    private @Nullable Path keyFile;

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "the server of an s3:// location, such as https://s3.example.com")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "NAME",
            description = "the bucket's region (default: " + DEFAULT_REGION + ")")
    private @Nullable String region;

    @Option(
            names = "--s3-credentials-file",
            paramLabel = "FILE",
            description =
                    "lines that set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default: those variables)")
    private @Nullable Path credentialsFile;

    @Option(
            names = "--s3-aws-credentials",
            description =
                    "take credentials from the AWS SDK's providers: variables, web identity, profiles, container or instance")
    private boolean usesProviders;

    @Option(
            names = "--s3-virtual-host",
            description = "name the bucket in the host name instead of the path")
    private boolean isVirtualHost;

    /// Shared by all locations, so that credentials are fetched only when they expire.
    private @Nullable ProvidedCredentials provided; // guarded by this

    boolean isGiven() {
        return keyFile != null || hasS3Option();
    }

    /// Reads the keys and credentials. Contacts no server.
    ///
    /// @param location a directory or an s3:// URL
    BackupLocation open(String location) throws IOException {
        BackupKeys keys = keyFile == null ? BackupKeys.NONE : BackupKeys.read(secret(keyFile));
        if (!location.matches("(?s)[a-zA-Z][a-zA-Z0-9+]+://.*")) {
            if (hasS3Option()) {
                throw new IllegalArgumentException(
                        "the --s3 options need a location like s3://BUCKET/PREFIX");
            }
            return new BackupLocation(new DirectoryStorage(Path.of(location)), keys);
        }
        if (!location.startsWith("s3://")) {
            throw new IllegalArgumentException(
                    "a location of backups is a directory or s3://BUCKET/PREFIX");
        }
        if (endpoint == null) {
            throw new IllegalArgumentException("an s3:// location needs --s3-endpoint");
        }
        S3Address address =
                S3Address.parse(
                        location,
                        endpoint,
                        Objects.requireNonNullElse(region, DEFAULT_REGION),
                        !isVirtualHost);
        return new BackupLocation(new S3Storage(address, identity()), keys);
    }

    private synchronized S3Identity identity() throws IOException {
        if (!usesProviders) {
            return credentialsFile == null
                    ? S3Credentials.of(System.getenv())
                    : S3Credentials.read(secret(credentialsFile));
        }
        if (credentialsFile != null) {
            throw new IllegalArgumentException(
                    "give either --s3-credentials-file or --s3-aws-credentials");
        }
        if (provided == null) {
            provided = ProvidedCredentials.ofDefaultChain();
        }
        return provided;
    }

    /// Returns a file of secrets, or throws if it is open to other users.
    private static Path secret(Path file) throws IOException {
        SecretFiles.requirePrivate(file);
        return file;
    }

    private boolean hasS3Option() {
        return endpoint != null
                || region != null
                || credentialsFile != null
                || usesProviders
                || isVirtualHost;
    }
}
