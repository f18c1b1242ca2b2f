package io.quorate.sql.session.setting;

import io.quorate.sql.api.ClientLimits;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The settings whose values only the program around the engine knows. Thread-safe.
public final class NodeSettings {
    private final Map<String, String> values =
            new ConcurrentHashMap<>(
                    Map.of(
                            "listen_addresses",
                            "",
                            "log_timezone",
                            "UTC",
                            "ssl_ca_file",
                            "",
                            "ssl_cert_file",
                            "",
                            "ssl_key_file",
                            ""));

    private final ClientLimits limits;
    private final LogSettings log;

    public NodeSettings(ClientLimits limits, LogSettings log) {
        this.limits = limits;
        this.log = log;
    }

    /// Returns this node's own value of a logging setting, or null if it has none.
    public @Nullable String ownValue(String name) {
        return log.ownValue(name);
    }

    public void set(String name, String value) {
        if (values.replace(name, value) == null) {
            throw new IllegalArgumentException(name + " is not a setting of a node");
        }
    }

    /// Describes a setting that [#with] returns.
    static SettingDefinition define(String name, String value) {
        ValueRule rule =
                switch (name) {
                    case "max_connections" -> NumberRule.count(1, SettingCatalog.PROCESSES_MAX);
                    case "superuser_reserved_connections" ->
                            NumberRule.count(0, SettingCatalog.PROCESSES_MAX);
                    // A session without a socket has port 0.
                    case "port" -> NumberRule.count(value.equals("0") ? 0 : 1, 65_535);
                    case "ssl" -> ValueRule.bool();
                    default -> ValueRule.Input::value;
                };
        return new SettingDefinition(name, value, SettingDefinition.Effect.READ_ONLY, rule);
    }

    /// These settings together with those of one session.
    public Map<String, String> with(Map<String, String> ofSession) {
        Map<String, String> all = new HashMap<>(values);
        all.put("max_connections", Integer.toString(limits.connectionsMax()));
        all.put("superuser_reserved_connections", Integer.toString(limits.superuserConnections()));
        all.putAll(ofSession);
        return all;
    }
}
