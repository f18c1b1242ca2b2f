package io.quorate.sql.session.setting;

import static io.quorate.sql.session.setting.ValueRule.bool;
import static io.quorate.sql.session.setting.ValueRule.oneOf;

import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.ddl.subscription.SubscriptionChanges;
import io.quorate.sql.feed.slot.SlotStore;
import io.quorate.sql.parse.lex.BackslashStrings;
import io.quorate.sql.session.setting.SettingDefinition.Effect;
import io.quorate.sql.session.setting.ValueRule.Input;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.trigram.Similarity;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.datetime.Zones;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The definitions of all built-in settings.
final class SettingCatalog {
    static final NumberRule TIMEOUT = new NumberRule(true, "ms", 0, 0x1p63);
    static final NumberRule WORK_MEMORY = new NumberRule(true, "kB", 64, Integer.MAX_VALUE);
    static final NumberRule FILE_LIMIT = new NumberRule(true, "kB", -1, Integer.MAX_VALUE);

    /// Well below the time for which old versions are kept.
    static final NumberRule STALENESS = new NumberRule(true, "ms", 0, 300_000);

    /// The values of `client_min_messages`, least severe first.
    static final List<String> MESSAGE_LEVELS =
            List.of(
                    "debug5", "debug4", "debug3", "debug2", "debug", "debug1", "log", "info",
                    "notice", "warning", "error");

    /// The settings whose values are sent to the client.
    static final List<String> REPORTED =
            List.of(
                    "application_name",
                    "client_encoding",
                    "DateStyle",
                    "default_transaction_read_only",
                    "in_hot_standby",
                    "integer_datetimes",
                    "IntervalStyle",
                    "is_superuser",
                    "server_encoding",
                    "server_version",
                    "session_authorization",
                    "standard_conforming_strings",
                    "TimeZone");

    /// PostgreSQL's bound for numbers of connections, workers and slots.
    static final int PROCESSES_MAX = 262_143;

    private static final ValueRule TEXT = Input::value;
    private static final NumberRule MILLIS = new NumberRule(true, "ms", 0, Integer.MAX_VALUE);

    /// Lists PostgreSQL's bounds, and accepts longer times too.
    private static final ValueRule ANY_MILLIS = MILLIS.checkedBy(TIMEOUT);

    private static final NumberRule PROCESSES = NumberRule.count(0, PROCESSES_MAX);
    private static final ValueRule ISOLATION =
            oneOf("serializable", "repeatable read", "read committed", "read uncommitted");
    private static final ValueRule LISTED_LEVELS =
            oneOf(
                    "debug5", "debug4", "debug3", "debug2", "debug1", "log", "notice", "warning",
                    "error");
    private static final ValueRule COMMIT_LEVELS =
            oneOf("local", "remote_write", "remote_apply", "on", "off");

    /// By lower-case name, sorted.
    static final Map<String, SettingDefinition> ALL =
            Collections.unmodifiableMap(new SettingCatalog().definitions);

    /// The other settings of PostgreSQL's server, by name. They never change, so sessions keep no copy.
    static final Map<String, SettingDefinition> FIXED =
            ResourceLines.table(SettingCatalog.class, "fixed-settings.tsv").stream()
                    .map(row -> fromTable(row, Effect.READ_ONLY))
                    .collect(Collectors.toUnmodifiableMap(SettingDefinition::name, each -> each));

    /// The settings of PL/pgSQL that change what a body does. A session keeps them as custom ones.
    static final Map<String, SettingDefinition> OF_PLPGSQL =
            Stream.of(
                            new SettingDefinition(
                                    "plpgsql.check_asserts", "on", Effect.APPLIED, bool()),
                            new SettingDefinition(
                                    "plpgsql.extra_errors",
                                    "none",
                                    Effect.APPLIED,
                                    TEXT.only("none")),
                            new SettingDefinition(
                                    "plpgsql.variable_conflict",
                                    "error",
                                    Effect.APPLIED,
                                    oneOf("error", "use_variable", "use_column")))
                    .collect(Collectors.toUnmodifiableMap(SettingDefinition::name, each -> each));

    private final Map<String, SettingDefinition> definitions = new TreeMap<>();

