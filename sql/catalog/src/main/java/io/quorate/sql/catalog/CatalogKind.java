package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The kinds of [CatalogObject]. `ObjectFormat` gives each its key prefix and codec.
///
/// A constant has the name of the parser's [ObjectKind]. Names are part of the locks that nodes exchange, and must stay.
public enum CatalogKind {
    DATABASE(DatabaseDescriptor.class, CommentTarget.DATABASE, Storage.CLUSTER),
    ROLE(RoleDescriptor.class, CommentTarget.ROLE, Storage.CLUSTER),
    SCHEMA(NamespaceDescriptor.class, CommentTarget.NAMESPACE, Storage.ROW),
    TYPE(TypeDescriptor.class, CommentTarget.TYPE, Storage.ROW),
    TABLE(TableDescriptor.class, CommentTarget.RELATION, Storage.ROW),
    SEQUENCE(SequenceDescriptor.class, CommentTarget.RELATION, Storage.ROW),
    VIEW(ViewDescriptor.class, CommentTarget.RELATION, Storage.ROW),
    ROUTINE(RoutineDescriptor.class, CommentTarget.ROUTINE, Storage.ROW),
    COLLATION(CollationDescriptor.class, CommentTarget.COLLATION, Storage.ROW),
    OPERATOR(OperatorDescriptor.class, CommentTarget.OPERATOR, Storage.ROW),
    CAST(CastDescriptor.class, CommentTarget.CAST, Storage.ROW),
    EXTENSION(DatabaseDescriptor.Extension.class, CommentTarget.EXTENSION, Storage.EMBEDDED),
    TEXT_SEARCH_CONFIGURATION(
            TextSearchDescriptor.class, CommentTarget.SEARCH_CONFIGURATION, Storage.EMBEDDED),
    PUBLICATION(Publication.class, CommentTarget.PUBLICATION, Storage.EMBEDDED),
    SUBSCRIPTION(Subscription.class, Subscription.CLASS_OID, Storage.ROW),
    EXTENSION_PACKAGE(ExtensionPackage.class, ExtensionPackage.CLASS_OID, Storage.CLUSTER),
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
    private final String noun = name().toLowerCase(Locale.ROOT).replace('_', ' ');

    CatalogKind(Class<? extends CatalogObject> descriptor, long classOid, Storage storage) {
        this.descriptor = descriptor;
        this.classOid = classOid;
        this.storage = storage;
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

    public String noun() {
        return noun;
    }
}
