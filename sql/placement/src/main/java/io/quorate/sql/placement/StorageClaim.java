package io.quorate.sql.placement;

import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives a placement rule to keys that no committed table has. The catalog stores claims among the
/// cluster's settings, so they reach the scheduler as all other rules do.
///
/// @param madeMillis the oracle's time when the claim was made or renewed
public record StorageClaim(Kind kind, long storage, PlacementRule rule, long madeMillis) {
    private static final String PREFIX = "claim:";

    /// No zone's name has this character.
    private static final String SEPARATOR = "\0";

    /// Spare claims end at multiples of this number, so that their regions keep their boundaries.
    private static final long SPARE_NUMBERS = 1_024;

    public enum Kind {
        /// Covers one storage that is about to be written.
        EXACT,

        /// Covers the unused storage numbers from its own up to [#spareEnd], or up to the next spare
        /// claim. Later storage with the same rule then begins in a region that is placed already.
        SPARE
    }

    /// Returns whether a key of the cluster's settings is that of a claim.
    public static boolean isKey(String key) {
        return key.startsWith(PREFIX);
    }

    /// Lists the claims of a catalog, in the order of their storage numbers.
    public static List<StorageClaim> allIn(Catalog catalog) {
        return catalog.settings().entrySet().stream()
                .filter(setting -> isKey(setting.getKey()))
                .map(setting -> parse(setting.getKey(), setting.getValue()))
                .sorted(Comparator.comparingLong(StorageClaim::storage))
                .toList();
    }

    /// Returns the rule of the exact claim of a storage; null if the catalog has no such claim.
    public static @Nullable PlacementRule ruleOf(long storage, Catalog catalog) {
        String key = keyOf(Kind.EXACT, storage);
        String value = catalog.settings().get(key);
        return value == null ? null : parse(key, value).rule();
    }

    private static StorageClaim parse(String key, String value) {
        String[] name = key.split(":", -1);
        String[] fields = value.split(SEPARATOR, -1);
        PlacementRule rule =
                new PlacementRule(
                        Integer.parseInt(fields[1]),
                        InheritedRules.zonesIn(fields[2]),
                        fields[3].isEmpty() ? null : fields[3]);
        return new StorageClaim(
                Kind.valueOf(name[1]), Long.parseLong(name[2]), rule, Long.parseLong(fields[0]));
    }

    public String key() {
        return keyOf(kind, storage);
    }

    private static String keyOf(Kind kind, long storage) {
        return PREFIX + kind + ":" + storage;
    }

    public String value() {
        return String.join(
                SEPARATOR,
                Long.toString(madeMillis),
                Integer.toString(rule.replicas()),
                String.join(",", rule.replicaZones()),
                Objects.requireNonNullElse(rule.leaderZone(), ""));
    }

    /// Returns the first storage number that a spare claim cannot cover.
    public long spareEnd() {
        return (storage / SPARE_NUMBERS + 1) * SPARE_NUMBERS;
    }
}