    private SettingCatalog() {
        applied("application_name", "", TEXT);
        applied("bytea_output", "hex", oneOf("escape", "hex"));
        applied("client_encoding", "UTF8", SettingCatalog::encoding);
        applied(
                "client_min_messages",
                "notice",
                LISTED_LEVELS.checkedBy(SettingCatalog::messageLevel));
        applied(
                "DateStyle",
                "ISO, MDY",
                input -> DateStyles.accept(input.value(), input.current()));
        applied("constraint_exclusion", "partition", oneOf("partition", "on", "off"));
        applied(Configuration.DEFAULT_SETTING, "pg_catalog.english", TEXT);
        // What DEFERRABLE asks for always holds: a read-only transaction cannot fail to serialize.
        applied("default_transaction_deferrable", "off", bool());
        applied("default_transaction_isolation", "read committed", ISOLATION);
        applied("default_transaction_read_only", "off", bool());
        applied("distributed_queries", "auto", oneOf("auto", "on", "off"));
        applied("enable_bitmapscan", "on", bool());
        applied("enable_hashjoin", "on", bool());
        applied("enable_incremental_sort", "on", bool());
        applied("enable_indexonlyscan", "on", bool());
        applied("enable_indexscan", "on", bool());
        applied("enable_mergejoin", "on", bool());
        applied("enable_nestloop", "on", bool());
        applied("enable_seqscan", "on", bool());
        applied("enable_tidscan", "on", bool());
        applied("extra_float_digits", "1", NumberRule.count(-15, 3));
        applied("idle_in_transaction_session_timeout", "0", ANY_MILLIS);
        applied("idle_session_timeout", "0", ANY_MILLIS);
        applied(
                "IntervalStyle",
                "postgres",
                oneOf("postgres", "postgres_verbose", "sql_standard", "iso_8601"));
        applied("join_collapse_limit", "8", NumberRule.count(1, Integer.MAX_VALUE));
        applied("lock_timeout", "0", ANY_MILLIS);
        applied(Settings.SLOT_KEEP_TIME, "0", new NumberRule(true, "ms", 0, 30 * 86_400_000.0));
        applied("max_staleness", "10s", STALENESS);
        applied(
                "plan_cache_mode",
                "auto",
                oneOf("auto", "force_generic_plan", "force_custom_plan"));
        for (Similarity measure : Similarity.values()) {
            applied(measure.setting(), measure.defaultThreshold(), new NumberRule(false, "", 0, 1));
        }
        applied("read_consistency", "leader", oneOf("leader", "follower", "stale"));
        applied(Settings.RESTRICTED_KINDS, "", SettingCatalog::relationKinds);
        applied("search_path", "\"$user\", public", TEXT);
        applied("statement_forwarding", "on", bool());
        applied("statement_timeout", "0", ANY_MILLIS);
        applied(Settings.TEMP_FILE_LIMIT, "-1", FILE_LIMIT);
        applied("TimeZone", "UTC", input -> Zones.setting(input.value()));
        applied("tracing", "off", bool());
        applied("transaction_deferrable", "off", bool());
        applied("transaction_isolation", "read committed", ISOLATION);
        applied("transaction_mode", "pessimistic", oneOf("pessimistic", "optimistic"));
        applied("transaction_read_only", "off", bool());
        applied("transaction_timeout", "0", ANY_MILLIS);
        applied(Settings.SENDER_TIMEOUT, "1min", MILLIS);
        applied("work_mem", "64MB", WORK_MEMORY);

        singleValue("array_nulls", "on", bool());
        singleValue("default_table_access_method", "heap", TEXT);
        singleValue("default_tablespace", "", TEXT);
        singleValue("default_with_oids", "off", bool());
        singleValue("allow_in_place_tablespaces", "off", bool());
        singleValue("allow_system_table_mods", "off", bool());
        singleValue(
                "backslash_quote",
                "safe_encoding",
                oneOf("safe_encoding", "on", "off").checkedBy(TEXT));
        singleValue("createrole_self_grant", "", TEXT);
        singleValue("exit_on_error", "off", bool());
        singleValue("ignore_checksum_failure", "off", bool());
        singleValue("lo_compat_privileges", "off", bool());
        singleValue("local_preload_libraries", "", TEXT);
        singleValue(
                "scram_iterations", "4096", NumberRule.count(1, Integer.MAX_VALUE).checkedBy(TEXT));
        singleValue("session_preload_libraries", "", TEXT);
        singleValue("timezone_abbreviations", "Default", TEXT);
        singleValue("zero_damaged_pages", "off", bool());
        singleValue(
                "password_encryption",
                "scram-sha-256",
                oneOf("md5", "scram-sha-256").checkedBy(TEXT));
        singleValue("quote_all_identifiers", "off", bool());
        applied(Settings.REPLICATION_ROLE, "origin", oneOf("origin", "replica", "local"));
        applied(BackslashStrings.SETTING, "on", bool());
        applied(StringSyntax.WARNING_SETTING, "on", bool());
        // A level is a least guarantee. Every commit meets the strongest.
        applied(
                Settings.SYNCHRONOUS_COMMIT,
                "on",
                COMMIT_LEVELS.checkedBy(SettingCatalog::commitLevel));
        singleValue("transform_null_equals", "off", bool());

        applied("check_function_bodies", "on", bool());

        // Messages are in English, as in a PostgreSQL without translations.
        applied("lc_messages", "C", TEXT);
        applied("lc_monetary", "C", SettingCatalog::locale);
        // The accepted locales all have the same separators, and the same names of days and months.
        applied("lc_numeric", "C", SettingCatalog::locale);
        applied("lc_time", "C", SettingCatalog::locale);
        applied("row_security", "on", bool());

        // Only the XML functions would read it, and those are refused.
        applied("xmlbinary", "base64", oneOf("base64", "hex"));
        singleValue("xmloption", "content", oneOf("content", "document"));

        // The unit of relpages and of some settings.
        constant("block_size", 8192);
        readOnly("in_hot_standby", "off", bool());
        readOnly("integer_datetimes", "on", bool());
        readOnly("is_superuser", "on", bool());
        readOnly("lc_collate", "C", TEXT);
        readOnly("lc_ctype", "C", TEXT);
        constant("max_identifier_length", 63);
        constant("max_index_keys", 32);
        readOnly("max_prepared_transactions", "0", PROCESSES);

        readOnly("server_encoding", "UTF8", TEXT);
        readOnly("server_version", "15.0", TEXT);
        readOnly("server_version_num", "150000", versionNumbers());
        readOnly("postgres_values", "15", NumberRule.count(15, 18));
        // Consumers of logical replication read these before they start.
        readOnly("data_directory_mode", "0700", NumberRule.count(0, 511));
        readOnly("max_replication_slots", Integer.toString(SlotStore.SLOTS_MAX), PROCESSES);
        // A slot is limited by max_slot_keep_time and by the free disk space, not by its size.
        readOnly("max_slot_wal_keep_size", "-1", new NumberRule(true, "MB", -1, Integer.MAX_VALUE));
        readOnly("max_wal_senders", Integer.toString(SlotStore.SLOTS_MAX), PROCESSES);
        readOnly("wal_level", "logical", oneOf("minimal", "replica", "logical"));
        // A subscription has one worker, and there are no others.
        for (String limit :
                List.of(
                        "max_active_replication_origins",
                        "max_logical_replication_workers",
                        "max_worker_processes")) {
            readOnly(limit, Integer.toString(SubscriptionChanges.SUBSCRIPTIONS_MAX), PROCESSES);
        }

        ClusterSettings.ALL.values().forEach(this::add);
        ResourceLines.table(SettingCatalog.class, "settings-without-effect.tsv")
                .forEach(row -> add(fromTable(row, Effect.NONE)));
    }

