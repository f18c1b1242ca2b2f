package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table's place among parents and children, by INHERITS or as a partition. Only the child names the other, so a
/// parent's descriptor does not grow with its partitions. Columns and checks correspond by name.
///
/// @param parents their oids, in the order of INHERITS; one for a partition
/// @param bound null unless the table is a partition
/// @param key null unless the table is partitioned. Such a table has no rows or index entries of its own
/// @param inheritedColumns the ids of the columns that only its parents define
/// @param links of the checks, indexes and foreign keys that only its parents define
/// @param noInherit the oids of the checks that its children do not get
public record Inheritance(
        List<Long> parents,
        @Nullable Bound bound,
        @Nullable Key key,
        List<Integer> inheritedColumns,
        List<Link> links,
        List<Long> noInherit) {

    public static final Inheritance NONE =
            new Inheritance(List.of(), null, null, List.of(), List.of(), List.of());

    /// What PARTITION BY says.
    ///
    /// @param keys bound SQL over the table's columns
    public record Key(Strategy strategy, List<String> keys) {
        public Key {
            keys = List.copyOf(keys);
        }

        public Key renumbered(IdMap ids) {
            return new Key(strategy, keys.stream().map(ids::expression).toList());
        }
    }

    /// @param origin the oid of the parent's object
    public record Link(long oid, long origin) {}

    public Inheritance {
        parents = List.copyOf(parents);
        inheritedColumns = List.copyOf(inheritedColumns);
        links = List.copyOf(links);
        noInherit = List.copyOf(noInherit);
    }

    public boolean isPartition() {
        return bound != null;
    }

    /// The expressions of its partition key; empty if it has none.
    public List<String> keys() {
        return key == null ? List.of() : key.keys();
    }

    /// The parent's object that a check, index or foreign key is a copy of; 0 if it is the table's own.
    public long originOf(long oid) {
        for (Link link : links) {
            if (link.oid() == oid) {
                return link.origin();
            }
        }
        return 0;
    }

    public Inheritance withParents(List<Long> newParents, @Nullable Bound newBound) {
        return new Inheritance(newParents, newBound, key, inheritedColumns, links, noInherit);
    }

    public Inheritance withKey(Key newKey) {
        return new Inheritance(parents, bound, newKey, inheritedColumns, links, noInherit);
    }

    /// With every expression of the key changed.
    public Inheritance mapKeys(UnaryOperator<String> change) {
        return key == null
                ? this
                : withKey(new Key(key.strategy(), key.keys().stream().map(change).toList()));
    }

    public Inheritance withInheritedColumns(List<Integer> ids) {
        return new Inheritance(parents, bound, key, ids, links, noInherit);
    }

    public Inheritance withColumn(int id, boolean isInherited) {
        List<Integer> ids = new ArrayList<>(inheritedColumns);
        ids.removeIf(each -> each == id);
        if (isInherited) {
            ids.add(id);
        }
        return withInheritedColumns(ids);
    }

    /// @param origin 0 makes the object the table's own
    public Inheritance withLink(long oid, long origin) {
        List<Link> all = new ArrayList<>(links);
        all.removeIf(link -> link.oid() == oid);
        if (origin != 0) {
            all.add(new Link(oid, origin));
        }
        return new Inheritance(parents, bound, key, inheritedColumns, all, noInherit);
    }

    public Inheritance withNoInherit(long check) {
        return new Inheritance(
                parents,
                bound,
                key,
                inheritedColumns,
                links,
                Stream.concat(noInherit.stream(), Stream.of(check)).toList());
    }

    /// Without what it says of objects that the table no longer has.
    public Inheritance trimmedTo(Predicate<Integer> hasColumn, Predicate<Long> hasPart) {
        return new Inheritance(
                parents,
                bound,
                key,
                inheritedColumns.stream().filter(hasColumn).toList(),
                links.stream().filter(link -> hasPart.test(link.oid())).toList(),
                noInherit.stream().filter(hasPart).toList());
    }

    public Inheritance renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .mapEach(Inheritance::parents, ids::id)
                .map(Inheritance::key, old -> old.renumbered(ids))
                .mapEach(
                        Inheritance::links, each -> new Link(ids.id(each.oid), ids.id(each.origin)))
                .mapEach(Inheritance::noInherit, ids::id)
                .build();
    }
}
