package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.CommentTarget;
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
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.codec.RoutineCodec;
import io.quorate.sql.catalog.codec.TypeCodec;
import io.quorate.sql.catalog.map.PersistentTreeMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes objects of the catalog's rows.
final class StoredObjects {
    private PersistentTreeMap<Long, NamespaceDescriptor> namespaces;
    private PersistentTreeMap<Long, TypeDescriptor> types;
    private PersistentTreeMap<Long, TableDescriptor> tables;
    private PersistentTreeMap<Long, SequenceDescriptor> sequences;
    private PersistentTreeMap<Long, ViewDescriptor> views;
    private PersistentTreeMap<Long, RoutineDescriptor> routines;
    private PersistentTreeMap<Long, CollationDescriptor> collations;
    private PersistentTreeMap<CommentTarget, String> comments;
    private PersistentTreeMap<Long, RoleDescriptor> roles;
    private PersistentTreeMap<Long, RightsDescriptor> rights;
    private final SchemaObjects known;
    private final SchemaObjects similar;

    /// @param known what there is before the first row
    /// @param similar whose objects are used in place of equal ones that are read
    StoredObjects(SchemaObjects known, SchemaObjects similar) {
        this.known = known;
        this.similar = similar;
        namespaces = known.namespaces();
        types = known.types();
        tables = known.tables();
        sequences = known.sequences();
        views = known.views();
        routines = known.routines();
        collations = known.collations();
        comments = known.comments();
        roles = known.roles();
        rights = known.rights();
    }

    /// @param value null where there is no row
    void take(ByteSlice key, @Nullable ByteSlice value) {
        if (CatalogRow.COMMENTS.has(key)) {
            comments =
                    set(
                            comments,
                            similar.comments(),
                            CatalogRow.commentTarget(key),
                            value,
                            row -> DescriptorCodec.readComment(row).text());
        } else if (CatalogRow.NAMESPACES.has(key)) {
            namespaces =
                    set(
                            namespaces,
                            similar.namespaces(),
                            CatalogRow.NAMESPACES.oid(key),
                            value,
                            DescriptorCodec::readNamespace);
        } else if (CatalogRow.TYPES.has(key)) {
            types = set(types, similar.types(), CatalogRow.TYPES.oid(key), value, TypeCodec::read);
        } else if (CatalogRow.TABLES.has(key)) {
            tables =
                    set(
                            tables,
                            similar.tables(),
                            CatalogRow.TABLES.oid(key),
                            value,
                            DescriptorCodec::readTable);
        } else if (CatalogRow.SEQUENCES.has(key)) {
            sequences =
                    set(
                            sequences,
                            similar.sequences(),
                            CatalogRow.SEQUENCES.oid(key),
                            value,
                            DescriptorCodec::readSequence);
        } else if (CatalogRow.VIEWS.has(key)) {
            views =
                    set(
                            views,
                            similar.views(),
                            CatalogRow.VIEWS.oid(key),
                            value,
                            DescriptorCodec::readView);
        } else if (CatalogRow.ROUTINES.has(key)) {
            routines =
                    set(
                            routines,
                            similar.routines(),
                            CatalogRow.ROUTINES.oid(key),
                            value,
                            RoutineCodec::read);
        } else if (CatalogRow.COLLATIONS.has(key)) {
            collations =
                    set(
                            collations,
                            similar.collations(),
                            CatalogRow.COLLATIONS.oid(key),
                            value,
                            CollationCodec::read);
        } else if (CatalogRow.ROLES.has(key)) {
            roles =
                    set(
                            roles,
                            similar.roles(),
                            CatalogRow.ROLES.oid(key),
                            value,
                            RoleCodec::readRole);
        } else if (CatalogRow.RIGHTS.has(key)) {
            rights =
                    set(
                            rights,
                            similar.rights(),
                            CatalogRow.RIGHTS.oid(key),
                            value,
                            RoleCodec::readRights);
        } else {
            throw new CorruptBytes("the catalog has a key of an unknown kind: " + key);
        }
    }

    private static <K extends Comparable<K>, T> PersistentTreeMap<K, T> set(
            PersistentTreeMap<K, T> all,
            Map<K, T> similar,
            K key,
            @Nullable ByteSlice value,
            Function<ByteSlice, T> read) {
        if (value == null) {
            return all.without(key);
        }
        T object = read.apply(value);
        T same = similar.get(key);
        return all.with(key, same != null && same.equals(object) ? same : object);
    }

    SchemaObjects objects() {
        return known.withNamespaces(namespaces)
                .withTypes(types)
                .withTables(tables)
                .withSequences(sequences)
                .withViews(views)
                .withRoutines(routines)
                .withCollations(collations)
                .withComments(comments)
                .withRoles(roles)
                .withRights(rights);
    }
}
