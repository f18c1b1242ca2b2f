package io.quorate.sql.session.setting;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.internal.ClusterDefaults;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings that the catalog has for one session, at the levels of the cluster, its database
/// and the role that logged in. For the session's thread.
///
/// The defaults of ALTER SYSTEM and `log_statement` follow the catalog while the session is open.
/// The other defaults are read once.
public final class StoredSettings {
    /// The settings on which the results of expressions depend. An application's own have a dot.
    private static final Pattern OF_EXPRESSIONS =
            Pattern.compile(
                    "(?i)TimeZone|DateStyle|IntervalStyle|bytea_output|lc_monetary|default_text_search_config|search_path|.*\\..*");

    private static final String STATEMENT_OF_SYSTEM =
            ClusterDefaults.SYSTEM.keyOf(LogSettings.STATEMENT);
    private static final String STATEMENT_OF_ALL_ROLES =
            ClusterDefaults.ALL_ROLES.keyOf(LogSettings.STATEMENT);

    private final Supplier<Catalog> catalog;
    private final RoleDescriptor login;
    private final long database;
    private final boolean isInternal;

    /// The defaults of ALTER SYSTEM that the session has.
    private Map<String, String> followed = Map.of();

    /// The last catalog version with which `followed` was compared.
    private long followedVersion = -1;

    /// The value of `log_statement` in the catalog version `loggedVersion`. Every statement reads it.
    private @Nullable Value logged;

    private long loggedVersion = -1;

    /// A stored value, and the level that has it.
    public record Value(String text, SettingSource source) {}

    /// @param catalog gives the newest committed catalog
    /// @param isInternal whether the session does Quorate's own work. It then takes only those of
    ///     the cluster's defaults that [expressions depend on][#affectsExpressions]
    public StoredSettings(
            Supplier<Catalog> catalog, RoleDescriptor login, long database, boolean isInternal) {
        this.catalog = catalog;
        this.login = login;
        this.database = database;
        this.isInternal = isInternal;
    }

    public static boolean affectsExpressions(String name) {
        return OF_EXPRESSIONS.matcher(name).matches();
    }

    /// Returns the values of each level, beginning with the level that the others override.
    public Map<SettingSource, Map<String, String>> levels() {
        return levels(catalog.get(), login);
    }

    /// Gives a new session its defaults.
    public void start(Settings settings) {
        levels().forEach((source, values) ->
                values.forEach((name, value) -> {
                    if (source != SettingSource.SYSTEM && !ClusterSettings.contains(name)) {
                        settings.startStored(name, value, source);
                    }
                }));
        follow(settings);
    }

    /// Applies what ALTER SYSTEM has changed since the last call. The session is between transactions.
    public void follow(Settings settings) {
        Catalog now = catalog.get();
        if (now.version() != followedVersion) {
            followedVersion = now.version();
            Map<String, String> defaults = withPath(defaults(ClusterDefaults.SYSTEM, now), now);
            if (!defaults.equals(followed)) {
                followed = defaults;
                settings.replaceSystemDefaults(defaults);
            }
        }
    }

    /// Returns the session's value of one of the [ClusterSettings], or null if none is stored.
    public @Nullable Value ofCluster(String name) {
        Catalog now = catalog.get();
        if (name.equals(LogSettings.STATEMENT)) {
            if (now.version() != loggedVersion) {
                logged = loggedStatementsIn(now);
                loggedVersion = now.version();
            }
            return logged;
        }
        String text = ClusterSettings.valueOf(name, now, database);
        if (text == null) {
            return null;
        }
        boolean isOwn = text.equals(ofDatabase(now).get(name));
        return new Value(text, isOwn ? SettingSource.DATABASE : SettingSource.SYSTEM);
    }

    /// A session whose role was dropped keeps the values that the role had at the login.
    private @Nullable Value loggedStatementsIn(Catalog now) {
        RoleDescriptor role = RoleDirectory.find(now.schema(Catalog.SHARED), login.oid());
        RoleDescriptor current = Objects.requireNonNullElse(role, login);
        Value found = over(null, now.settings(), LogSettings.STATEMENT, SettingSource.SYSTEM);
        found = over(found, now.settings(), STATEMENT_OF_SYSTEM, SettingSource.SYSTEM);
        found = over(found, now.settings(), STATEMENT_OF_ALL_ROLES, SettingSource.ALL_ROLES);
        found = over(found, ofDatabase(now), LogSettings.STATEMENT, SettingSource.DATABASE);
        found = over(found, current.settingsIn(0), LogSettings.STATEMENT, SettingSource.ROLE);
        return over(
                found,
                current.settingsIn(database),
                LogSettings.STATEMENT,
                SettingSource.ROLE_IN_DATABASE);
    }

    /// Returns the value that a level has under a key, or else the value of the levels below.
    private static @Nullable Value over(
            @Nullable Value below, Map<String, String> level, String key, SettingSource source) {
        String text = level.get(key);
        return text == null ? below : new Value(text, source);
    }

    private Map<SettingSource, Map<String, String>> levels(Catalog now, RoleDescriptor role) {
        Map<SettingSource, Map<String, String>> levels = new EnumMap<>(SettingSource.class);
        levels.put(SettingSource.SYSTEM, defaults(ClusterDefaults.SYSTEM, now));
        levels.put(SettingSource.ALL_ROLES, defaults(ClusterDefaults.ALL_ROLES, now));
        levels.put(SettingSource.DATABASE, ofDatabase(now));
        levels.put(SettingSource.ROLE, role.settingsIn(0));
        levels.put(SettingSource.ROLE_IN_DATABASE, role.settingsIn(database));
        levels.replaceAll((_, level) -> withPath(level, now));
        return levels;
    }

    /// Returns a level with the value that its stored `search_path` stands for.
    private Map<String, String> withPath(Map<String, String> level, Catalog now) {
        Map<String, String> values = new LinkedHashMap<>(level);
        values.computeIfPresent(
                SearchPath.SETTING, (_, path) -> SearchPath.ofStored(path, now.schema(database)));
        return values;
    }

    private Map<String, String> ofDatabase(Catalog now) {
        DatabaseDescriptor found = now.database(database);
        return found == null ? Map.of() : found.settings();
    }

    private Map<String, String> defaults(ClusterDefaults level, Catalog now) {
        Map<String, String> defaults = level.in(now.settings());
        if (isInternal) {
            defaults.keySet()
                    .removeIf(name -> !affectsExpressions(name) && !ClusterSettings.contains(name));
        }
        return defaults;
    }
}
