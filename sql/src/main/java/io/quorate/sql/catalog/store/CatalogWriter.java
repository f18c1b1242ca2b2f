package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CommentTarget;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.codec.TypeCodec;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Writes what a transaction changes in the catalog, and remembers the keys: [#finish] notes them with the
/// new version, so that other nodes read those alone.
public final class CatalogWriter {
    /// Who missed more versions than that reads all of the catalog.
    private static final int VERSIONS_NOTED = 1_000;

    private static final int FORM = 1;

    private final Transaction transaction;
    private final Set<ByteSlice> changed;
    private final long scope;

    CatalogWriter(Transaction transaction) {
        this(transaction, new TreeSet<>(), Catalog.SHARED);
    }

    private CatalogWriter(Transaction transaction, Set<ByteSlice> changed, long scope) {
        this.transaction = transaction;
        this.changed = changed;
        this.scope = scope;
    }

    /// Writes the objects of a scope of the [Catalog], as part of the same change.
    public CatalogWriter in(long otherScope) {
        return new CatalogWriter(transaction, changed, otherScope);
    }

    /// Gives the schema as changed so far that version.
    public void finish(long version) {
        ByteWriter out = new ByteWriter(8);
        out.putLong(version);
        transaction.put(CatalogStore.VERSION_KEY, out.toSlice());
        transaction.put(CatalogRow.CHANGES.key(version), writeKeys());
        if (version > VERSIONS_NOTED) {
            transaction.delete(CatalogRow.CHANGES.key(version - VERSIONS_NOTED));
        }
    }

    private ByteSlice writeKeys() {
        ByteWriter out = new ByteWriter();
        out.putByte(FORM);
        out.putVarInt(changed.size());
        changed.forEach(out::putBytes);
        return out.toSlice();
    }

    static List<ByteSlice> readKeys(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int form = in.getByte();
        if (form != FORM) {
            throw new CorruptBytes("changes of the catalog in the unknown form " + form);
        }
        List<ByteSlice> keys = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            keys.add(in.getBytes());
        }
        in.expectEnd();
        return keys;
    }

    private void write(ByteSlice row, @Nullable ByteSlice value) {
        ByteSlice key = CatalogRow.inScope(scope, row);
        changed.add(key);
        if (value == null) {
            transaction.delete(key);
        } else {
            transaction.put(key, value);
        }
    }

    public void put(DatabaseDescriptor database) {
        write(CatalogRow.DATABASES.key(database.oid()), DatabaseCodec.write(database));
    }

    /// Removes a database with every row in its scope.
    public void remove(DatabaseDescriptor database) {
        long oid = database.oid();
        boolean isInitial = DatabaseDescriptor.INITIAL.stream().anyMatch(each -> each.oid() == oid);
        write(CatalogRow.DATABASES.key(oid), isInitial ? DatabaseCodec.write(null) : null);
        List<ByteSlice> keys = new ArrayList<>();
        for (KeyRange range : CatalogStore.rangesOf(oid)) {
            try (Transaction.RowCursor rows = transaction.scan(range, false, 0)) {
                for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                    if (!row.key().equals(CatalogStore.VERSION_KEY)
                            && CatalogRow.scopeOf(row.key()) == oid) {
                        keys.add(row.key());
                    }
                }
            }
        }
        keys.forEach(key -> in(oid).write(CatalogRow.withoutScope(key), null));
    }

    /// Writes all objects of a new database.
    public void putAll(SchemaObjects objects) {
        objects.namespaces().values().forEach(this::put);
        objects.types().values().forEach(this::put);
        objects.tables().values().forEach(this::put);
        objects.sequences().values().forEach(this::put);
        objects.views().values().forEach(this::put);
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
