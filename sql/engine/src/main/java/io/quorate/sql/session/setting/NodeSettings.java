package io.quorate.sql.session.setting;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The read-only settings whose values only the program around the engine knows. Thread-safe.
public final class NodeSettings {
    private final Map<String, String> values =
            new ConcurrentHashMap<>(
                    Map.of(
                            "listen_addresses",
                            "",
                            "log_timezone",
                            "UTC",
                            "ssl_cert_file",
                            "",
                            "ssl_key_file",
                            ""));

    public void set(String name, String value) {
        if (values.replace(name, value) == null) {
            throw new IllegalArgumentException(name + " is not a setting of a node");
        }
    }

    /// These settings together with those of one session.
    public Map<String, String> with(Map<String, String> ofSession) {
        Map<String, String> all = new HashMap<>(values);
        all.putAll(ofSession);
        return all;
    }
}
