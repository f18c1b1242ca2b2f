package io.quorate.sql.ddl.parameter;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.upgrade.ComputedData;
import java.util.List;

/// `ALTER TABLE … RESET (upgrade_findings)`, which dismisses what an upgrade has found in a table's rows.
public final class UpgradeFindings {
    static final String NAME = "upgrade_findings";

    /// The clause that each finding about rows names, and no other problem.
    public static final String DISMISSAL = "RESET (" + NAME + ")";

    private UpgradeFindings() {}

    /// Returns the table with its rows marked as checked, if it has findings about them.
    static TableDescriptor dismissed(TableDescriptor table) {
        ComputedData before = table.computed();
        List<String> kept =
                before.problems().stream().filter(each -> !each.contains(DISMISSAL)).toList();
        if (kept.size() == before.problems().size()) {
            return table;
        }
        return table.withComputed(
                new ComputedData(
                        before.indexesVersion(),
                        ComputedData.LAST_CORRECTION,
                        before.outdated(),
                        kept));
    }
}
