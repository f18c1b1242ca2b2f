package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import java.util.List;

/// An object with an oid, a name and an owner. Columns, indexes, constraints, triggers and policies are parts of one.
///
/// [CatalogKind] lists the implementations. See "A kind of object" in `docs/internals/extending.md`.
public sealed interface CatalogObject
        permits CatalogObject.InSchema,
                CastDescriptor,
                DatabaseDescriptor,
                DatabaseDescriptor.Extension,
                ExtensionPackage,
                NamespaceDescriptor,
                Publication,
                RoleDescriptor,
                Subscription,
                TextSearchDescriptor {
    long oid();

    String name();

    /// Returns a copy in which every id, its own and those that it refers to, has passed through `ids`.
    CatalogObject renumbered(IdMap ids);

    default CatalogKind catalogKind() {
        return CatalogKind.of(this);
    }

    /// The object as `pg_depend` and `pg_description` identify it.
    default CommentTarget address() {
        return new CommentTarget(catalogKind().classOid(), oid(), 0);
    }

    /// The word for the object in messages, such as `materialized view`.
    default String noun() {
        return catalogKind().noun();
    }

    /// The name of the schema that contains the object; empty if it is in none.
    default String schemaIn(Schema catalog) {
        return "";
    }

    /// The oid of the role that owns the object.
    default long ownerIn(Schema catalog) {
        return catalog.ownerOf(oid());
    }

    /// The dependencies of the object and its parts on other objects. Owners and grantees are not among them.
    default List<Reference> references() {
        return References.of(this);
    }

    /// An object that has a catalog row of its own and names its schema. It is not sealed, so that every switch over objects
    /// has a case that serves new kinds.
    non-sealed interface InSchema extends CatalogObject {
        String schema();

        /// Returns the object under another name, perhaps in another schema.
        InSchema withName(String newSchema, String newName);

        @Override
        default String schemaIn(Schema catalog) {
            return schema();
        }
    }
}
