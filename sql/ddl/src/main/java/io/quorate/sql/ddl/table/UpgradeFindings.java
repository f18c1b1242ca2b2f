package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Option;
import java.util.List;

/// `ALTER TABLE … RESET (upgrade_findings)`, which dismisses what an upgrade has found in a table's rows.
public final class UpgradeFindings {
    private static final String NAME = "upgrade_findings";

    /// The clause that each finding about rows names, and no other problem.
    public static final String DISMISSAL = "RESET (" + NAME + ")";

    private UpgradeFindings() {}

    static boolean isIn(List<Option> options) {
        return others(options).size() < options.size();
    }

    static List<Option> others(List<Option> options) {
        return options.stream().filter(option -> !option.name().equals(NAME)).toList();
    }

    /// Marks the rows of a table as checked, if it has findings about them.
    static void dismiss(TableDescriptor found, SchemaTransaction changes) {
        changes.lock(DdlLock.ONLINE, found);
        TableDescriptor table = Check.present(changes.known().table(found.oid()), "it is locked");
        ComputedData before = table.computed();
        List<String> kept =
                before.problems().stream().filter(each -> !each.contains(DISMISSAL)).toList();
        if (kept.size() < before.problems().size()) {
            changes.put(
                    table.withComputed(
                            new ComputedData(
                                    before.indexesVersion(),
                                    ComputedData.LAST_CORRECTION,
                                    before.outdated(),
                                    kept)));
        }
    }
}
