package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The kinds of [CatalogObject]. `ObjectFormat` gives each its key prefix and codec.
///
/// A constant has the name of the parser's [ObjectKind]. Names are part of the locks that nodes exchange, and must stay.
public enum CatalogKind {
    DATABASE(DatabaseDescriptor.class, CommentTarget.DATABASE, Storage.CLUSTER, null),
    ROLE(RoleDescriptor.class, CommentTarget.ROLE, Storage.CLUSTER, null),
    SCHEMA(NamespaceDescriptor.class, CommentTarget.NAMESPACE, Storage.ROW, null),
    TYPE(TypeDescriptor.class, CommentTarget.TYPE, Storage.ROW, null),
    TABLE(TableDescriptor.class, CommentTarget.RELATION, Storage.ROW, null),
    SEQUENCE(SequenceDescriptor.class, CommentTarget.RELATION, Storage.ROW, null),
    VIEW(ViewDescriptor.class, CommentTarget.RELATION, Storage.ROW, null),
    ROUTINE(RoutineDescriptor.class, CommentTarget.ROUTINE, Storage.ROW, ClusterFeature.ROUTINES),
    COLLATION(
            CollationDescriptor.class,
            CommentTarget.COLLATION,
            Storage.ROW,
            ClusterFeature.COLLATIONS),
    OPERATOR(
            OperatorDescriptor.class,
            CommentTarget.OPERATOR,
            Storage.ROW,
            ClusterFeature.USER_OPERATORS),
    CAST(CastDescriptor.class, CommentTarget.CAST, Storage.ROW, ClusterFeature.USER_OPERATORS),
    EXTENSION(DatabaseDescriptor.Extension.class, CommentTarget.EXTENSION, Storage.EMBEDDED, null),
    TEXT_SEARCH_CONFIGURATION(
            TextSearchDescriptor.class,
            CommentTarget.SEARCH_CONFIGURATION,
            Storage.EMBEDDED,
            ClusterFeature.TEXT_SEARCH_CONFIGURATIONS),
    PUBLICATION(
            Publication.class,
            CommentTarget.PUBLICATION,
            Storage.EMBEDDED,
            ClusterFeature.LOGICAL_REPLICATION),
    SUBSCRIPTION(
            Subscription.class, Subscription.CLASS_OID, Storage.ROW, ClusterFeature.SUBSCRIPTIONS),
    ;

    public static final List<CatalogKind> ALL = List.of(values());

    /// Where the objects of a kind are stored.
    public enum Storage {
        /// In rows that belong to no database.
        CLUSTER,
        /// In rows of their database.
        ROW,
        /// Inside the [DatabaseDescriptor]. Not for new kinds.
        EMBEDDED
    }

    private final Class<? extends CatalogObject> descriptor;
    private final long classOid;
    private final Storage storage;
    private final @Nullable ClusterFeature feature;
    private final String noun = name().toLowerCase(Locale.ROOT).replace('_', ' ');

    CatalogKind(
            Class<? extends CatalogObject> descriptor,
            long classOid,
            Storage storage,
            @Nullable ClusterFeature feature) {
        this.descriptor = descriptor;
        this.classOid = classOid;
        this.storage = storage;
        this.feature = feature;
    }

    static CatalogKind of(CatalogObject object) {
        for (CatalogKind kind : ALL) {
            if (kind.descriptor.isInstance(object)) {
                return kind;
            }
        }
        throw Check.unreachable(object.getClass() + " has no CatalogKind");
    }

    /// The kind with the same name as the parser's; null if there is none.
    public static @Nullable CatalogKind of(ObjectKind written) {
        return ALL.stream()
                .filter(kind -> kind.name().equals(written.name()))
                .findAny()
                .orElse(null);
    }

    public Class<? extends CatalogObject> descriptor() {
        return descriptor;
    }

    /// The oid of the system table that lists such objects.
    public long classOid() {
        return classOid;
    }

    public Storage storage() {
        return storage;
    }

    /// The feature that must be active before such an object is stored; null if every release has the kind.
    public @Nullable ClusterFeature feature() {
        return feature;
    }

    public String noun() {
        return noun;
    }
}
