package io.quorate.sql.session.setting;

import static io.quorate.sql.session.setting.ValueRule.oneOf;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.session.setting.SettingDefinition.Effect;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of the extension `vector`. A session keeps them as an application's own settings, which is all that they are
/// in a database without the extension. The extension adds their defaults and checks.
final class VectorSettings {
    static final Map<String, SettingDefinition> ALL =
            Map.ofEntries(
                    entry("hnsw.ef_search", "40", new NumberRule(true, "", 1, 1_000)),
                    entry(
                            "hnsw.iterative_scan",
                            "off",
                            oneOf("off", "relaxed_order", "strict_order")),
                    entry(
                            "hnsw.max_scan_tuples",
                            "20000",
                            new NumberRule(true, "", 1, Integer.MAX_VALUE)),
                    entry("hnsw.scan_mem_multiplier", "1", new NumberRule(false, "", 1, 1_000)),
                    entry("ivfflat.iterative_scan", "off", oneOf("off", "relaxed_order")),
                    entry("ivfflat.max_probes", "32768", new NumberRule(true, "", 1, 32_768)),
                    entry("ivfflat.probes", "1", new NumberRule(true, "", 1, 32_768)));

    private VectorSettings() {}

    private static Map.Entry<String, SettingDefinition> entry(
            String name, String value, ValueRule rule) {
        return Map.entry(name, new SettingDefinition(name, value, Effect.APPLIED, rule));
    }

    /// Returns a kept value in its normal form, or the default if it is unset or invalid. Start-up values, and those from
    /// before CREATE EXTENSION, were never checked.
    static String effective(SettingDefinition definition, @Nullable String kept) {
        if (kept == null || kept.isEmpty()) {
            return definition.defaultValue();
        }
        try {
            return definition
                    .rule()
                    .accept(
                            new ValueRule.Input(
                                    definition.name(), kept, definition.defaultValue()));
        } catch (QuorateException _) {
            return definition.defaultValue();
        }
    }
}
