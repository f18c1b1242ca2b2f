package io.quorate.server.backup.storage;

import io.quorate.common.bytes.ByteSlice;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/// The objects below an [S3Address], by keys relative to its prefix. Every request is idempotent and is retried.
///
/// The client contacts only the given endpoint: it reads no profile, and asks no metadata service for a region.
/// Its credentials come from the [S3Identity] alone.
final class S3Bucket implements AutoCloseable {
    /// The SDK's own second attempt corrects a skewed clock. [S3Retries] waits out an outage.
    private static final int ATTEMPTS_MAX = 2;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /// Ends a stalled upload, for which a socket has no timeout.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

    private final S3Address address;
    private final S3Identity credentials;
    private final int pageKeys;
    private final S3Client client;
    private final S3Retries retries;
    private volatile boolean lacksBatchDelete;

    /// @param pageKeys the most keys that one request lists or deletes
    S3Bucket(S3Address address, S3Identity credentials, int pageKeys) {
        this(
                address,
                credentials,
                pageKeys,
                new S3Retries(System::nanoTime, LockSupport::parkNanos));
    }

    S3Bucket(S3Address address, S3Identity credentials, int pageKeys, S3Retries retries) {
        this.retries = retries;
        this.address = address;
        this.credentials = credentials;
        this.pageKeys = pageKeys;
        client = clientOf(address, credentials);
    }

