package io.quorate.server.migrate.consent;

import io.quorate.server.migrate.side.Baseline;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Records which differences each `--accept NAME` and `--skip-refused` stands for, so that passing the option to a later step
/// waives no later difference.
///
/// An option is *bound* to the differences that were shown under its name before it was first given. If there were none, it is
/// bound to those that its first command finds. If that finds none either, the user has given it in advance, and it is bound to the
/// first [intended][Difference.Kind#INTENDED] ones. Besides, it always covers the [harmless][Difference.Kind#HARMLESS] ones.
///
/// The answers depend only on what was recorded at the last [#write], so the order of the differences in a comparison has no effect.
public final class ConsentLedger {
    private static final String SKIP_REFUSED = "--skip-refused";

    // The entries begin with these words.
    private static final String GIVEN = "given ";
    private static final String BOUND = "bound ";
    private static final String COVERS = "covers ";

    /// The arguments of `--accept`, and [#SKIP_REFUSED] if that is given.
    private final Set<String> options;

    private final Set<String> newEntries = new HashSet<>();
    private final boolean isFirstRecord;
    private Baseline recorded;

    private ConsentLedger(Set<String> accepted, boolean skipsRefused, @Nullable Baseline stored) {
        options = new HashSet<>(accepted);
        if (skipsRefused) {
            options.add(SKIP_REFUSED);
        }
        options.forEach(option -> newEntries.add(GIVEN + option));
        isFirstRecord = stored == null;
        recorded = stored == null ? Baseline.ofNames(List.of()) : stored;
    }

    /// Reads the ledger of a database, for a command with these options.
    public static ConsentLedger read(
            Set<String> accepted, boolean skipsRefused, SqlClient cluster, String database)
            throws SQLException {
        return new ConsentLedger(
                accepted, skipsRefused, Baseline.read(DatabaseSetting.CONSENT, cluster, database));
    }

    /// Tells whether `--accept` covers a difference. The caller shows the difference either way.
    public boolean accepts(Difference difference) {
        if (options.contains(difference.exactName())) {
            return true;
        }
        String name = difference.object();
        if (options.contains(name)) {
            return covers(name, difference);
        }
        if (!recorded.has(GIVEN + name)) {
            bind(name, difference);
        }
        return false;
    }

    /// Tells whether `--skip-refused` covers a refused statement.
    public boolean skips(Difference refusal) {
        return options.contains(SKIP_REFUSED) && covers(SKIP_REFUSED, refusal);
    }

    /// Binds the options to a refused statement that `start` goes on without.
    public void noteLeftBehind(Difference refusal) {
        for (String option : List.of(refusal.object(), SKIP_REFUSED)) {
            if (options.contains(option)) {
                bind(option, refusal);
            }
        }
    }

    /// Notes that `start` has left a part of an object behind. If release 0.5.0 ran it, only this shows what a name was given for.
    public void noteUsedByStart(String name) {
        if (isFirstRecord && options.contains(name)) {
            recorded = recorded.withNames(List.of(GIVEN + name));
        }
    }

    public void write(SqlClient cluster, String database) throws SQLException {
        Baseline updated = recorded.withNames(newEntries);
        if (isFirstRecord || !updated.equals(recorded)) {
            updated.write(DatabaseSetting.CONSENT, cluster, database);
        }
        recorded = updated;
    }

    private boolean covers(String option, Difference difference) {
        if (!recorded.has(BOUND + option)
                && (!recorded.has(GIVEN + option)
                        || difference.kind() != Difference.Kind.UNFOLLOWED)) {
            bind(option, difference);
            return true;
        }
        if (difference.kind() == Difference.Kind.HARMLESS) {
            // A later step may rate it otherwise, as `revert` does a REVOKE.
            newEntries.add(entryOf(option, difference));
            return true;
        }
        return recorded.has(entryOf(option, difference));
    }

    private void bind(String option, Difference difference) {
        newEntries.add(BOUND + option);
        newEntries.add(entryOf(option, difference));
    }

    private static String entryOf(String option, Difference difference) {
        return COVERS + option + " " + difference.exactName();
    }
}
