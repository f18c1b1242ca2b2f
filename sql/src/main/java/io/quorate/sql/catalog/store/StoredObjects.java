package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.CommentTarget;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.codec.TypeCodec;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes objects of the catalog's rows.
final class StoredObjects {
    private final Map<Long, NamespaceDescriptor> namespaces;
    private final Map<Long, TypeDescriptor> types;
    private final Map<Long, TableDescriptor> tables;
    private final Map<Long, SequenceDescriptor> sequences;
    private final Map<Long, ViewDescriptor> views;
    private final Map<CommentTarget, String> comments;
    private final Map<Long, RoleDescriptor> roles;
    private final Map<Long, RightsDescriptor> rights;
    private final SchemaObjects similar;

    /// @param known what there is before the first row
    /// @param similar whose objects are used in place of equal ones that are read
    StoredObjects(SchemaObjects known, SchemaObjects similar) {
        this.similar = similar;
        namespaces = new TreeMap<>(known.namespaces());
        types = new TreeMap<>(known.types());
        tables = new TreeMap<>(known.tables());
        sequences = new TreeMap<>(known.sequences());
        views = new TreeMap<>(known.views());
        comments = new TreeMap<>(known.comments());
        roles = new TreeMap<>(known.roles());
        rights = new TreeMap<>(known.rights());
    }

    /// @param value null where there is no row
    void take(ByteSlice key, @Nullable ByteSlice value) {
        if (CatalogRow.COMMENTS.has(key)) {
            set(
                    comments,
                    similar.comments(),
                    CatalogRow.commentTarget(key),
                    value,
                    row -> DescriptorCodec.readComment(row).text());
        } else if (!(takes(
                        CatalogRow.NAMESPACES,
                        namespaces,
                        similar.namespaces(),
                        DescriptorCodec::readNamespace,
                        key,
                        value)
                || takes(CatalogRow.TYPES, types, similar.types(), TypeCodec::read, key, value)
                || takes(
                        CatalogRow.TABLES,
                        tables,
                        similar.tables(),
                        DescriptorCodec::readTable,
                        key,
                        value)
                || takes(
                        CatalogRow.SEQUENCES,
                        sequences,
                        similar.sequences(),
                        DescriptorCodec::readSequence,
                        key,
                        value)
                || takes(
                        CatalogRow.VIEWS,
                        views,
                        similar.views(),
                        DescriptorCodec::readView,
                        key,
                        value)
                || takes(CatalogRow.ROLES, roles, similar.roles(), RoleCodec::readRole, key, value)
                || takes(
                        CatalogRow.RIGHTS,
                        rights,
                        similar.rights(),
                        RoleCodec::readRights,
                        key,
                        value))) {
            throw new CorruptBytes("the catalog has a key of an unknown kind: " + key);
        }
    }

    private static <T> boolean takes(
            CatalogRow kind,
            Map<Long, T> all,
            Map<Long, T> similar,
            Function<ByteSlice, T> read,
            ByteSlice key,
            @Nullable ByteSlice value) {
        if (!kind.has(key)) {
            return false;
        }
        set(all, similar, kind.oid(key), value, read);
        return true;
    }

    private static <K, T> void set(
            Map<K, T> all,
            Map<K, T> similar,
            K key,
            @Nullable ByteSlice value,
            Function<ByteSlice, T> read) {
        if (value == null) {
            all.remove(key);
        } else {
            T object = read.apply(value);
            T same = similar.get(key);
            all.put(key, same != null && same.equals(object) ? same : object);
        }
    }

    SchemaObjects objects() {
        return new SchemaObjects(
                namespaces, types, tables, sequences, views, comments, roles, rights);
    }
}
