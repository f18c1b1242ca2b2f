package io.quorate.server.cli.admin;

import io.quorate.common.error.QuorateException;
import io.quorate.server.subscription.Connections;
import io.quorate.tools.ConnectionUrl;
import java.util.Map;

/// Lets the `--url` of every command mean what a subscription's connection string means.
public final class LibpqTranslation implements ConnectionUrl.Translation {
    @Override
    public String apply(String jdbcUrl, Map<String, String> environment) {
        try {
            return Connections.translated(jdbcUrl, environment);
        } catch (QuorateException invalid) {
            throw new IllegalArgumentException("--url: " + invalid.message(), invalid);
        }
    }
}
