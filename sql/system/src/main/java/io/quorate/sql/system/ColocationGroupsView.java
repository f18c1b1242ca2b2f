package io.quorate.sql.system;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.placement.CatalogPlacement;
import io.quorate.sql.placement.ColocationGroup;
import io.quorate.sql.placement.ColocationGroup.Member;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.colocation_groups`: a row for each member of a co-location group in the current database. Like
/// `pg_class`, it is for everyone.
public final class ColocationGroupsView {
    private static final long OID = 13_915;

    private ColocationGroupsView() {}

    public static SystemView of() {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "colocation_groups",
                List.of(
                        new SystemColumn("colocation_group", SqlType.TEXT, true),
                        new SystemColumn("root", SqlType.REGCLASS, true),
                        new SystemColumn("schema_name", SqlType.TEXT, true),
                        new SystemColumn("table_name", SqlType.TEXT, true),
                        new SystemColumn("index_name", SqlType.TEXT, false),
                        new SystemColumn("leader_zone", SqlType.TEXT, false)),
                (context, scan) -> fill(context.schema(), scan));
    }

    private static void fill(Schema schema, SystemView.Scan rows) {
        CatalogPlacement placement = new CatalogPlacement(schema.catalog());

        for (ColocationGroup group : placement.groups()) {
            if (schema.table(group.root()) == null) {
                continue;
            }
            for (Member member : group.members()) {
                // Records lie with the rows, wherever their index is.
                if (IndexRecords.areRecords(member.index())) {
                    continue;
                }
                rows.add(
                        new @Nullable Object[] {
                            group.name(),
                            group.root(),
                            member.table().schema(),
                            member.table().name(),
                            member.index().primary() ? null : member.index().name(),
                            placement.zoneAt(member.range().start())
                        });
            }
        }
    }
}
