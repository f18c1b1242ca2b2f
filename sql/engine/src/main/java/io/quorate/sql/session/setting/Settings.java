package io.quorate.sql.session.setting;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.SystemView.Setting;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.sql.session.setting.SettingDefinition.Effect;
import io.quorate.sql.textsearch.Configuration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The values of one session's settings. Every change belongs to the current transaction, explicit or
/// implicit: a rollback undoes it, and a commit undoes a LOCAL one.
public final class Settings {
    /// Settings that last one transaction. Each starts from the setting with the prefix `default_`.
    public static final List<String> TRANSACTION_MODES =
            List.of("transaction_isolation", "transaction_read_only", "transaction_deferrable");

    public static final String DATA_DIRECTORY = "data_directory";
    public static final String SLOT_KEEP_TIME = "max_slot_keep_time";
    public static final String SENDER_TIMEOUT = "wal_sender_timeout";

    private static final String IN_HOT_STANDBY = "in_hot_standby";

    static final String CLIENT_ENCODING = "client_encoding";
    static final String REPLICATION_ROLE = "session_replication_role";
    static final String SYNCHRONOUS_COMMIT = "synchronous_commit";
    static final String TEMP_FILE_LIMIT = "temp_file_limit";
    static final String RESTRICTED_KINDS = "restrict_nonsystem_relation_kind";

    /// Seeds `random()`. It keeps no value, so it is not listed and takes no default.
    private static final String SEED = "seed";

    private static final NumberRule SEEDS = new NumberRule(false, "", -1, 1);

    /// Tells a delegate that the gateway's session is seeded.
    private static final String IS_SEEDED = "quorate.is_seeded";

    /// Settings that concern the connection or its waits. A delegate has values of its own. It
    /// would refuse a stored `xmloption` of `document`.
    private static final Set<String> OF_GATEWAY =
            Set.of(
                    "application_name",
                    "idle_in_transaction_session_timeout",
                    "idle_session_timeout",
                    "statement_timeout",
                    "transaction_timeout",
                    "xmloption",
                    REPLICATION_ROLE,
                    SYNCHRONOUS_COMMIT,
                    SessionRoles.ROLE,
                    SessionRoles.USER);

    /// The settings whose stored values only a superuser sets and resets.
    private static final Set<String> IMPOSED = Set.of(TEMP_FILE_LIMIT, LogSettings.STATEMENT);

    private static final Pattern NAME_PART =
            Pattern.compile("[A-Za-z_\\P{ASCII}][\\w$\\P{ASCII}]*");

    /// The entries of a setting in all maps.
    private static final int ENTRY_BYTES = 256;

    private final Map<String, SettingDefinition> definitions = new TreeMap<>(SettingCatalog.ALL);
    private final Consumer<Notice> notices;
    private final SeededRandom random = new SeededRandom();

    // Keyed by lower-case name. Their order has no effect.
    private final Map<String, String> startValues = new HashMap<>();
    private final Map<String, SettingSource> startSources = new HashMap<>();
    private final Map<String, String> values = new HashMap<>();

    /// The settings that a committed SET has changed, and no RESET since. They do not follow ALTER
    /// SYSTEM, even if their value is the default.
    private final Set<String> chosen = new HashSet<>();

    /// The transaction's changes of `chosen`: true after a SET, and false after a RESET.
    private final Map<String, Boolean> choices = new HashMap<>();

    /// The values to restore when the transaction ends in either way.
    private final Map<String, String> onRollback = new LinkedHashMap<>();

    private final Map<String, String> onCommit = new LinkedHashMap<>();

    private long version;
    private long derivedVersion;

    /// See [#valuesId].
    private long valuesId;

    private CharacterEncoding clientEncoding = CharacterEncoding.UTF8;
    private boolean hasSetTransactionTimeout;
    private BooleanSupplier isSuperuser = () -> false;
    private Consumer<String> roleResetGuard = _ -> {};
    private Consumer<ClusterFeature> requireFeature = _ -> {};
    private BooleanSupplier isStandby = () -> false;
    private BooleanSupplier readsAll = () -> false;
    private BooleanSupplier hasVectorExtension = () -> false;
    private UnaryOperator<String> qualifyConfiguration = name -> name;

