package io.quorate.server.backup.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Repeats an S3 request for two minutes after its first transient error. Until the server has
/// answered once, the limit is ten seconds, so that a wrong endpoint fails soon. Thread-safe.
final class S3Retries {
    private static final long TIMEOUT_NANOS = 120_000_000_000L;
    private static final long FIRST_CONTACT_NANOS = 10_000_000_000L;
    private static final long PAUSE_NANOS_MIN = 100_000_000L;
    private static final long PAUSE_NANOS_MAX = 5_000_000_000L;

    private static final Set<String> TRANSIENT_CODES =
            Set.of(
                    "InternalError",
                    "ServiceUnavailable",
                    "SlowDown",
                    "RequestTimeout",
                    "OperationAborted");

    private final LongSupplier nanos;
    private final LongConsumer sleepNanos;
    private volatile boolean hasAnswered;

    S3Retries(LongSupplier nanos, LongConsumer sleepNanos) {
        this.nanos = nanos;
        this.sleepNanos = sleepNanos;
    }

    /// Returns the request's result, or throws its last error.
    <T> T call(Supplier<T> request) {
        Long failedNanos = null;
        for (long pause = PAUSE_NANOS_MIN; ; pause = Math.min(2 * pause, PAUSE_NANOS_MAX)) {
            try {
                T result = request.get();
                hasAnswered = true;
                return result;
            } catch (SdkException failure) {
                if (failure instanceof S3Exception) {
                    hasAnswered = true;
                }
                long now = nanos.getAsLong();
                failedNanos = failedNanos == null ? now : failedNanos;
                if (!isTransient(failure)
                        || now - failedNanos
                                >= (hasAnswered ? TIMEOUT_NANOS : FIRST_CONTACT_NANOS)) {
                    throw failure;
                }
                sleepNanos.accept(pause);
            }
        }
    }

    private static boolean isTransient(SdkException failure) {
        if (failure instanceof S3Exception refused) {
            AwsErrorDetails details = refused.awsErrorDetails();
            int status = refused.statusCode();
            return refused.isThrottlingException()
                    || status == HttpURLConnection.HTTP_CLIENT_TIMEOUT
                    || (status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                            && status <= HttpURLConnection.HTTP_GATEWAY_TIMEOUT
                            && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED)
                    || (details != null && isTransient(String.valueOf(details.errorCode())));
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException
                    || cause instanceof UncheckedIOException
                    || cause instanceof RetryableException
                    || cause instanceof ApiCallAttemptTimeoutException) {
                return true;
            }
        }
        return false;
    }

    /// Whether an error code of S3 asks to repeat the request.
    static boolean isTransient(String code) {
        return TRANSIENT_CODES.contains(code);
    }
}
