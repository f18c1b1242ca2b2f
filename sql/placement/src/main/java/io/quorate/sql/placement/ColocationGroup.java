package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Tables and indexes that begin with the same column, and so are split at the same values.
///
/// @param name its label, or else the name of its root table; not unique
/// @param root the oid of the table that the others refer to, or else of the oldest
/// @param members at least two, in key order, as in `keys`
public record ColocationGroup(String name, long root, List<Member> members, Colocation keys) {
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

    /// Where a member stands among [#members].
    public int numberOf(Member member) {
        KeyRange range = member.range();
        return keys.members().indexOf(new KeySpan(range.start(), range.end()));
    }

    /// A value of [#keys] for people.
    String textOf(ByteSlice value, SessionFormat format) {
        SqlType type = ColocatedKeys.commonType(members.getFirst().firstType());
        return KeyText.ofValue(
                Check.present(type, "a group has a type"),
                members.getFirst().index().orders().getFirst(),
                value,
                format);
    }
}
