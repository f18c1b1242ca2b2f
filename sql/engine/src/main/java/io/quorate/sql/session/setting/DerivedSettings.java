package io.quorate.sql.session.setting;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SessionFormat.IntervalStyle;
import io.quorate.sql.type.datetime.Zones;
import io.quorate.sql.type.tid.RowPositions;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What every value and every name needs to know of the settings, kept until one of them changes.
public final class DerivedSettings {
    /// The settings that switch operators off.
    private static final Map<String, Set<PlannerRule>> OPERATOR_SWITCHES =
            Map.ofEntries(
                    Map.entry("constraint_exclusion", Set.of(PlannerRule.CONSTRAINT_EXCLUSION)),
                    Map.entry("enable_bitmapscan", Set.of(PlannerRule.BITMAP_SCAN)),
                    Map.entry("enable_hashjoin", Set.of(PlannerRule.HASH_JOIN)),
                    Map.entry("enable_incremental_sort", Set.of(PlannerRule.INCREMENTAL_SORT)),
                    Map.entry("enable_indexonlyscan", Set.of(PlannerRule.INDEX_ONLY_SCAN)),
                    Map.entry(
                            "enable_indexscan",
                            Set.of(PlannerRule.INDEX_SCAN, PlannerRule.VECTOR_SEARCH)),
                    Map.entry("enable_mergejoin", Set.of(PlannerRule.MERGE_JOIN)),
                    Map.entry("enable_nestloop", Set.of(PlannerRule.NESTED_LOOP)),
                    Map.entry("enable_seqscan", Set.of(PlannerRule.TABLE_SCAN)),
                    Map.entry("enable_tidscan", Set.of(PlannerRule.ROW_KEY_ACCESS)));

    /// The other settings that are read.
    private static final Set<String> INPUTS =
            Set.of(
                    Settings.CLIENT_ENCODING,
                    "search_path",
                    "read_consistency",
                    "distributed_queries",
                    "join_collapse_limit",
                    "timezone",
                    "datestyle",
                    "intervalstyle",
                    "extra_float_digits",
                    "bytea_output",
                    "lc_monetary");

    private final Settings settings;
    private final BiFunction<Schema, List<String>, ObjectNames> names;
    private final SessionRoles roles;
    private final RowPositions positions;
    private @Nullable Read read;
    private @Nullable Path path;
    private @Nullable Made made;

    /// The settings, read.
    ///
    /// @param plain a format that knows neither the transaction nor the schema
    private record Read(
            long version,
            String searchPath,
            SessionFormat plain,
            StageChoice stages,
            PlanSettings planSettings) {}

    /// The schemas of `search_path` that exist in a schema.
    private record Path(
            Read of, Schema schema, Principal role, boolean hasTemporary, List<String> existing) {}

    /// The last format, and what it was made of.
    ///
    /// @param version of all settings, since the role decides the search path of its names
    private record Made(long version, Schema schema, SessionFormat format) {}

    public DerivedSettings(
            Settings settings,
            BiFunction<Schema, List<String>, ObjectNames> names,
            SessionRoles roles,
            RowPositions positions) {
        this.positions = positions;
        this.roles = roles;
        this.settings = settings;
        this.names = names;
    }

    /// The schemas of `search_path`, those that exist, and that of temporary objects.
    public List<String> searchPath(Schema schema) {
        Principal role = roles.principal();
        Read now = read();
        Path last = path;
        // The temporary objects of a foreign caller must not stand in for those of the owner.
        boolean hasTemporary = !roles.hasForeignCaller();
        if (last == null
                || last.of() != now
                || last.schema() != schema
                || last.role() != role
                || last.hasTemporary() != hasTemporary) {
            List<String> existing =
                    SearchPath.resolve(now.searchPath(), role, schema, hasTemporary);
            last = new Path(now, schema, role, hasTemporary, existing);
            path = last;
        }
        return last.existing();
    }

    /// @param micros when the transaction began; microseconds since 2000-01-01 UTC
    public SessionFormat format(Schema schema, long micros) {
        Made last = made;
        if (last != null
                && last.version() == settings.version()
                && last.schema() == schema
                && last.format().transactionMicros() == micros) {
            return last.format();
        }
        long version = settings.version();
        SessionFormat format =
                read().plain()
                        .withTransactionMicros(micros)
                        .withNames(names.apply(schema, searchPath(schema)));
        if (schema.has(Difference.OWN_ZONE_ABBREVIATIONS)) {
            format = format.preferringOwnAbbreviations();
        }
        made = new Made(version, schema, format);
        return format;
    }

    public StageChoice stages() {
        return read().stages();
    }

    public PlanSettings planSettings() {
        return read().planSettings();
    }

    private Read read() {
        Read last = read;
        if (last == null || last.version() != settings.derivedVersion()) {
            String path = require("search_path");
            // Stale reads must not need other nodes.
            String stages =
                    require("read_consistency").equals("stale")
                            ? "off"
                            : require("distributed_queries");
            last =
                    new Read(
                            settings.derivedVersion(),
                            path,
                            plainFormat(),
                            StageChoice.valueOf(stages.toUpperCase(Locale.ROOT)),
                            PlanSettings.of(
                                    switchedOff(),
                                    Integer.parseInt(require("join_collapse_limit"))));
            read = last;
        }
        return last;
    }

    /// Whether a change of the setting with that lower-case name outdates the values that were read.
    static boolean dependOn(String key) {
        return INPUTS.contains(key) || OPERATOR_SWITCHES.containsKey(key);
    }

    private String require(String key) {
        Check.that(dependOn(key), "each setting that is read is listed");
        return settings.require(key);
    }

    private Set<PlannerRule> switchedOff() {
        Set<PlannerRule> rules = EnumSet.noneOf(PlannerRule.class);
        OPERATOR_SWITCHES.forEach((name, switched) -> {
            if (require(name).equals("off")) {
                rules.addAll(switched);
            }
        });
        return rules;
    }

    private SessionFormat plainFormat() {
        String zone = require("timezone");
        String dateStyle = require("datestyle");
        return new SessionFormat(
                Zones.ofName(zone),
                DateStyles.style(dateStyle),
                DateStyles.order(dateStyle),
                IntervalStyle.valueOf(require("intervalstyle").toUpperCase(Locale.ROOT)),
                Integer.parseInt(require("extra_float_digits")),
                require("bytea_output").equals("hex"),
                0,
                ObjectNames.NONE,
                positions,
                false,
                require("lc_monetary").startsWith("en_US") ? '$' : ' ',
                settings.clientEncoding());
    }
}
