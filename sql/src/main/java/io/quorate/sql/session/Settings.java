package io.quorate.sql.session;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView.Setting;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The session's settings. Changes made in a transaction go back with it; LOCAL ones always do.
final class Settings {
    private final Map<String, SettingDefinition> definitions;
    // Their order has no effect.
    private final Map<String, String> startValues = new HashMap<>();
    private final Map<String, String> values = new HashMap<>();

    /// What the transaction changed, as it was before.
    private final Map<String, String> beforeTransaction = new LinkedHashMap<>();

    /// What holds after the commit, where something else was set until then.
    private final Map<String, String> localBefore = new LinkedHashMap<>();

    private boolean inTransaction;
    private long version;

    /// What [#reported()] gave last, for which version.
    private Map<String, String> reported = Map.of();

    private long reportedVersion = -1;

    /// Null after a change.
    private @Nullable StatementSettings forStatements;

    /// What a transaction had changed at a savepoint.
    record Mark(Map<String, String> values, Map<String, String> localBefore) {}

    Settings(Map<String, SettingDefinition> definitions) {
        this.definitions = definitions;
        definitions
                .values()
                .forEach(each -> startValues.put(key(each.name()), each.defaultValue()));
        values.putAll(startValues);
    }

    /// A value given when the session was opened, which RESET goes back to.
    void start(String name, String value) {
        SettingDefinition definition = define(name);
        String accepted = definition.accept(value, require(name, ""));
        startValues.put(key(name), accepted);
        change(key(name), accepted);
    }

    /// As SHOW prints it; null where there is no such setting.
    @Nullable String get(String name) {
        return values.get(key(name));
    }

    String require(String name, String what) {
        String value = get(name);
        if (value == null) {
            throw unknown(name);
        }
        return value.isEmpty() && !what.isEmpty() ? what : value;
    }

    void set(String name, String value, boolean local) {
        SettingDefinition definition = define(name);
        if (!definition.changeable()) {
            throw new QuorateException(
                    ErrorCode.CANT_CHANGE_RUNTIME_PARAM,
                    "parameter \"" + definition.name() + "\" cannot be changed");
        }
        String accepted = definition.accept(value, require(name, ""));
        put(key(name), accepted, local);
    }

    boolean isWithoutEffect(String name) {
        return define(name).rule() == SettingDefinition.Rule.WITHOUT_EFFECT;
    }

    void reset(String name, boolean local) {
        SettingDefinition definition = define(name);
        if (definition.changeable()) {
            put(key(name), startValues.getOrDefault(key(name), definition.defaultValue()), local);
        }
    }

    /// The modes of a running transaction stay.
    void resetAll() {
        for (String name : List.copyOf(values.keySet())) {
            if (!isOfTransaction(name)) {
                reset(name, false);
            }
        }
    }

    static boolean isOfTransaction(String name) {
        return name.equals("transaction_isolation") || name.equals("transaction_read_only");
    }

    StatementSettings forStatements() {
        if (forStatements == null) {
            forStatements = StatementSettings.of(name -> require(name, ""));
        }
        return forStatements;
    }

    /// Grows with every change, so that what is derived from settings can be kept.
    long version() {
        return version;
    }

    void beginTransaction() {
        inTransaction = true;
    }

    void endTransaction(boolean committed) {
        if (inTransaction) {
            inTransaction = false;
            (committed ? localBefore : beforeTransaction).forEach(this::change);
            beforeTransaction.clear();
            localBefore.clear();
        }
    }

    Mark mark() {
        Map<String, String> changed = new HashMap<>();
        beforeTransaction.keySet().forEach(key -> changed.put(key, require(key, "")));
        return new Mark(changed, new HashMap<>(localBefore));
    }

    void rollbackTo(Mark mark) {
        beforeTransaction.forEach(
                (key, before) -> change(key, mark.values().getOrDefault(key, before)));
        localBefore.clear();
        localBefore.putAll(mark.localBefore());
    }

    private void put(String key, String value, boolean local) {
        if (inTransaction) {
            String before = require(key, "");
            beforeTransaction.putIfAbsent(key, before);
            if (local) {
                localBefore.putIfAbsent(key, before);
            } else if (!isOfTransaction(key)) {
                localBefore.remove(key);
            }
        }
        change(key, value);
    }

    /// What is set to what it was leaves the version alone: every BEGIN sets the modes of its transaction.
    private void change(String key, String value) {
        if (!value.equals(values.put(key, value))) {
            version++;
            forStatements = null;
        }
    }

    /// Those that clients are told of, under their proper names. The same map until something changes.
    Map<String, String> reported() {
        if (reportedVersion != version) {
            Map<String, String> now = new LinkedHashMap<>();
            for (SettingDefinition definition : definitions.values()) {
                if (definition.reported()) {
                    now.put(definition.name(), require(definition.name(), ""));
                }
            }
            reported = Collections.unmodifiableMap(now);
            reportedVersion = version;
        }
        return reported;
    }

    /// All, for SHOW ALL and pg_settings.
    List<SettingDefinition> all() {
        return List.copyOf(definitions.values());
    }

    /// As `pg_settings` lists them, by name.
    List<Setting> listed() {
        return all().stream()
                .sorted(Comparator.comparing(definition -> key(definition.name())))
                .map(this::listed)
                .toList();
    }

    private Setting listed(SettingDefinition definition) {
        return new Setting(
                definition.name(),
                require(definition.name(), ""),
                definition.defaultValue(),
                startValues.getOrDefault(key(definition.name()), definition.defaultValue()),
                definition.description(),
                definition.changeable());
    }

    private SettingDefinition define(String name) {
        SettingDefinition definition = definitions.get(key(name));
        if (definition != null) {
            return definition;
        }
        if (name.indexOf('.') > 0) {
            // A name with a dot is the user's own. As in PostgreSQL it stays known, whatever is
            // rolled back.
            values.putIfAbsent(key(name), "");
            return new SettingDefinition(name, "", "", true, false, SettingDefinition.Rule.ANY);
        }
        throw unknown(name);
    }

    private static QuorateException unknown(String name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "unrecognized configuration parameter \"" + name + "\"");
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