    private Function<String, StoredSettings.@Nullable Value> ofCluster = _ -> null;
    private Supplier<PostgresVersion> ofDatabase = () -> PostgresVersion.DEFAULT;
    private PostgresVersion postgresVersion = PostgresVersion.DEFAULT;
    private Supplier<ValuesVersion> valuesOfDatabase = () -> ValuesVersion.DEFAULT;
    private ValuesVersion valuesVersion = ValuesVersion.DEFAULT;
    private final Reservation memory;

    /// Of custom names, and of values beyond the defaults.
    private long valueBytes;

    /// Of the values that the end of the transaction may restore.
    private long undoBytes;

    // Caches; null after a change.
    private @Nullable Map<String, String> reported;
    private @Nullable StatementSettings forStatements;
    private @Nullable SortedMap<String, String> forDelegate;

    /// How far the transaction has come, which decides whether its modes may still change.
    public enum Phase {
        BEFORE_FIRST_QUERY,
        AFTER_FIRST_QUERY
    }

    /// A transaction's changes up to a savepoint, or up to a statement that may be retried.
    public record Mark(
            Map<String, String> values,
            Map<String, String> onCommit,
            Map<String, Boolean> choices) {
        private static final Mark UNCHANGED = new Mark(Map.of(), Map.of(), Map.of());

        /// What it holds beyond the mark before it.
        @SuppressWarnings("ReferenceEquality") // An equal copy takes memory of its own.
        public long bytesBeyond(@Nullable Mark earlier) {
            long bytes = 0;
            for (Map.Entry<String, String> entry : values.entrySet()) {
                boolean isShared =
                        earlier != null && earlier.values.get(entry.getKey()) == entry.getValue();
                bytes += ENTRY_BYTES / 4 + (isShared ? 0 : bytesOf(entry.getValue()));
            }
            return bytes;
        }
    }

    /// @param readOnly further read-only settings, whose values depend on the session or the node
    public Settings(Map<String, String> readOnly, Consumer<Notice> notices, MemoryAccount account) {
        memory = account.open("a setting");
        this.notices = notices;
        readOnly.forEach((name, value) -> definitions.put(name, NodeSettings.define(name, value)));
        definitions.forEach((key, definition) -> values.put(key, definition.defaultValue()));
    }

    /// Adds a setting whose values depend on the session.
    void declare(String name, String value, ValueRule rule) {
        definitions.put(name, new SettingDefinition(name, value, Effect.APPLIED, rule));
        values.put(name, value);
    }

    void askForSuperuser(BooleanSupplier answer) {
        isSuperuser = answer;
    }

    /// @param guard takes the name of a role setting, and throws if RESET must not change it now
    void guardRoleResetsWith(Consumer<String> guard) {
        roleResetGuard = guard;
    }

    /// @param guard throws unless all nodes of the cluster have a feature
    public void guardFeaturesWith(Consumer<ClusterFeature> guard) {
        requireFeature = guard;
    }

    void askForReaderOfAll(BooleanSupplier answer) {
        readsAll = answer;
    }

    /// Tells whether the database is a standby, which may change during the session.
    public void askForStandby(BooleanSupplier answer) {
        isStandby = answer;
    }

    private void followStandby() {
        String now = isStandby.getAsBoolean() ? "on" : "off";
        if (!now.equals(values.get(IN_HOT_STANDBY))) {
            replaceReadOnly(IN_HOT_STANDBY, now);
        }
    }

    /// Whether a custom setting has one of the usual spellings of true.
    public boolean isOn(String customName) {
        return List.of("on", "true", "yes", "1").contains(key(values.getOrDefault(customName, "")));
    }

    public SeededRandom random() {
        return random;
    }

    /// Whether `random()` follows a seed. In a delegate, that is the seed of the gateway's session.
    public boolean isSeeded(boolean isDelegate) {
        return isDelegate ? values.containsKey(IS_SEEDED) : random.isSeeded();
    }

