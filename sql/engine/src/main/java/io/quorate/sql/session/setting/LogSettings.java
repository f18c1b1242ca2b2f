package io.quorate.sql.session.setting;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.monitor.MonitorSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Applies the cluster settings for logging on one node. Where the cluster has no value, the node's own option counts. Thread-safe.
public final class LogSettings implements MonitorSettings {
    public static final String LEVEL = "log_min_messages";
    private static final String SLOW = "log_min_duration_statement";
    private static final String RECORDED = "slow_statement_threshold";
    private static final long RECORDED_MILLIS_DEFAULT = 100;
    private static final String LOGGED = "log_slow_and_failed";
    private static final String CONNECTIONS = "log_connections";
    public static final String STATEMENT = "log_statement";
    static final String STATEMENT_DEFAULT = "none";
    private static final ValueRule STATEMENTS = ValueRule.oneOf("none", "ddl", "mod", "all");
    private static final ValueRule LEVELS =
            ValueRule.oneOf(
                            "debug5", "debug4", "debug3", "debug2", "debug1", "info", "notice",
                            "warning", "error", "log", "fatal", "panic")
                    .checkedBy(LogSettings::acceptLevel);
    private static final NumberRule DURATION = new NumberRule(true, "ms", -1, Integer.MAX_VALUE);

    static final List<SettingDefinition> DEFINITIONS =
            List.of(
                    define(LEVEL, "warning", LEVELS),
                    define(SLOW, "-1", DURATION),
                    define(RECORDED, RECORDED_MILLIS_DEFAULT + "ms", DURATION),
                    define(LOGGED, "sample", ValueRule.oneOf("off", "sample", "all")),
                    define(CONNECTIONS, "off", ValueRule.bool()),
                    define(STATEMENT, STATEMENT_DEFAULT, STATEMENTS));

    /// Those that PostgreSQL lets a superuser change for a session, with its rules.
    static final Map<String, ValueRule> OF_SESSIONS =
            Map.of(LEVEL, LEVELS, SLOW, DURATION, STATEMENT, STATEMENTS);

    private final Supplier<@Nullable Catalog> catalog;
    private volatile long ownSlowMillis = -1;
    private volatile long slowMillis = -1;
    private volatile long recordedMillis = RECORDED_MILLIS_DEFAULT;
    private @Nullable Level level; // guarded by this
    private @Nullable Consumer<@Nullable Level> levelListener; // guarded by this

    /// @param catalog gives null until the node has read one
    public LogSettings(Supplier<@Nullable Catalog> catalog) {
        this.catalog = catalog;
    }

    /// Applies the values of the current catalog.
    public synchronized void refresh() {
        String slow = stored(SLOW);
        slowMillis = slow == null ? ownSlowMillis : DURATION.amount(slow);
        String recorded = stored(RECORDED);
        recordedMillis = recorded == null ? RECORDED_MILLIS_DEFAULT : DURATION.amount(recorded);
        String name = stored(LEVEL);
        Level wanted = name == null ? null : levelOf(name);
        if (levelListener != null && wanted != level) {
            level = wanted;
            levelListener.accept(wanted);
        }
    }

    /// @param listener gets each new level, or null after a RESET; it must not block
    public synchronized void onLevel(Consumer<@Nullable Level> listener) {
        levelListener = listener;
        refresh();
    }

    /// False inside an application, which configures logging itself.
    public synchronized boolean appliesLevel() {
        return levelListener != null;
    }

    public void setOwnSlowMillis(long millis) {
        ownSlowMillis = millis;
        refresh();
    }

    @Override
    public long recordedMillis() {
        return recordedMillis;
    }

    @Override
    public Logged logged() {
        String value = stored(LOGGED);
        return value == null ? Logged.SAMPLE : Logged.valueOf(value.toUpperCase(Locale.ROOT));
    }

    @Override
    public long slowMillis() {
        return slowMillis;
    }

    public boolean logsLogins() {
        return "on".equals(stored(CONNECTIONS));
    }

    /// The value of a setting that the cluster leaves to the node; null if the node has no option for it.
    public @Nullable String ownValue(String name) {
        long millis = ownSlowMillis;
        return switch (name) {
            case SLOW -> millis > 0 ? millis + "ms" : Long.toString(millis);
            case LEVEL -> nameOfLevel(LoggerFactory.getLogger("io.quorate"));
            default -> null;
        };
    }

    private @Nullable String stored(String name) {
        Catalog current = catalog.get();
        return current == null ? null : current.settings().get(name);
    }

    private static String nameOfLevel(Logger logger) {
        if (logger.isInfoEnabled()) {
            return logger.isDebugEnabled() ? "debug" : "info";
        }
        return logger.isWarnEnabled() ? "warning" : "error";
    }

    /// Maps PostgreSQL's levels, and the `warn` of QUORATE_LOG. Null for any other word.
    private static @Nullable Level levelOf(String name) {
        return switch (name) {
            case "debug", "debug1", "debug2", "debug3", "debug4", "debug5" -> Level.DEBUG;
            case "info", "notice" -> Level.INFO;
            case "warn", "warning" -> Level.WARN;
            case "error", "log", "fatal", "panic" -> Level.ERROR;
            default -> null;
        };
    }

    private static String acceptLevel(ValueRule.Input input) {
        if (levelOf(input.folded()) == null) {
            throw input.invalid().withHint("Use debug, info, warning or error.");
        }
        return input.folded();
    }

    private static SettingDefinition define(String name, String value, ValueRule rule) {
        return new SettingDefinition(name, value, SettingDefinition.Effect.READ_ONLY, rule);
    }
}
