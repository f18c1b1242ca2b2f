package io.quorate.sql.ddl.backfill;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.stored.BoundIds;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.UnaryOperator;

/// Gives the objects of a database new ids, for a copy of it: ids are unique in the cluster.
public final class Renumbering implements IdMap {
    private final Map<Long, Long> newIds = new TreeMap<>();

    private final BoundIds boundSql;
    private boolean changesIds;
    private UnaryOperator<Collation> collations = UnaryOperator.identity();

    /// @param source the schema in which the old ids resolve
    /// @param objects those that are copied
    /// @param allocate gives the first of so many unused ids
    public Renumbering(Schema source, List<CatalogObject> objects, IntToLongFunction allocate) {
        boundSql = new BoundIds(source, this::id);
        objects.forEach(object -> object.renumbered(IdMap.outsideSql(this::collect)));
        changesIds = !newIds.isEmpty();
        if (changesIds) {
            // In the same order, which is that of listings and messages.
            long next = allocate.applyAsLong(newIds.size());
            for (Map.Entry<Long, Long> entry : newIds.entrySet()) {
                entry.setValue(next++);
            }
        }
    }

    /// Renumbers `objects` and the objects that are embedded in the database of `source`.
    public static Renumbering ofDatabase(
            Schema source, SchemaObjects objects, IntToLongFunction allocate) {
        List<CatalogObject> all = new ArrayList<>(objects.all());
        all.add(source.database());
        return new Renumbering(source, all, allocate);
    }

    /// Makes references to an object lead to one that exists already, instead of to a copy.
    public void redirect(long old, long existing) {
        newIds.put(old, existing);
        changesIds |= old != existing;
    }

    /// Gives the copies other collations, for a database in which the predefined ones have other rules.
    public void translateCollations(UnaryOperator<Collation> translation) {
        collations = translation;
    }

    @Override
    public Collation collation(Collation collation) {
        return collations.apply(IdMap.super.collation(collation));
    }

    /// Whether the id, or that of the row type whose array it is, occurs in the descriptors.
    public boolean has(long old) {
        return newIds.containsKey(
                old < TableDescriptor.ARRAY_OID_OFFSET
                        ? old
                        : old - TableDescriptor.ARRAY_OID_OFFSET);
    }

    /// The id of the copy; any other id, such as a built-in one or a role's, stays.
    @Override
    public long id(long old) {
        long offset = old < TableDescriptor.ARRAY_OID_OFFSET ? 0 : TableDescriptor.ARRAY_OID_OFFSET;
        return newIds.getOrDefault(old - offset, old - offset) + offset;
    }

    @Override
    public String expression(String sql) {
        return changesIds ? boundSql.replaceIn(sql, false) : sql;
    }

    @Override
    public String statement(String sql) {
        return changesIds ? boundSql.replaceIn(sql, true) : sql;
    }

    /// Notes an id that needs a new one, and returns it unchanged.
    private long collect(long old) {
        if (old >= SqlType.FIRST_USER_OID && old < TableDescriptor.ARRAY_OID_OFFSET) {
            newIds.put(old, old);
        }
        return old;
    }
}
