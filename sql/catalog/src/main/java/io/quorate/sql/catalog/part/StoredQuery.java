package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import java.util.List;

/// The query of a view or materialized view, or a statement of a routine's body.
///
/// @param sql bound SQL, or [UnboundText]
/// @param sources the range table, to which `sql` refers by index
/// @param searchPath for the names in unbound text; empty otherwise

public record StoredQuery(String sql, List<Source> sources, List<String> searchPath) {
    public StoredQuery {
        sources = List.copyOf(sources);
        searchPath = List.copyOf(searchPath);
    }

    /// A relation in FROM, or the composite result type of a function there, as it was when the query was
    /// defined. The query keeps seeing exactly these columns under these names, so renamed and added
    /// columns cannot change how it resolves.
    public record Source(long oid, String schema, String name, List<SourceColumn> columns) {
        public Source {
            columns = List.copyOf(columns);
        }
    }

    /// @param id `pg_attribute.attnum`
    /// @param used whether the query depends on the column
    public record SourceColumn(int id, String name, boolean used) {}

    public boolean isBound() {
        return !UnboundText.isMarked(sql);
    }

    public StoredQuery renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(StoredQuery::sql, ids::statement)
                .mapEach(
                        StoredQuery::sources,
                        each -> new Source(ids.id(each.oid), each.schema, each.name, each.columns))
                .build();
    }
}
