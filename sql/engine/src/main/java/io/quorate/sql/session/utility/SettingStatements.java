package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.region.PlacementOptions;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.placement.StorageClaim;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.session.setting.SearchPath;
import io.quorate.sql.session.setting.SessionRoles;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.tso.api.ClusterMeta;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// SET, RESET, SHOW, and the transaction modes of BEGIN and SET TRANSACTION.
final class SettingStatements {
    private final SessionScope session;
    private final ClusterMeta meta;
    private final Settings settings;
    private final ActiveTransaction active;

    SettingStatements(SessionScope session, ClusterMeta meta) {
        this.meta = meta;
        this.session = session;
        settings = session.settings();
        active = session.transactions().active();
    }

    String set(SessionStatement.Set set) {
        String name = set.name().toLowerCase(Locale.ROOT);

        if (set.local()) {
            session.warnOutsideBlock("SET LOCAL");
        } else if (Settings.TRANSACTION_MODES.contains(name)) {
            session.warnOutsideBlock("SET " + name);
        }
        change(set.name(), valueOf(set), set.local());
        return "SET";
    }

    /// The defaults of a database or role after the SET or RESET of an ALTER statement.
    Map<String, String> changedDefaults(
            Map<String, String> defaults, SessionStatement change, boolean ofDatabase) {
        String name = nameOf(change);
        if (SessionRoles.isRoleSetting(name)) {
            throw DdlErrors.unsupported("a default for \"" + name + "\"", change.position());
        }
        String value = change instanceof SessionStatement.Set set ? valueOf(set) : null;
        String key = name.toLowerCase(Locale.ROOT);
        if (ofDatabase && value != null && TablePlacement.RULE.contains(key)) {
            Map<String, String> changed = new LinkedHashMap<>(defaults);
            changed.put(key, acceptPlacement(key, value));
            return changed;
        }
        if (name.equalsIgnoreCase(LogSettings.STATEMENT)) {
            return withLoggedStatements(defaults, value);
        }
        return changedClauses(defaults, change);
    }

    /// @param value null to reset `log_statement`
    private Map<String, String> withLoggedStatements(
            Map<String, String> defaults, @Nullable String value) {
        String name = LogSettings.STATEMENT;
        if (value != null || defaults.containsKey(name)) {
            settings.authorizeReset(name);
        }
        Map<String, String> changed = new LinkedHashMap<>(defaults);
        changed.compute(name, (_, _) -> ClusterSettings.accept(name, value));
        return changed;
    }

    private String acceptPlacement(String name, String value) {
        return PlacementOptions.acceptSetting(
                name, value, meta, message -> session.warn("01000", message));
    }

    /// The same for the SET clauses of a routine, which may also choose a role.
    Map<String, String> changedClauses(Map<String, String> clauses, SessionStatement change) {
        Map<String, String> changed = new LinkedHashMap<>(clauses);
        String name = nameOf(change);
        String value = change instanceof SessionStatement.Set set ? valueOf(set) : null;
        if (settings.skipsLogSetting(name, value)) {
            return changed;
        }
        if (value != null && SessionRoles.isRoleSetting(name)) {
            session.roles().checkClause(settings.displayName(name), value);
            changed.put(settings.displayName(name), value);
        } else if (value != null) {
            // FROM CURRENT may give a path that set_config() has left as it was written.
            String stored =
                    name.equalsIgnoreCase(SearchPath.SETTING) ? SearchPath.toStored(value) : value;
            changed.put(settings.displayName(name), settings.checkDefault(name, stored));
        } else if (name.equals("all")) {
            changed.keySet().removeIf(settings::mayReset);
        } else if (!name.equalsIgnoreCase(LogSettings.STATEMENT)) {
            settings.authorizeReset(name);
            changed.remove(settings.displayName(name));
        }
        return changed;
    }

    /// What ALTER SYSTEM changes, by the keys of the cluster's settings; a null value resets the setting.
    Map<String, @Nullable String> changedInCluster(SessionStatement change, Catalog catalog) {
        Map<String, @Nullable String> changed = new LinkedHashMap<>();
        String name = nameOf(change).toLowerCase(Locale.ROOT);
        if (change instanceof SessionStatement.Reset && name.equals("all")) {
            catalog.settings().keySet().forEach(each -> changed.put(each, null));
            changed.keySet().removeIf(ClusterDefaults.ALL_ROLES::has);
            changed.keySet().removeIf(StorageClaim::isKey);
            // In PostgreSQL the host rules are no setting, so nobody expects this to lift them.
            changed.remove(HostRules.SETTING);
        } else {
            String value = change instanceof SessionStatement.Set set ? valueOf(set) : null;
            if (value != null && TablePlacement.RULE.contains(name)) {
                value = acceptPlacement(name, value);
            }
            if (ClusterSettings.contains(name) || !settings.takesDefault(name)) {
                changed.put(name, ClusterSettings.accept(name, value));
            } else if (!settings.onlyTunes(name)) {
                changed.put(
                        ClusterDefaults.SYSTEM.keyOf(settings.displayName(name)),
                        value == null ? null : settings.checkDefault(name, value));
            } else if (value != null) {
                // This sends the notice.
                settings.checkDefault(name, value);
            }
        }
        return changed;
    }

