package io.quorate.sql.ddl.region;

import io.quorate.raftstore.internal.Colocation;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Tables and indexes that begin with the same column, and so are split at the same values.
///
/// @param name its label, or else the name of its root table; not unique
/// @param members at least two, in key order, as in `keys`
public record ColocationGroup(String name, List<Member> members, Colocation keys) {
    /// The rows of a table, or one of its secondary indexes.
    public record Member(TableDescriptor table, IndexDescriptor index) {
        public KeyRange range() {
            return Keys.ofIndex(table, index);
        }

        SqlType firstType() {
            return table.columns().get(table.positionOf(index.columnIds().getFirst())).type();
        }
    }

    public ColocationGroup {
        members = List.copyOf(members);
    }
}
