package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.codec.ObjectFormat;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns the descriptors of one scope of the [Catalog] into [CatalogEdits].
public final class CatalogWriter {
    private final CatalogEdits edits;
    private final long scope;

    CatalogWriter(CatalogEdits edits, long scope) {
        this.edits = edits;
        this.scope = scope;
    }

    private void write(ByteSlice row, @Nullable ByteSlice value) {
        edits.add(CatalogRow.inScope(scope, row), value);
    }

    public void put(CatalogObject object) {
        write(CatalogRow.of(object.catalogKind()).key(object.oid()), ObjectFormat.encode(object));
    }

    /// Removes a database with every row in its scope.
    ///
    /// @param reader sees the committed rows
    public void remove(DatabaseDescriptor database, Transaction reader) {
        long oid = database.oid();
        boolean isInitial = DatabaseDescriptor.INITIAL.stream().anyMatch(each -> each.oid() == oid);
        write(CatalogRow.DATABASES.key(oid), isInitial ? DatabaseCodec.write(null) : null);
        List<ByteSlice> keys = new ArrayList<>();
        for (KeyRange range : DatabaseRanges.of(oid)) {
            try (Transaction.RowCursor rows = reader.statement().scan(range, false, 0)) {
                for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                    keys.add(row.key());
                }
            }
        }
        keys.forEach(key -> edits.add(key, null));
    }

    /// @param value null to remove the setting
    public void putSetting(String name, @Nullable String value) {
        write(
                CatalogRow.SETTINGS.prefix().concat(ByteSlice.utf8(name)),
                value == null ? null : ByteSlice.utf8(value));
    }

    /// Writes the rows in which two states of the scope differ.
    public void putChanges(SchemaObjects before, SchemaObjects after) {
        for (Change<Long, CatalogObject> change : after.changesSince(before)) {
            if (change.after() != null) {
                put(change.after());
            } else if (change.before() != null) {
                write(CatalogRow.of(change.before().catalogKind()).key(change.key()), null);
            }
        }
        for (Change<Long, RightsDescriptor> change : after.rights().changesSince(before.rights())) {
            write(
                    CatalogRow.RIGHTS.key(change.key()),
                    change.after() == null ? null : RoleCodec.write(change.after()));
        }
        after.comments()
                .changesSince(before.comments())
                .forEach(change -> putComment(change.key(), change.after()));
    }

    /// Writes a comment, or removes it if `text` is null.
    public void putComment(CommentTarget target, @Nullable String text) {
        write(CatalogRow.keyOf(target), text == null ? null : DescriptorCodec.write(target, text));
    }
}
