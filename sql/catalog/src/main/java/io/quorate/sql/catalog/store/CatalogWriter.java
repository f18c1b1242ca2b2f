package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.CommentTarget;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.codec.CollationCodec;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.codec.RoutineCodec;
import io.quorate.sql.catalog.codec.TypeCodec;
import io.quorate.txn.api.Transaction;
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

    public void put(DatabaseDescriptor database) {
        write(CatalogRow.DATABASES.key(database.oid()), DatabaseCodec.write(database));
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
            try (Transaction.RowCursor rows = reader.scan(range, false, 0)) {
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

    /// Writes all objects of a new database.
    public void putAll(SchemaObjects objects) {
        objects.namespaces().values().forEach(this::put);
        objects.types().values().forEach(this::put);
        objects.tables().values().forEach(this::put);
        objects.sequences().values().forEach(this::put);
        objects.views().values().forEach(this::put);
        objects.routines().values().forEach(this::put);
        objects.collations().values().forEach(this::put);
        objects.rights().values().forEach(this::put);
        objects.comments().forEach(this::putComment);
    }

    public void put(NamespaceDescriptor namespace) {
        write(CatalogRow.NAMESPACES.key(namespace.oid()), DescriptorCodec.write(namespace));
    }

    public void remove(NamespaceDescriptor namespace) {
        write(CatalogRow.NAMESPACES.key(namespace.oid()), null);
    }

    public void put(TypeDescriptor type) {
        write(CatalogRow.TYPES.key(type.oid()), TypeCodec.write(type));
    }

    public void remove(TypeDescriptor type) {
        write(CatalogRow.TYPES.key(type.oid()), null);
    }

    public void put(TableDescriptor table) {
        write(CatalogRow.TABLES.key(table.oid()), DescriptorCodec.write(table));
    }

    public void put(SequenceDescriptor sequence) {
        write(CatalogRow.SEQUENCES.key(sequence.oid()), DescriptorCodec.write(sequence));
    }

    public void remove(TableDescriptor table) {
        write(CatalogRow.TABLES.key(table.oid()), null);
    }

    public void remove(SequenceDescriptor sequence) {
        write(CatalogRow.SEQUENCES.key(sequence.oid()), null);
    }

    public void put(ViewDescriptor view) {
        write(CatalogRow.VIEWS.key(view.oid()), DescriptorCodec.write(view));
    }

    public void remove(ViewDescriptor view) {
        write(CatalogRow.VIEWS.key(view.oid()), null);
    }

    public void put(RoutineDescriptor routine) {
        write(CatalogRow.ROUTINES.key(routine.oid()), RoutineCodec.write(routine));
    }

    public void remove(RoutineDescriptor routine) {
        write(CatalogRow.ROUTINES.key(routine.oid()), null);
    }

    public void put(CollationDescriptor collation) {
        write(CatalogRow.COLLATIONS.key(collation.oid()), CollationCodec.write(collation));
    }

    public void remove(CollationDescriptor collation) {
        write(CatalogRow.COLLATIONS.key(collation.oid()), null);
    }

    public void put(RoleDescriptor role) {
        write(CatalogRow.ROLES.key(role.oid()), RoleCodec.write(role));
    }

    public void remove(RoleDescriptor role) {
        write(CatalogRow.ROLES.key(role.oid()), null);
    }

    public void put(RightsDescriptor rights) {
        write(CatalogRow.RIGHTS.key(rights.object()), RoleCodec.write(rights));
    }

    public void removeRights(long object) {
        write(CatalogRow.RIGHTS.key(object), null);
    }

    public void putComment(CommentTarget target, String text) {
        write(CatalogRow.keyOf(target), DescriptorCodec.write(target, text));
    }

    public void removeComment(CommentTarget target) {
        write(CatalogRow.keyOf(target), null);
    }
}