    /// Uploads carry Content-MD5, since many S3-compatible servers refuse the newer trailing checksums.
    private static S3Client clientOf(S3Address address, S3Identity credentials) {
        ProxyConfiguration jvmProxy =
                ProxyConfiguration.builder()
                        .useEnvironmentVariablesValues(false)
                        .useSystemPropertyValues(false)
                        .build();
        AwsCredentialsProvider provider = credentials::forClient;
        return S3Client.builder()
                .endpointOverride(address.endpoint())
                .region(Region.of(address.region()))
                .credentialsProvider(provider)
                .defaultsMode(DefaultsMode.LEGACY)
                .dualstackEnabled(false)
                .fipsEnabled(false)
                .disableS3ExpressSessionAuth(true)
                .serviceConfiguration(
                        S3Configuration.builder()
                                .pathStyleAccessEnabled(address.isPathStyle())
                                .chunkedEncodingEnabled(false)
                                .build())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .connectionTimeout(CONNECT_TIMEOUT)
                                .socketTimeout(READ_TIMEOUT)
                                .proxyConfiguration(jvmProxy))
                .overrideConfiguration(
                        ClientOverrideConfiguration.builder()
                                .defaultProfileFile(ProfileFile.aggregator().build())
                                .apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                                .retryStrategy(
                                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                .maxAttempts(ATTEMPTS_MAX)
                                                .circuitBreakerEnabled(false)
                                                .build())
                                .build())
                .build();
    }

    /// The first parts of the keys that contain a slash, without it.
    ///
    /// @param after the listing begins after this key; null for all
    List<String> folders(@Nullable String after) throws IOException {
        ListObjectsV2Request request =
                listing("").delimiter("/").startAfter(after == null ? null : keyOf(after)).build();
        return call(
                "list",
                "",
                () ->
                        client.listObjectsV2Paginator(request).commonPrefixes().stream()
                                .map(CommonPrefix::prefix)
                                .map(key ->
                                        key.substring(address.prefix().length(), key.length() - 1))
                                .distinct()
                                .toList());
    }

    /// The sizes of the objects whose keys start with `prefix`, by the rest of their keys.
    Map<String, Long> sizes(String prefix) throws IOException {
        ListObjectsV2Request request = listing(prefix).build();
        int start = keyOf(prefix).length();
        return call(
                "list",
                prefix,
                () -> {
                    Map<String, Long> sizes = new TreeMap<>();
                    for (S3Object object : client.listObjectsV2Paginator(request).contents()) {
                        sizes.put(object.key().substring(start), object.size());
                    }
                    return sizes;
                });
    }

    /// Whether any key starts with `prefix`.
    boolean hasAny(String prefix) throws IOException {
        ListObjectsV2Request request = listing(prefix).build();
        return call(
                "list",
                prefix,
                () -> client.listObjectsV2Paginator(request).contents().iterator().hasNext());
    }

    boolean exists(String key) throws IOException {
        try {
            call(
                    "read",
                    key,
                    () -> client.headObject(head -> head.bucket(address.bucket()).key(keyOf(key))));
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// @param range an HTTP range; null for the whole object
    byte[] get(String key, @Nullable String range) throws IOException {
        GetObjectRequest request =
                GetObjectRequest.builder()
                        .bucket(address.bucket())
                        .key(keyOf(key))
                        .range(range)
                        .build();
        return call("read", key, () -> client.getObject(request, S3Bucket::wholeBody));
    }

    /// A download that breaks off is retried, so that it is not taken for a damaged file.
    private static byte[] wholeBody(GetObjectResponse response, AbortableInputStream body) {
        byte[] bytes;
        try {
            bytes = body.readAllBytes();
        } catch (IOException broken) {
            throw RetryableException.create("the download broke off", broken);
        }
        Long expected = response.contentLength();
        if (expected != null && bytes.length != expected) {
            throw RetryableException.create("the download broke off");
        }
        return bytes;
    }

    /// The object appears whole or not at all.
    void put(String key, ByteSlice value) throws IOException {
        byte[] bytes = value.asReadOnlyArray();
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(address.bucket())
                        .key(keyOf(key))
                        .contentMD5(Md5Utils.md5AsBase64(bytes))
                        .build();
        RequestBody body =
                RequestBody.fromContentProvider(
                        ContentStreamProvider.fromByteArrayUnsafe(bytes),
                        bytes.length,
                        "application/octet-stream");
        call("write", key, () -> client.putObject(request, body));
    }

    /// Deletes the objects whose keys start with `prefix`, one page of the listing at a time.
    void deleteAll(String prefix) throws IOException {
        Iterator<ListObjectsV2Response> pages =
                client.listObjectsV2Paginator(listing(prefix).build()).iterator();
        while (pages.hasNext()) {
            delete(
                    call("list", prefix, pages::next).contents().stream()
                            .map(object -> object.key().substring(address.prefix().length()))
                            .toList());
        }
    }

    /// A missing object is no error.
    void delete(List<String> keys) throws IOException {
        for (int from = 0; from < keys.size(); from += pageKeys) {
            List<String> batch = keys.subList(from, Math.min(keys.size(), from + pageKeys));
            if (lacksBatchDelete || !deleteTogether(batch)) {
                lacksBatchDelete = true;
                for (String key : batch) {
                    deleteOne(key);
                }
            }
        }
    }

    /// False if the server has no DeleteObjects.
    private boolean deleteTogether(List<String> keys) throws IOException {
        List<String> left = new ArrayList<>(keys.stream().map(this::keyOf).toList());
        return call("delete", keys.getFirst(), () -> deleteOnce(left));
    }

    /// Sends one DeleteObjects, and leaves the keys that it did not delete in the list. Throws the
    /// error of such a key, a permanent one if there is any.
    private boolean deleteOnce(List<String> left) {
        List<ObjectIdentifier> objects =
                left.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        DeleteObjectsRequest request =
                DeleteObjectsRequest.builder()
                        .bucket(address.bucket())
                        .delete(delete -> delete.objects(objects).quiet(true))
                        .build();
        Optional<List<S3Error>> answer =
                ifImplemented(() -> client.deleteObjects(request).errors());
        List<S3Error> errors =
                answer.orElse(List.of()).stream()
                        .filter(error -> !"NoSuchKey".equals(error.code()))
                        .toList();
        if (errors.isEmpty()) {
            return answer.isPresent();
        }
        // A server may spell a key differently in its answer. All are then sent again.
        List<String> failed = errors.stream().map(S3Error::key).toList();
        if (left.containsAll(failed)) {
            left.retainAll(failed);
        }
        S3Error worst =
                errors.stream()
                        .filter(error -> !S3Retries.isTransient(String.valueOf(error.code())))
                        .findFirst()
                        .orElse(errors.getFirst());
        throw S3Exception.builder()
                .statusCode(HttpURLConnection.HTTP_OK)
                .awsErrorDetails(
                        AwsErrorDetails.builder()
                                .errorCode(worst.code())
                                .errorMessage(worst.key() + ": " + worst.message())
                                .build())
                .build();
    }

    private static <T> Optional<T> ifImplemented(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (S3Exception refused) {
            AwsErrorDetails details = refused.awsErrorDetails();
            if (refused.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED
                    || refused.statusCode() == HttpURLConnection.HTTP_BAD_METHOD
                    || (details != null && "NotImplemented".equals(details.errorCode()))) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private void deleteOne(String key) throws IOException {
        try {
            call(
                    "delete",
                    key,
                    () ->
                            client.deleteObject(
                                    delete -> delete.bucket(address.bucket()).key(keyOf(key))));
        } catch (NoSuchFileException _) {
            // Some servers report a missing object, as after a retried request.
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private ListObjectsV2Request.Builder listing(String prefix) {
        return ListObjectsV2Request.builder()
                .bucket(address.bucket())
                .prefix(keyOf(prefix))
                .maxKeys(pageKeys);
    }

    private String keyOf(String key) {
        return address.prefix() + key;
    }

    @SuppressWarnings("UnusedException") // A logged cause would show the unredacted message.
    private <T> T call(String verb, String key, Supplier<T> request) throws IOException {
        try {
            return retries.call(request);
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(address + key);
        } catch (S3Exception refused) {
            AwsErrorDetails details = refused.awsErrorDetails();
            String reason = "HTTP " + refused.statusCode();
            if (details != null && details.errorCode() != null) {
                reason += " " + details.errorCode() + ": " + details.errorMessage();
            }
            throw failure(verb, address + key, reason);
        } catch (SdkException failed) {
            throw failure(verb, address + key, String.valueOf(failed.getMessage()));
        }
    }

    private IOException failure(String verb, String url, String reason) {
        return new IOException(
                "cannot "
                        + verb
                        + " "
                        + url
                        + " at "
                        + address.endpoint()
                        + ": "
                        + credentials.redact(reason));
    }
}
