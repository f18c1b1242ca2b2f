package io.quorate.server.backup.storage;

import software.amazon.awssdk.auth.credentials.AwsCredentials;

/// The source of the credentials with which requests to S3 are signed. Thread-safe.
public interface S3Identity {
    /// Returns the credentials for the next request. Throws an SdkException if there are none.
    AwsCredentials forClient();

    /// Returns the message without secrets. Some servers repeat parts of a refused request in their error.
    String redact(String message);
}
