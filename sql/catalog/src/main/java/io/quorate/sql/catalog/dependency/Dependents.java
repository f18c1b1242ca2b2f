package io.quorate.sql.catalog.dependency;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Follows the edges of a [DependencyClosure] backwards. The cost grows with the objects that stored
/// expressions name, and not with the catalog.
public final class Dependents {
    private Dependents() {}

    /// Lists the tables that may have a computation with one of the objects in its closure, in order
    /// of oid.
    public static List<TableDescriptor> computingWith(
            Collection<CatalogObject> changed, Schema schema) {
        Set<Long> oids = changed.stream().map(CatalogObject::oid).collect(Collectors.toSet());
        List<CatalogObject> reached = new ArrayList<>(changed);
        // A quoted body has no references to follow backwards, so each input is followed forwards.
        for (long input : schema.inputsOfComputations()) {
            CatalogObject object = schema.holderOf(input);
            if (object != null
                    && DependencyClosure.ofObjects(List.of(input), schema).objects().stream()
                            .anyMatch(each -> oids.contains(each.oid()))) {
                reached.add(object);
            }
        }
        List<CatalogObject> users = new ArrayList<>(changed);
        reached.forEach(object -> users.addAll(schema.referrersOf(object)));
        users.addAll(
                storing(users.stream().filter(TypeDescriptor.class::isInstance).toList(), schema));

        Map<Long, TableDescriptor> tables = new TreeMap<>();
        for (CatalogObject user : users) {
            if (user instanceof TableDescriptor table && !tables.containsKey(table.oid())) {
                Hierarchy.withPartitions(table, schema)
                        .forEach(each -> tables.put(each.oid(), each));
            }
        }
        return List.copyOf(tables.values());
    }

    /// Lists the tables that may store values of the types, also inside other types, in order of oid.
    public static List<TableDescriptor> storing(Collection<CatalogObject> types, Schema schema) {
        Map<Long, CatalogObject> found = new TreeMap<>();
        Deque<CatalogObject> pending = new ArrayDeque<>(types);
        while (!pending.isEmpty()) {
            Cancellation.step();
            CatalogObject used = pending.remove();
            for (CatalogObject user : schema.referrersOf(used)) {
                boolean hasValues =
                        used instanceof TypeDescriptor
                                || RowField.of(user, schema).stream()
                                        .anyMatch(each -> holds(each.type(), used))
                                || (user instanceof TypeDescriptor type
                                        && holds(type.type(), used));
                if (hasValues && found.putIfAbsent(user.oid(), user) == null) {
                    pending.add(user);
                }
            }
        }
        return found.values().stream()
                .filter(TableDescriptor.class::isInstance)
                .map(TableDescriptor.class::cast)
                .toList();
    }

    private static boolean holds(@Nullable SqlType type, CatalogObject relation) {
        return type != null && (type.oid() == relation.oid() || holds(type.element(), relation));
    }
}