    private static String nameOf(SessionStatement change) {
        return switch (change) {
            case SessionStatement.Set set -> set.name();
            case SessionStatement.Reset reset -> reset.name();
            default -> throw Check.unreachable("the parser gives SET or RESET");
        };
    }

    /// Null for DEFAULT.
    private @Nullable String valueOf(SessionStatement.Set set) {
        UnaryOperator<String> written =
                set.name().equalsIgnoreCase("search_path") ? Identifiers::quote : text -> text;
        List<String> parts = new ArrayList<>();
        for (SessionStatement.SettingValue value : set.values()) {
            parts.add(
                    switch (value) {
                        case SessionStatement.SettingValue.Text text -> written.apply(text.text());
                        case SessionStatement.SettingValue.QuotedName quoted ->
                                written.apply(quoted.name());
                        case SessionStatement.SettingValue.Number number -> number.text();
                        case SessionStatement.SettingValue.Interval interval -> hoursOf(interval);
                    });
        }
        return parts.isEmpty() ? null : String.join(", ", parts);
    }

    String reset(String name) {
        if (name.equals("all")) {
            settings.resetAll();
        } else {
            change(name, null, false);
        }
        return "RESET";
    }

    void setTransaction(TransactionStatement.SetTransaction set) {
        if (!set.session()) {
            session.warnOutsideBlock("SET TRANSACTION");
        }
        setModes(set.modes(), set.session());
    }

    /// @param asDefaults whether the modes are for later transactions instead of the current one
    void setModes(TransactionStatement.Modes modes, boolean asDefaults) {
        String prefix = asDefaults ? "default_transaction_" : "transaction_";
        if (modes.isolation() != null) {
            change(prefix + "isolation", modes.isolation().sql(), false);
        }
        if (modes.readOnly() != null) {
            change(prefix + "read_only", modes.readOnly().toString(), false);
        }
        if (modes.deferrable() != null) {
            change(prefix + "deferrable", modes.deferrable().toString(), false);
        }
    }

    /// The current transaction's modes by setting name, for AND CHAIN.
    Map<String, String> modes() {
        Map<String, String> modes = new LinkedHashMap<>();
        Settings.TRANSACTION_MODES.forEach(name -> modes.put(name, settings.require(name)));
        return modes;
    }

    /// @param value null to reset the setting
    void change(String name, @Nullable String value, boolean local) {
        settings.set(
                name,
                value,
                local,
                active.hasSnapshot()
                        ? Settings.Phase.AFTER_FIRST_QUERY
                        : Settings.Phase.BEFORE_FIRST_QUERY);
    }

    List<OutputColumn> showColumns(String name) {
        List<String> columns =
                name.equals("all")
                        ? List.of("name", "setting", "description")
                        : List.of(settings.displayName(name));
        return columns.stream().map(column -> OutputColumn.computed(column, SqlType.TEXT)).toList();
    }

    UtilityResult show(String name) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        if (name.equals("all")) {
            settings.listed()
                    .forEach(each ->
                            rows.add(new Object[] {each.name(), each.shown(), each.description()}));
        } else {
            rows.add(new Object[] {settings.require(name)});
        }
        return new UtilityResult.Rows(rows, "SHOW");
    }

    /// The hours east of Greenwich that an interval tells.
    private String hoursOf(SessionStatement.SettingValue.Interval written) {
        SqlType type = TypeBinder.resolve(written.type());
        Interval interval = (Interval) TypeText.decode(type, written.text(), session.format());
        if (interval.months() != 0 || interval.days() != 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "cannot specify "
                            + (interval.months() != 0 ? "months" : "days")
                            + " in time zone interval");
        }
        return BigDecimal.valueOf(interval.micros())
                .divide(BigDecimal.valueOf(DateTimes.MICROS_PER_HOUR), MathContext.DECIMAL64)
                .toPlainString();
    }
}
