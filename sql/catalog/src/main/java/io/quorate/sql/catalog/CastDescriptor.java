package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.type.CastContext;

/// A user's cast. It has no schema and no owner.
///
/// @param function 0 if values go through their text form
/// @param isBinary whether it was declared WITHOUT FUNCTION, which only types that are stored as text allow
public record CastDescriptor(
        long oid, long source, long target, long function, boolean isBinary, CastContext context)
        implements CatalogObject {
    /// A key that is unique among the casts of a database.
    @Override
    public String name() {
        return source + " to " + target;
    }

    public boolean appliesIn(CastContext place) {
        return context.compareTo(place) <= 0;
    }

    @Override
    public CastDescriptor renumbered(IdMap ids) {
        return new CastDescriptor(
                ids.id(oid), ids.id(source), ids.id(target), ids.id(function), isBinary, context);
    }
}
