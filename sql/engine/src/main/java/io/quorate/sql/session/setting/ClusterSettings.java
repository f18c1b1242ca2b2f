package io.quorate.sql.session.setting;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.internal.LoginThrottle;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.txn.internal.AgeLimit;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings that hold for the whole cluster. ALTER SYSTEM stores them in the catalog, and sessions can only read them.
public final class ClusterSettings {

    private static final String HISTORY_RETENTION = "history_retention";

    /// The outcome of a commit can be asked for ten minutes, so no less is kept.
    private static final NumberRule RETENTION = new NumberRule(true, "s", 600, 30 * 86_400);

    private static final NumberRule AGE =
            new NumberRule(true, "s", AgeLimit.SECONDS_MIN, 365 * 86_400);

    private static final String COPY_RATE = "replica_copy_rate";
    private static final long COPY_MEGABYTES_DEFAULT = 64;
    private static final NumberRule RATE = new NumberRule(true, "MB", 1, 1 << 20);

    private static final NumberRule REPLICAS = new NumberRule(true, "", 3, Integer.MAX_VALUE);

    /// By lower-case name.
    static final Map<String, SettingDefinition> ALL =
            Stream.concat(
                            Stream.of(
                                    define(HISTORY_RETENTION, "10min", RETENTION),
                                    define(HostRules.SETTING, "", ValueRule.hostRules()),
                                    define(LoginThrottle.SETTING, "on", ValueRule.bool()),
                                    define(AgeLimit.SETTING, "1d", AGE),
                                    define(COPY_RATE, COPY_MEGABYTES_DEFAULT + "MB", RATE),
                                    define(TablePlacement.REPLICAS, "3", REPLICAS),
                                    define(
                                            TablePlacement.REPLICA_ZONES,
                                            "",
                                            ValueRule.Input::value),
                                    define(TablePlacement.LEADER_ZONE, "", ValueRule.Input::value)),
                            LogSettings.DEFINITIONS.stream())
                    .collect(Collectors.toUnmodifiableMap(SettingDefinition::name, each -> each));

    private ClusterSettings() {}

    private static SettingDefinition define(String name, String value, ValueRule rule) {
        return new SettingDefinition(name, value, SettingDefinition.Effect.READ_ONLY, rule);
    }

    /// Checks a change, and returns the value in its normal form.
    ///
    /// @param name in lower case
    /// @param value null for the default
    public static @Nullable String accept(String name, @Nullable String value) {
        SettingDefinition definition = ALL.get(name);
        if (definition == null) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "ALTER SYSTEM is not supported for parameter \"" + name + "\"")
                    .withHint(
                            "It changes the defaults of session settings, and %s."
                                    .formatted(String.join(", ", new TreeSet<>(ALL.keySet()))));
        }
        return value == null
                ? null
                : definition
                        .rule()
                        .accept(new ValueRule.Input(name, value, definition.defaultValue()));
    }

    /// The value for the sessions of a database; null for the default. Only the placement rule can be set for one database.
    public static @Nullable String valueOf(String name, Catalog catalog, long databaseOid) {
        DatabaseDescriptor database = catalog.database(databaseOid);
        String own = database == null ? null : database.settings().get(name);
        return own == null || own.isEmpty() ? catalog.settings().get(name) : own;
    }

    /// Whether a setting of a database is one of these, and so no default of its sessions.
    public static boolean contains(String name) {
        return ALL.containsKey(name);
    }

    /// The [AgeLimit].
    ///
    /// @param catalog null before the node has read one
    public static long transactionAgeSecondsMax(@Nullable Catalog catalog) {
        String value = catalog == null ? null : catalog.settings().get(AgeLimit.SETTING);
        return value == null ? AgeLimit.DEFAULT_SECONDS : AGE.amount(value);
    }

    /// How fast a node sends snapshots.
    ///
    /// @param catalog null before the node has read one
    public static long replicaCopyBytesPerSecond(@Nullable Catalog catalog) {
        String value = catalog == null ? null : catalog.settings().get(COPY_RATE);
        return (value == null ? COPY_MEGABYTES_DEFAULT : RATE.amount(value)) << 20;
    }

    /// For how long old versions are to be kept; 0 if that is left to the collector's default.
    public static long historyRetentionMillis(Catalog catalog) {
        String value = catalog.settings().get(HISTORY_RETENTION);
        return value == null ? 0 : RETENTION.amount(value) * 1_000;
    }
}