    private void applied(String name, String value, ValueRule rule) {
        add(new SettingDefinition(name, value, Effect.APPLIED, rule));
    }

    private void singleValue(String name, String value, ValueRule rule) {
        applied(name, value, rule.only(value));
    }

    private void readOnly(String name, String value, ValueRule rule) {
        add(new SettingDefinition(name, value, Effect.READ_ONLY, rule));
    }

    private void constant(String name, int value) {
        readOnly(name, Integer.toString(value), NumberRule.count(value, value));
    }

    private void add(SettingDefinition definition) {
        definitions.put(definition.name().toLowerCase(Locale.ROOT), definition);
    }

    private static SettingDefinition fromTable(String[] fields, Effect effect) {
        ValueRule rule =
                switch (fields[2]) {
                    case "bool" -> bool();
                    case "string" -> TEXT;
                    case "enum" -> oneOf(fields[6].split(","));
                    default ->
                            new NumberRule(
                                    fields[2].equals("integer"),
                                    fields[3].equals("-") ? "" : fields[3],
                                    Double.parseDouble(fields[4]),
                                    Double.parseDouble(fields[5]));
                };
        return new SettingDefinition(fields[0], fields[1], effect, rule);
    }

    private static NumberRule versionNumbers() {
        PostgresVersion[] versions = PostgresVersion.values();
        return NumberRule.count(
                versions[0].major() * 10_000, versions[versions.length - 1].major() * 10_000);
    }

    /// SQL_ASCII asks for no conversion, so it counts as UTF8.
    private static String encoding(Input input) {
        CharacterEncoding encoding = CharacterEncoding.find(input.value());
        if (encoding == null) {
            throw input.invalid();
        }
        return encoding.isUtf8() ? "UTF8" : encoding.requireSupported().name();
    }

    /// Accepts `debug` and `info` too, which PostgreSQL does not list.
    private static String messageLevel(Input input) {
        return MESSAGE_LEVELS.contains(input.folded())
                ? input.folded()
                : LISTED_LEVELS.accept(input);
    }

    private static String relationKinds(Input input) {
        for (String kind : input.folded().split(",", -1)) {
            if (!input.value().isBlank()
                    && !List.of("view", "foreign-table").contains(kind.strip())) {
                throw input.invalid()
                        .withDetail("Unrecognized key word: \"" + kind.strip() + "\".");
            }
        }
        return input.value();
    }

    private static String locale(Input input) {
        if (!input.value().matches("(|C|POSIX|en_US)(\\..*)?")) {
            throw input.invalid();
        }
        return input.value();
    }

    private static String commitLevel(Input input) {
        String truth = ValueRule.onOrOff(input.folded());
        return truth != null ? truth : COMMIT_LEVELS.accept(input);
    }
}
