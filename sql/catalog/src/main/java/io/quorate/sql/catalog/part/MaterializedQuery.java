package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;

/// What makes a table a materialised view: the query whose answer it keeps.
///
/// @param populated false where it keeps no answer, so that it cannot be read
public record MaterializedQuery(StoredQuery definition, boolean populated) {
    public MaterializedQuery withPopulated(boolean newPopulated) {
        return new MaterializedQuery(definition, newPopulated);
    }

    public MaterializedQuery renumbered(IdMap ids) {
        return new MaterializedQuery(definition.renumbered(ids), populated);
    }
}
