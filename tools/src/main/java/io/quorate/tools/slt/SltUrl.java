package io.quorate.tools.slt;

import io.quorate.tools.ConnectionUrl;

/// The address of a server in either spelling: `postgresql://user@host:port/db?x=y`, as psql takes
/// it, or JDBC's `jdbc:postgresql://…`.
public final class SltUrl {
    private SltUrl() {}

    /// The JDBC address. Without a user it is `quorate`, without a database the user's name.
    ///
    /// @throws IllegalArgumentException if it is neither of the two
    public static String toJdbc(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            return url;
        }
        ConnectionUrl parsed = ConnectionUrl.parse(url);
        return parsed.toJdbc(parsed.user());
    }
}