    /// Tells whether the database has the extension that defines the [VectorSettings].
    public void askForVectorExtension(BooleanSupplier answer) {
        hasVectorExtension = answer;
    }

    /// The definition that an installed extension gives to a custom setting.
    private @Nullable SettingDefinition extensionDefinition(String key) {
        SettingDefinition definition = VectorSettings.ALL.get(key);
        return definition != null && hasVectorExtension.getAsBoolean() ? definition : null;
    }

    /// The value that applies, given the one that the session keeps.
    private String effective(String key, String kept) {
        SettingDefinition definition = extensionDefinition(key);
        return definition == null ? kept : VectorSettings.effective(definition, kept);
    }

    private boolean mayRead(String key) {
        return !(key.equals(DATA_DIRECTORY) || key.equals(HostRules.SETTING))
                || readsAll.getAsBoolean();
    }

    /// Whether statements must not use users' views, as `pg_dump` asks.
    public boolean restrictsViews() {
        return key(require(RESTRICTED_KINDS)).contains("view");
    }

    /// Gives the value of each of the [ClusterSettings]; null for its default.
    public void readClusterSettingsFrom(Function<String, StoredSettings.@Nullable Value> source) {
        ofCluster = source;
    }

    /// Gives the versions that the database presents and computes, which may change during the session.
    public void readPostgresVersionsFrom(
            Supplier<PostgresVersion> presented, Supplier<ValuesVersion> computed) {
        ofDatabase = presented;
        valuesOfDatabase = computed;
        followPostgresVersion();
    }

    private void followPostgresVersion() {
        PostgresVersion current = ofDatabase.get();
        if (current != postgresVersion) {
            postgresVersion = current;
            current.settings().forEach(this::replaceReadOnly);
        }
        ValuesVersion computed = valuesOfDatabase.get();
        if (computed != valuesVersion) {
            valuesVersion = computed;
            replaceReadOnly(ValuesVersion.OPTION, Integer.toString(computed.major()));
        }
    }

    private void replaceReadOnly(String name, String value) {
        definitions.put(
                name, new SettingDefinition(name, value, Effect.READ_ONLY, define(name).rule()));
        change(name, value);
    }

    /// Makes SET check the name of a text search configuration, and qualify it. A default or a start-up value is looked
    /// up only when it is used: a dump sets it before it creates the configuration.
    public void qualifyConfigurationsWith(UnaryOperator<String> qualify) {
        qualifyConfiguration = qualify;
    }

    /// Throws unless the current role may choose this value. Stored defaults need no check, since a role that may has stored them.
    public void authorize(String name, String value) {
        if (key(name).equals(LogSettings.STATEMENT)) {
            // Sessions cannot change it, and say so themselves.
            return;
        }
        authorizeReset(name);
        if (key(name).equals(REPLICATION_ROLE)
                && !value.equalsIgnoreCase("origin")
                && !isSuperuser.getAsBoolean()) {
            throw denied(name);
        }
    }

    /// Throws unless the current role [may reset][#mayReset] the setting.
    public void authorizeReset(String name) {
        if (!mayReset(name)) {
            throw denied(name);
        }
    }

    /// False for a limit or an audit that a superuser imposes on the current role.
    public boolean mayReset(String name) {
        return !IMPOSED.contains(key(name)) || isSuperuser.getAsBoolean();
    }

    private static QuorateException denied(String name) {
        return new QuorateException(
                ErrorCode.INSUFFICIENT_PRIVILEGE,
                "permission denied to set parameter \"" + key(name) + "\"");
    }

    /// Changes a read-only setting that tells of the session's state.
    void report(String name, String value) {
        change(name, value);
    }

    /// Applies a stored default. As in PostgreSQL, one that is no longer valid must not keep its
    /// role from logging in, so it is skipped with a warning.
    void startStored(String name, String value, SettingSource source) {
        try {
            start(name, value, source);
        } catch (QuorateException invalid) {
            warn(invalid.code(), "a stored default is skipped: " + invalid.message());
        }
    }

