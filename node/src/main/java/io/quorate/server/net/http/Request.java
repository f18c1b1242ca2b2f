package io.quorate.server.net.http;

import io.quorate.sql.internal.login.ClientOrigin;
import java.net.InetSocketAddress;
import java.util.Map;

/// A complete HTTP request.
///
/// @param path decoded, without the query
/// @param query the first value of each parameter
/// @param headers by lower-case name; repeated ones are joined by commas
public record Request(
        String method,
        String path,
        Map<String, String> query,
        Map<String, String> headers,
        String body,
        ClientOrigin origin) {

    /// The client's address, also behind a listed proxy.
    public InetSocketAddress remote() {
        return origin.address();
    }

    /// Empty if it was not sent.
    public String header(String lowerCaseName) {
        return headers.getOrDefault(lowerCaseName, "");
    }

    /// Leaves out the headers and the body, which hold credentials.
    @Override
    public String toString() {
        return method + " " + path;
    }
}
