package io.quorate.sql.internal;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// The two levels of defaults for all sessions of the cluster. The catalog stores them among the
/// cluster's settings, each under its name with a prefix.
public enum ClusterDefaults {
    /// Set by ALTER SYSTEM.
    SYSTEM("system:"),

    /// Set by ALTER ROLE ALL.
    ALL_ROLES("role:");

    /// The most characters in the names and values of one level. Every session has to hold them.
    private static final int CHARS_MAX = 16 << 10;

    private final String prefix;

    ClusterDefaults(String prefix) {
        this.prefix = prefix;
    }

    /// Whether a key of the cluster's settings belongs to either level.
    public static boolean isKey(String key) {
        return Arrays.stream(values()).anyMatch(level -> level.has(key));
    }

    /// Returns the name of the setting that a key of the cluster's settings stands for.
    public static String nameOf(String key) {
        return isKey(key) ? key.substring(key.indexOf(':') + 1) : key;
    }

    public boolean has(String key) {
        return key.startsWith(prefix);
    }

    public String keyOf(String name) {
        return prefix + name;
    }

    /// Returns this level's defaults among the cluster's settings, sorted by name.
    public Map<String, String> in(Map<String, String> clusterSettings) {
        Map<String, String> defaults = new TreeMap<>();
        clusterSettings.forEach((key, value) -> {
            if (has(key)) {
                defaults.put(nameOf(key), value);
            }
        });
        return defaults;
    }

    /// Throws 54000 if this level's defaults among the cluster's settings are too large.
    public void checkSize(Map<String, String> clusterSettings) {
        long chars =
                in(clusterSettings).entrySet().stream()
                        .mapToLong(each -> (long) each.getKey().length() + each.getValue().length())
                        .sum();
        if (chars > CHARS_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the cluster's defaults would have %d characters, and may have %d"
                                    .formatted(chars, CHARS_MAX))
                    .withHint("Reset some, or set them for a role or a database.");
        }
    }
}
