package io.quorate.sql.catalog.listing;

import io.quorate.common.env.Cancellation;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaIndex.Entry;
import io.quorate.sql.catalog.SchemaIndex.Kind;
import io.quorate.sql.pattern.NamePattern;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the objects of a database that have a matching name, or a part with one. Each method adds the oids of their descriptors
/// to [#found], and returns false if it gave up because there are too many.
public final class NameSearch {
    private final PersistentTreeMap<Entry, Boolean> entries;
    private final NamePattern pattern;
    private final @Nullable String namespace;
    private final int foundMax;
    private final Set<Long> found = new TreeSet<>();

    /// @param namespace null to search all schemas
    public NameSearch(
            Schema schema, NamePattern pattern, @Nullable String namespace, int foundMax) {
        entries = schema.objects().index().entries();
        this.pattern = pattern;
        this.namespace = namespace;
        this.foundMax = foundMax;
    }

    public Set<Long> found() {
        return found;
    }

    /// Searches tables, views, indexes, sequences and types.
    public boolean addRelationsAndTypes() {
        return add(Kind.RELATION, 0)
                && add(Kind.INDEX, 0)
                && add(Kind.OBJECT, CatalogKind.SEQUENCE.ordinal())
                && add(Kind.OBJECT, CatalogKind.TYPE.ordinal());
    }

    /// Searches the constraints of tables. A primary key may have only the name of its index.
    public boolean addConstraints() {
        return add(Kind.CONSTRAINT, 0) && add(Kind.INDEX, 0);
    }

    /// Searches the schemas that have a stored descriptor.
    public boolean addNamespaces() {
        return add(Kind.NAMESPACE, 0);
    }

    private boolean add(Kind kind, long oid) {
        return pattern.search(name -> ceiling(kind, oid, name), name -> add(kind, oid, name));
    }

    private @Nullable String ceiling(Kind kind, long oid, String name) {
        Entry first = after(new Entry(kind, oid, "", name, 0));
        return first == null ? null : first.name();
    }

    private boolean add(Kind kind, long oid, String name) {
        Entry entry = after(new Entry(kind, oid, namespace == null ? "" : namespace, name, 0));
        while (entry != null
                && entry.name().equals(name)
                && (namespace == null || entry.schema().equals(namespace))) {
            found.add(entry.owner());
            if (found.size() > foundMax) {
                return false;
            }
            entry = after(entry);
        }
        return true;
    }

    /// The next entry for the same kind of name; null if there is none.
    private @Nullable Entry after(Entry key) {
        Cancellation.step();
        Iterator<Map.Entry<Entry, Boolean>> rest = entries.entriesFrom(key, false);
        Entry next = rest.hasNext() ? rest.next().getKey() : null;
        return next != null && next.kind() == key.kind() && next.oid() == key.oid() ? next : null;
    }
}
