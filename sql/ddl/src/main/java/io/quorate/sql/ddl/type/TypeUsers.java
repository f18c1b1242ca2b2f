package io.quorate.sql.ddl.type;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Target;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds what computes with some changed types or routines, directly or through other types,
/// routines and operators. A relation stands for its row type.
final class TypeUsers {
    /// What counts as a use of a relation's row type.
    enum Reach {
        /// Only naming the type or one of its fields.
        TYPES,
        /// Also reading the relation's rows, or naming it in a `regclass` constant.
        TYPES_AND_READS
    }

    private final Reach reach;
    private final Schema schema;

    /// The changed objects, and the types, routines and operators that use them.
    private final Set<Long> affected = new HashSet<>();

    /// The changed objects, and all that refer to an affected object in any way.
    private final Map<Long, CatalogObject> candidates = new TreeMap<>();

    TypeUsers(Collection<? extends CatalogObject> changed, Reach reach, Schema schema) {
        this.reach = reach;
        this.schema = schema;
        for (CatalogObject object : changed) {
            affected.add(object.oid());
            candidates.put(object.oid(), object);
        }
        Deque<CatalogObject> pending = new ArrayDeque<>(changed);
        while (!pending.isEmpty()) {
            Cancellation.step();
            for (CatalogObject user : schema.referrersOf(pending.remove())) {
                candidates.put(user.oid(), user);
                if (!isAffected(user.oid()) && dependsOnAffected(user)) {
                    affected.add(user.oid());
                    pending.add(user);
                }
            }
        }
    }

    /// Returns the objects of a class whose expressions may use an affected object, in oid order.
    <T> List<T> candidates(Class<T> kind) {
        return candidates.values().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /// Whether the object is a changed one, or a type, routine or operator that uses one.
    boolean isAffected(long oid) {
        return affected.contains(oid);
    }

    /// Whether a stored expression of the table names an object whose oid matches, or reads a value
    /// of a type whose oid matches.
    boolean computesWith(LongPredicate oids, String sql, TableDescriptor table) {
        return names(oids, sql, reach, schema)
                || (oids.test(table.oid()) && StoredExpressions.readsOwnRow(sql))
                || table.visibleColumns().stream()
                        .anyMatch(column ->
                                matches(oids, column.type())
                                        && StoredExpressions.namesColumn(sql, column.name()));
    }

    /// Whether a stored expression names a type, routine or operator whose oid matches.
    static boolean names(LongPredicate oids, @Nullable String sql, Reach reach, Schema schema) {
        return names(oids, References.targetsOf(sql), reach, schema);
    }

    private boolean dependsOnAffected(CatalogObject user) {
        return user instanceof RoutineDescriptor || user instanceof OperatorDescriptor
                ? names(this::isAffected, targetsOf(user), reach, schema)
                : EmbeddedTypes.in(user).stream().anyMatch(this::isAffected);
    }

    /// Returns the targets of a routine or operator that are within the reach.
    private List<Target> targetsOf(CatalogObject user) {
        List<Target> targets = new ArrayList<>();
        CatalogObject declaration = user;
        if (reach == Reach.TYPES
                && user instanceof RoutineDescriptor routine
                && routine.body() instanceof RoutineDescriptor.Standard body
                && body.isBound()) {
            body.texts().forEach(sql -> targets.add(new Reference.Sql(sql, true)));
            declaration = routine.withBody(new RoutineDescriptor.Source(RoutineDescriptor.SQL, ""));
        }
        declaration.references().forEach(each -> targets.add(each.target()));
        return targets;
    }

    private static boolean names(
            LongPredicate oids, List<Target> targets, Reach reach, Schema schema) {
        List<Target> named =
                targets.stream()
                        .flatMap(target ->
                                target instanceof Reference.Sql sql
                                        ? References.parse(sql).stream()
                                        : Stream.of(target))
                        .filter(target ->
                                reach == Reach.TYPES_AND_READS
                                        || !(target instanceof Reference.Id(CommentTarget to)
                                                && to.classOid() == CommentTarget.RELATION))
                        .toList();
        return Uses.of(named, schema).stream().anyMatch(use -> oids.test(use.object()));
    }

    /// Whether the oid of a type, or of its elements, matches.
    static boolean matches(LongPredicate oids, @Nullable SqlType type) {
        return type != null && (oids.test(type.oid()) || matches(oids, type.element()));
    }
}