    /// Applies a start-up parameter or a stored default. RESET returns to its value.
    public void start(String name, String value, SettingSource source) {
        if (skipsLogSetting(name, value)) {
            return;
        }
        SettingDefinition definition = define(name);
        if (definition.effect() == Effect.READ_ONLY) {
            throw cannotChange(definition);
        }
        String key = key(name);
        String accepted = accept(definition, value);
        if (TRANSACTION_MODES.contains(key)) {
            if (accepted.equals(require(key))) {
                return;
            }
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "parameter \"" + key + "\" cannot be set at start-up")
                    .withHint("Set default_" + key + " instead.");
        }
        startValues.put(key, accepted);
        startSources.put(key, source);
        change(key, accepted);
        resetTransactionModes();
    }

    /// Replaces the defaults of ALTER SYSTEM, between transactions. A value from any other source
    /// stays. The defaults were checked when they were stored.
    void replaceSystemDefaults(Map<String, String> defaults) {
        Set<String> affected = new TreeSet<>();
        startSources.forEach((key, source) -> {
            if (source == SettingSource.SYSTEM) {
                affected.add(key);
            }
        });
        startSources.keySet().removeAll(affected);
        startValues.keySet().removeAll(affected);
        defaults.forEach((name, value) -> {
            String key = key(define(name).name());
            if (startSources.putIfAbsent(key, SettingSource.SYSTEM) == null) {
                startValues.put(key, value);
                affected.add(key);
            }
        });
        affected.removeAll(chosen);
        if (!affected.isEmpty()) {
            affected.forEach(key -> change(key, resetValue(key)));
            resetTransactionModes();
        }
    }

    /// Whether a superuser asks to change logging for some sessions only. If so, checks the value and sends a notice.
    public boolean skipsLogSetting(String name, @Nullable String value) {
        ValueRule rule = LogSettings.OF_SESSIONS.get(key(name));
        if (rule == null || !isSuperuser.getAsBoolean()) {
            return false;
        }
        if (value != null) {
            rule.accept(new ValueRule.Input(name, value, require(name)));
            send(
                    new Notice(
                            "NOTICE",
                            "01000",
                            "\"" + key(name) + "\" has no effect on single sessions",
                            null,
                            key(name).equals(LogSettings.STATEMENT)
                                    ? "ALTER SYSTEM, ALTER DATABASE and ALTER ROLE set it."
                                    : "ALTER SYSTEM sets it for the cluster."));
        }
        return true;
    }

    /// Whether the session has set what the dumps of PostgreSQL 17 and later begin with.
    public boolean suggestNewerDump() {
        return hasSetTransactionTimeout && require("check_function_bodies").equals("off");
    }

    /// Whether the setting tunes a mechanism that only PostgreSQL has.
    public boolean onlyTunes(String name) {
        SettingDefinition definition = definitions.get(key(name));
        return definition != null && definition.effect() == Effect.NONE;
    }

    /// Whether a setting can have a stored default. Throws UNDEFINED_OBJECT if there is no such setting.
    public boolean takesDefault(String name) {
        return define(name).effect() != Effect.READ_ONLY
                && !TRANSACTION_MODES.contains(key(name))
                && !SessionRoles.isRoleSetting(name);
    }

    /// Checks a value that is to be the default of other sessions, and returns it in its normal form.
    public String checkDefault(String name, String value) {
        SettingDefinition definition = defineForStatement(name);
        if (definition.effect() == Effect.READ_ONLY || TRANSACTION_MODES.contains(key(name))) {
            throw cannotChange(definition);
        }
        authorize(name, value);
        return accept(definition, value);
    }

    /// The value as SHOW prints it; null where there is no such setting.
    public @Nullable String get(String name) {
        String key = key(name);
        if (key.startsWith("server_version") || key.equals(ValuesVersion.OPTION)) {
            followPostgresVersion();
        } else if (key.equals(IN_HOT_STANDBY)) {
            followStandby();
        } else if (key.equals(SEED)) {
            return "unavailable";
        }
        if (!mayRead(key)) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE,
                    "must be superuser or have privileges of pg_read_all_settings to examine \""
                            + key
                            + "\"");
        }
        SettingDefinition fixed = SettingCatalog.FIXED.get(key);
        if (fixed != null) {
            return fixed.defaultValue();
        }
        SettingDefinition ofExtension = extensionDefinition(key);
        if (ofExtension != null) {
            return VectorSettings.effective(ofExtension, values.get(key));
        }
        StoredSettings.Value stored = clusterValue(key);
        return stored != null ? stored.text() : values.get(key);
    }

    private StoredSettings.@Nullable Value clusterValue(String key) {
        return ClusterSettings.contains(key) ? ofCluster.apply(key) : null;
    }

    /// Returns the value of `log_statement`, which every statement reads, without the lookups of [#get].
    public String loggedStatements() {
        StoredSettings.Value stored = ofCluster.apply(LogSettings.STATEMENT);
        return stored == null ? LogSettings.STATEMENT_DEFAULT : stored.text();
    }

    /// As [#get], but throws UNDEFINED_OBJECT.
    public String require(String name) {
        String value = get(name);
        if (value == null) {
            throw unknown(name);
        }
        return value;
    }

    /// The name in the letter case that SHOW prints.
    public String displayName(String name) {
        SettingDefinition definition = definitions.get(key(name));
        return definition == null ? name : definition.name();
    }

    /// @param value null to reset the setting
    /// @param local whether the change ends with the transaction
    public void set(String name, @Nullable String value, boolean local, Phase phase) {
        if (skipsLogSetting(name, value)) {
            return;
        }
        if (key(name).equals(SEED)) {
            if (value != null) {
                random.seed(Double.parseDouble(SEEDS.accept(new ValueRule.Input(SEED, value, ""))));
                forDelegate = null;
            }
            return;
        }
        SettingDefinition definition = defineForStatement(name);
        if (definition.effect() == Effect.READ_ONLY) {
            throw cannotChange(definition);
        }
        String key = key(name);
        if (value != null) {
            authorize(name, value);
        } else if (SessionRoles.isRoleSetting(key)) {
            roleResetGuard.accept(key);
        } else {
            authorizeReset(name);
        }
        // Every dump begins with statement_timeout, so earlier settings are not its own.
        hasSetTransactionTimeout &= !key.equals("statement_timeout");
        hasSetTransactionTimeout |= key.equals("transaction_timeout");
        String accepted = value == null ? resetValue(key) : accept(definition, value);
        if (value != null && key.equals(Configuration.DEFAULT_SETTING)) {
            accepted = qualifyConfiguration.apply(accepted);
        }
        if (phase == Phase.AFTER_FIRST_QUERY && !accepted.equals(values.get(key))) {
            checkLateChange(key, accepted);
        }
        put(key, accepted, local);
        if (!local && !TRANSACTION_MODES.contains(key)) {
            choices.put(key, value != null);
        }
        if (key.equals(SessionRoles.USER)) {
            put(SessionRoles.ROLE, SessionRoles.NONE, local);
        }
    }

    /// Runs work under a routine's SET clause, whose value was checked when the routine was defined. Afterwards the setting is
    /// as before, unless the work has changed it with a SET that is not LOCAL.
    public <T extends @Nullable Object> T during(String name, String value, Supplier<T> work) {
        authorize(name, value);
        String key = key(define(name).name());
        String before = require(key);
        String atCommit = onCommit.get(key);
        boolean wasChanged = onRollback.containsKey(key);
        // The routine that runs meanwhile counts it as a value of its caller.
        StatementMemory.need(bytesOf(before));
        long outerId = valuesId;
        put(key, value, true);
        long innerId = valuesId;
        try {
            return work.get();
        } finally {
            if (onCommit.containsKey(key)) {
                if (atCommit == null) {
                    onCommit.remove(key);
                    undoBytes -= wasChanged ? bytesOf(before) : 0;
                }
                boolean isUntouched = valuesId == innerId;
                change(key, before);
                valuesId = isUntouched ? outerId : valuesId;
            }
        }
    }

    /// Resets everything but the roles and the modes of the current transaction.
    public void resetAll() {
        for (String key : List.copyOf(values.keySet())) {
            String value = resetValue(key);
            if (!TRANSACTION_MODES.contains(key)
                    && !key.equals(SessionRoles.USER)
                    && !key.equals(SessionRoles.ROLE)
                    && !key.equals("is_superuser")
                    && (!value.equals(values.get(key)) || isSetBySession(key))) {
                put(key, value, false);
                choices.put(key, false);
            }
        }
    }

    public void endTransaction(boolean committed) {
        if (!onRollback.isEmpty()) {
            (committed ? onCommit : onRollback).forEach(this::change);
            if (committed) {
                choices.forEach((key, isSet) -> {
                    if (isSet) {
                        chosen.add(key);
                    } else {
                        chosen.remove(key);
                    }
                });
            }
            choices.clear();
            onRollback.clear();
            undoBytes = 0;
            recount();
            onCommit.clear();
            resetTransactionModes();
        }
    }

    /// Undoes the changes of a failed transaction. Its modes stay until it ends, for AND CHAIN.
    public void failTransaction() {
        choices.clear();
        onRollback.forEach((key, before) -> {
            if (!TRANSACTION_MODES.contains(key)) {
                change(key, before);
            }
        });
    }

    public Mark mark() {
        if (onRollback.isEmpty()) {
            return Mark.UNCHANGED;
        }
        Map<String, String> changed = new HashMap<>();
        onRollback.keySet().forEach(key -> changed.put(key, require(key)));
        return new Mark(changed, new HashMap<>(onCommit), new HashMap<>(choices));
    }

    public void rollbackTo(Mark mark) {
        onRollback.forEach((key, before) -> change(key, mark.values().getOrDefault(key, before)));
        onCommit.clear();
        onCommit.putAll(mark.onCommit());
        choices.clear();
        choices.putAll(mark.choices());
    }

    public CharacterEncoding clientEncoding() {
        return clientEncoding;
    }

    public StatementSettings forStatements() {
        if (forStatements == null) {
            forStatements = StatementSettings.of(this::require);
        }
        return forStatements;
    }

    /// Whether the name is that of an application's own setting.
    public static boolean isCustom(String name) {
        return name.indexOf('.') > 0;
    }

    /// The start-up parameters of a session on another node that runs statements as this one does now. The same map until
    /// something changes.
    public SortedMap<String, String> forDelegate() {
        if (forDelegate == null) {
            SortedMap<String, String> changed = new TreeMap<>();
            values.forEach((key, value) -> {
                SettingDefinition definition = definitions.get(key);
                if (definition == null
                        || (definition.effect() == Effect.APPLIED
                                && !value.equals(definition.defaultValue())
                                && !OF_GATEWAY.contains(key))) {
                    changed.put(key, value);
                }
            });
            for (String mode : TRANSACTION_MODES) {
                String value = changed.remove(mode);
                changed.compute("default_" + mode, (_, _) -> value);
            }
            if (random.isSeeded()) {
                changed.put(IS_SEEDED, "on");
            }
            forDelegate = Collections.unmodifiableSortedMap(changed);
        }
        return forDelegate;
    }

    /// Passes a notice on if `client_min_messages` lets it through. INFO always passes.
    public void send(Notice notice) {
        List<String> levels = SettingCatalog.MESSAGE_LEVELS;
        // RAISE DEBUG has the level debug1, while the setting's `debug` stands for debug2.
        String level = notice.severity().equals("DEBUG") ? "debug1" : key(notice.severity());
        if (level.equals("info")
                || levels.indexOf(level) >= levels.indexOf(require("client_min_messages"))) {
            notices.accept(notice);
        }
    }

    /// The settings that are sent to the client. The same map until something changes.
    public Map<String, String> reported() {
        followPostgresVersion();
        followStandby();
        if (reported == null) {
            Map<String, String> now = new LinkedHashMap<>();
            SettingCatalog.REPORTED.forEach(name -> now.put(name, require(name)));
            reported = Collections.unmodifiableMap(now);
        }
        return reported;
    }

    /// The rows of SHOW ALL and `pg_settings`, sorted by name.
    public List<Setting> listed() {
        followPostgresVersion();
        followStandby();
        Map<String, SettingDefinition> all = new TreeMap<>(definitions);
        all.putAll(SettingCatalog.FIXED);
        if (hasVectorExtension.getAsBoolean()) {
            all.putAll(VectorSettings.ALL);
        }
        all.keySet().removeIf(key -> !mayRead(key));
        List<Setting> listed = new ArrayList<>();
        all.forEach((key, each) -> listed.add(describe(key, each)));
        return listed;
    }

    private Setting describe(String key, SettingDefinition definition) {
        ValueRule rule = definition.rule();
        String shown = require(key);
        String afterReset =
                definition.effect() == Effect.READ_ONLY ? shown : effective(key, resetValue(key));
        return new Setting(
                definition.name(),
                rule.type(),
                shown,
                rule.inBaseUnit(shown),
                rule.inBaseUnit(definition.defaultValue()),
                rule.inBaseUnit(afterReset),
                definition.description(),
                contextOf(key, definition),
                sourceOf(key).shown());
    }

    private SettingSource sourceOf(String key) {
        StoredSettings.Value stored = clusterValue(key);
        if (stored != null) {
            return stored.source();
        }
        boolean isSet =
                TRANSACTION_MODES.contains(key)
                        ? !require(key).equals(resetValue(key))
                        : isSetBySession(key);
        return isSet
                ? SettingSource.SESSION
                : startSources.getOrDefault(key, SettingSource.DEFAULT);
    }

    private boolean isSetBySession(String key) {
        return onCommit.containsKey(key) || choices.getOrDefault(key, chosen.contains(key));
    }

    /// Says how the setting is changed here, in the words of `pg_settings.context`.
    private static String contextOf(String key, SettingDefinition definition) {
        if (key.equals(REPLICATION_ROLE)
                || key.equals(TEMP_FILE_LIMIT)
                || LogSettings.OF_SESSIONS.containsKey(key)) {
            return "superuser";
        }
        if (definition.effect() != Effect.READ_ONLY) {
            return "user";
        }
        if (ClusterSettings.contains(key)) {
            return "sighup";
        }
        // What neither catalog defines comes from the options of the node.
        boolean isOfNode =
                !SettingCatalog.ALL.containsKey(key) && !SettingCatalog.FIXED.containsKey(key);
        return isOfNode ? "postmaster" : "internal";
    }

    /// Outdates the cached values that depend on the role.
    void noteRoleChange() {
        version++;
    }

    /// Grows with every change, so that derived values can be cached.
    long version() {
        return version;
    }

    /// Identifies the values of the settings. Unlike [#version], it is the same again after a
    /// routine with a SET clause or another role has returned.
    public long valuesId() {
        return valuesId;
    }

    /// Grows with every change of a setting that [DerivedSettings] reads.
    long derivedVersion() {
        return derivedVersion;
    }

    private @Nullable SettingDefinition definitionOf(String key) {
        return definitions.getOrDefault(key, SettingCatalog.FIXED.get(key));
    }

    /// As [#define], with the checks of extensions. A login has none: a stored default may be older than the extension.
    private SettingDefinition defineForStatement(String name) {
        SettingDefinition plain = define(name);
        return Objects.requireNonNullElse(
                extensionDefinition(key(name)),
                SettingCatalog.OF_PLPGSQL.getOrDefault(key(name), plain));
    }

    private SettingDefinition define(String name) {
        SettingDefinition definition = definitionOf(key(name));
        if (definition != null) {
            return definition;
        }
        if (!isCustom(name)) {
            throw unknown(name);
        }
        if (!Arrays.stream(name.split("\\.", -1)).allMatch(NAME_PART.asMatchPredicate())) {
            warn(
                    ErrorCode.INVALID_NAME,
                    "configuration parameter name \"" + name + "\" is not valid in PostgreSQL");
        }
        // As in PostgreSQL, a custom setting stays defined after a rollback.
        if (!values.containsKey(key(name))) {
            memory.grow(ENTRY_BYTES + bytesOf(name));
            valueBytes += ENTRY_BYTES + bytesOf(name);
            values.put(key(name), "");
            valuesId = ++version;
            forDelegate = null;
        }
        return new SettingDefinition(name, "", Effect.APPLIED, ValueRule.Input::value);
    }

    private String accept(SettingDefinition definition, String value) {
        String name = definition.name();
        String accepted = definition.rule().accept(new ValueRule.Input(name, value, require(name)));
        if (name.equals(CLIENT_ENCODING) && !accepted.equals(definition.defaultValue())) {
            requireFeature.accept(ClusterFeature.CLIENT_ENCODINGS);
        }
        if (definition.effect() == Effect.NONE) {
            send(new Notice("NOTICE", "01000", "\"" + name + "\" has no effect", null, null));
        }
        return accepted;
    }

    /// The first query fixes a transaction's isolation level, its lock mode and whether it may write.
    private void checkLateChange(String key, String value) {
        ErrorCode code = ErrorCode.ACTIVE_SQL_TRANSACTION;
        if (key.equals("transaction_isolation")) {
            throw new QuorateException(
                    code, "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        if (key.equals("transaction_deferrable")) {
            throw new QuorateException(
                    code, "SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
        }
        if (key.equals("transaction_read_only") && value.equals("off")) {
            throw new QuorateException(
                    code, "transaction read-write mode must be set before any query");
        }
        if (List.of("transaction_mode", "read_consistency", "max_staleness").contains(key)) {
            warn(
                    code,
                    "\""
                            + key
                            + "\" applies from the next transaction on, since this one has run a query");
        }
    }

    private String resetValue(String key) {
        SettingDefinition definition = definitionOf(key);
        return startValues.getOrDefault(key, definition == null ? "" : definition.defaultValue());
    }

    private void resetTransactionModes() {
        TRANSACTION_MODES.forEach(mode -> change(mode, require("default_" + mode)));
    }

    private void put(String key, String value, boolean local) {
        String before = require(key);
        memory.grow(bytesOf(value));
        boolean isSaved = onRollback.putIfAbsent(key, before) == null;
        if (local) {
            isSaved |= onCommit.putIfAbsent(key, before) == null;
        } else {
            onCommit.remove(key);
        }
        undoBytes += isSaved ? bytesOf(before) : 0;
        change(key, value);
    }

    private void change(String key, String value) {
        String before = values.put(key, value);
        valueBytes += bytesOf(value) - (before == null ? 0 : bytesOf(before));
        recount();
        if (!value.equals(before)) {
            version++;
            valuesId = key.equals("is_superuser") ? valuesId : version;
            derivedVersion += DerivedSettings.dependOn(key) ? 1 : 0;
            if (key.equals(CLIENT_ENCODING)) {
                clientEncoding =
                        Check.present(CharacterEncoding.find(value), "its rule has checked it");
            }
            forStatements = null;
            forDelegate = null;
            reported = null;
        }
    }

    private void recount() {
        memory.force(Math.max(0, valueBytes + undoBytes));
    }

    private static long bytesOf(String text) {
        return 2L * text.length();
    }

    private void warn(ErrorCode code, String message) {
        send(new Notice("WARNING", code.sqlState(), message, null, null));
    }

    private static QuorateException cannotChange(SettingDefinition definition) {
        return new QuorateException(
                ErrorCode.CANT_CHANGE_RUNTIME_PARAM,
                "parameter \"" + definition.name() + "\" cannot be changed");
    }

    private static QuorateException unknown(String name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "unrecognized configuration parameter \"" + name + "\"");
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /// The value of a setting whose unit is the millisecond.
    public long millis(String name) {
        return SettingCatalog.TIMEOUT.amount(require(name));
    }
}
