package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.map.PersistentTreeMap;
import io.quorate.sql.catalog.map.PersistentTreeMap.Change;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What users have made, by oid. Immutable: a change costs as much as its descriptor is large, and shares the rest.
///
/// @param namespaces without `public`, which is always there
/// @param roles the stored ones
/// @param rights by the oid of the object that they are about
/// @param index follows from the descriptors
public record SchemaObjects(
        PersistentTreeMap<Long, NamespaceDescriptor> namespaces,
        PersistentTreeMap<Long, TypeDescriptor> types,
        PersistentTreeMap<Long, TableDescriptor> tables,
        PersistentTreeMap<Long, SequenceDescriptor> sequences,
        PersistentTreeMap<Long, ViewDescriptor> views,
        PersistentTreeMap<Long, RoutineDescriptor> routines,
        PersistentTreeMap<Long, CollationDescriptor> collations,
        PersistentTreeMap<CommentTarget, String> comments,
        PersistentTreeMap<Long, RoleDescriptor> roles,
        PersistentTreeMap<Long, RightsDescriptor> rights,
        SchemaIndex index) {
    public static final SchemaObjects NONE =
            new SchemaObjects(
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    SchemaIndex.EMPTY);

    /// The catalogs that list the objects of a database which can have a comment.
    private static final List<Long> COMMENTED =
            List.of(
                    CommentTarget.TYPE,
                    CommentTarget.RELATION,
                    CommentTarget.ROUTINE,
                    CommentTarget.CONSTRAINT,
                    CommentTarget.TRIGGER,
                    CommentTarget.COLLATION,
                    CommentTarget.POLICY,
                    CommentTarget.NAMESPACE);

    public static SchemaObjects of(
            Collection<TableDescriptor> tables, Collection<SequenceDescriptor> sequences) {
        SchemaObjects objects = NONE;
        for (TableDescriptor table : tables) {
            objects = objects.with(table);
        }
        for (SequenceDescriptor sequence : sequences) {
            objects = objects.with(sequence);
        }
        return objects;
    }

    public SchemaObjects with(NamespaceDescriptor namespace) {
        return withNamespaces(namespaces.with(namespace.oid(), namespace));
    }

    public SchemaObjects without(NamespaceDescriptor namespace) {
        return withNamespaces(namespaces.without(namespace.oid()));
    }

    public SchemaObjects with(TypeDescriptor type) {
        return withTypes(types.with(type.oid(), type));
    }

    public SchemaObjects without(TypeDescriptor type) {
        return withTypes(types.without(type.oid()));
    }

    public SchemaObjects with(TableDescriptor table) {
        return withTables(tables.with(table.oid(), table));
    }

    public SchemaObjects without(TableDescriptor table) {
        return withTables(tables.without(table.oid()));
    }

    public SchemaObjects with(SequenceDescriptor sequence) {
        return withSequences(sequences.with(sequence.oid(), sequence));
    }

    public SchemaObjects without(SequenceDescriptor sequence) {
        return withSequences(sequences.without(sequence.oid()));
    }

    public SchemaObjects with(ViewDescriptor view) {
        return withViews(views.with(view.oid(), view));
    }

    public SchemaObjects without(ViewDescriptor view) {
        return withViews(views.without(view.oid()));
    }

    public SchemaObjects with(RoutineDescriptor routine) {
        return withRoutines(routines.with(routine.oid(), routine));
    }

    public SchemaObjects without(RoutineDescriptor routine) {
        return withRoutines(routines.without(routine.oid()));
    }

    public SchemaObjects with(CollationDescriptor collation) {
        return withCollations(collations.with(collation.oid(), collation));
    }

    public SchemaObjects without(CollationDescriptor collation) {
        return withCollations(collations.without(collation.oid()));
    }

    public SchemaObjects with(RoleDescriptor role) {
        return withRoles(roles.with(role.oid(), role));
    }

    public SchemaObjects without(RoleDescriptor role) {
        return withRoles(roles.without(role.oid()));
    }

    public SchemaObjects withComment(CommentTarget target, String text) {
        return withComments(comments.with(target, text));
    }

    public SchemaObjects withoutComment(CommentTarget target) {
        return withComments(comments.without(target));
    }

    public SchemaObjects with(RightsDescriptor changed) {
        return withRights(rights.with(changed.object(), changed));
    }

    public SchemaObjects withoutRights(long object) {
        return withRights(rights.without(object));
    }

    public SchemaObjects withNamespaces(PersistentTreeMap<Long, NamespaceDescriptor> changed) {
        return new SchemaObjects(
                changed,
                types,
                tables,
                sequences,
                views,
                routines,
                collations,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(namespaces)));
    }

    public SchemaObjects withTypes(PersistentTreeMap<Long, TypeDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                changed,
                tables,
                sequences,
                views,
                routines,
                collations,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(types)));
    }

    public SchemaObjects withTables(PersistentTreeMap<Long, TableDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                changed,
                sequences,
                views,
                routines,
                collations,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(tables)));
    }

    public SchemaObjects withSequences(PersistentTreeMap<Long, SequenceDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                changed,
                views,
                routines,
                collations,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(sequences)));
    }

    public SchemaObjects withViews(PersistentTreeMap<Long, ViewDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                sequences,
                changed,
                routines,
                collations,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(views)));
    }

    public SchemaObjects withRoutines(PersistentTreeMap<Long, RoutineDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                sequences,
                views,
                changed,
                collations,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(routines)));
    }

    public SchemaObjects withCollations(PersistentTreeMap<Long, CollationDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                sequences,
                views,
                routines,
                changed,
                comments,
                roles,
                rights,
                indexAfter(changed.changesSince(collations)));
    }

    public SchemaObjects withComments(PersistentTreeMap<CommentTarget, String> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                sequences,
                views,
                routines,
                collations,
                changed,
                roles,
                rights,
                index);
    }

    public SchemaObjects withRoles(PersistentTreeMap<Long, RoleDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                sequences,
                views,
                routines,
                collations,
                comments,
                changed,
                rights,
                indexAfter(changed.changesSince(roles)));
    }

    public SchemaObjects withRights(PersistentTreeMap<Long, RightsDescriptor> changed) {
        return new SchemaObjects(
                namespaces,
                types,
                tables,
                sequences,
                views,
                routines,
                collations,
                comments,
                roles,
                changed,
                index);
    }

    private <V> SchemaIndex indexAfter(List<Change<Long, V>> changes) {
        SchemaIndex updated = index;
        for (Change<Long, V> change : changes) {
            updated = updated.replace(change.key(), change.before(), change.after());
        }
        return updated;
    }

    /// With those of another set, which have oids of their own.
    public SchemaObjects and(SchemaObjects others) {
        return new SchemaObjects(
                namespaces.and(others.namespaces),
                types.and(others.types),
                tables.and(others.tables),
                sequences.and(others.sequences),
                views.and(others.views),
                routines.and(others.routines),
                collations.and(others.collations),
                comments.and(others.comments),
                roles.and(others.roles),
                rights.and(others.rights),
                index.and(others.index));
    }

    /// The table, view, sequence, type, routine, collation, namespace or role of that oid.
    @Nullable Object descriptor(long oid) {
        Long key = oid;
        Object found = tables.get(key);
        found = found != null ? found : views.get(key);
        found = found != null ? found : sequences.get(key);
        found = found != null ? found : types.get(key);
        found = found != null ? found : routines.get(key);
        found = found != null ? found : collations.get(key);
        found = found != null ? found : namespaces.get(key);
        return found != null ? found : roles.get(key);
    }

    /// The descriptors that have a key of the index, in order of oid.
    List<Object> having(SchemaIndex.Entry key) {
        List<Object> found = new ArrayList<>(1);
        for (long owner : index.owners(key)) {
            found.add(Check.present(descriptor(owner), "the index follows the descriptors"));
        }
        return found;
    }

    /// The oids whose rights have lost their object since an earlier state, or were added without one.
    public List<Long> orphanedRights(SchemaObjects earlier) {
        if (rights.isEmpty()) {
            return List.of();
        }
        Set<Long> suspects = replacedOids(earlier);
        rights.changesSince(earlier.rights).forEach(change -> suspects.add(change.key()));
        return suspects.stream().filter(oid -> rights.containsKey(oid) && !hasObject(oid)).toList();
    }

    /// The same for comments.
    public List<CommentTarget> orphanedComments(SchemaObjects earlier) {
        if (comments.isEmpty()) {
            return List.of();
        }
        Set<CommentTarget> suspects = new TreeSet<>();
        replacedOids(earlier).forEach(oid -> suspects.addAll(commentsOn(oid)));
        comments.changesSince(earlier.comments).forEach(change -> suspects.add(change.key()));
        return suspects.stream()
                .filter(target -> comments.containsKey(target) && !has(target))
                .toList();
    }

    /// The targets of the comments on an object and on its columns.
    private List<CommentTarget> commentsOn(long oid) {
        List<CommentTarget> targets = new ArrayList<>();
        for (long catalog : COMMENTED) {
            targets.addAll(
                    comments.keysFrom(
                            new CommentTarget(catalog, oid, Integer.MIN_VALUE),
                            target -> target.classOid() == catalog && target.objectOid() == oid));
        }
        return targets;
    }

    /// Of the earlier descriptors that are replaced or gone, and of their parts.
    private Set<Long> replacedOids(SchemaObjects earlier) {
        List<Change<Long, ?>> changes = new ArrayList<>();
        changes.addAll(namespaces.changesSince(earlier.namespaces));
        changes.addAll(types.changesSince(earlier.types));
        changes.addAll(tables.changesSince(earlier.tables));
        changes.addAll(sequences.changesSince(earlier.sequences));
        changes.addAll(views.changesSince(earlier.views));
        changes.addAll(routines.changesSince(earlier.routines));
        changes.addAll(collations.changesSince(earlier.collations));
        Set<Long> oids = new TreeSet<>();
        for (Change<Long, ?> change : changes) {
            if (change.before() != null) {
                oids.add(change.key());
                oids.addAll(SchemaIndex.partsOf(change.before()));
            }
        }
        return oids;
    }

    private boolean hasObject(long oid) {
        return types.containsKey(oid)
                || routines.containsKey(oid)
                || collations.containsKey(oid)
                || has(new CommentTarget(CommentTarget.NAMESPACE, oid, 0))
                || has(new CommentTarget(CommentTarget.RELATION, oid, 0));
    }

    /// Whether a comment's target is among them.
    public boolean has(CommentTarget target) {
        long oid = target.objectOid();
        if (target.isInDatabaseDescriptor()) {
            return true;
        }
        if (target.classOid() == CommentTarget.ROUTINE) {
            return routines.containsKey(oid);
        }
        if (target.classOid() == CommentTarget.COLLATION) {
            return collations.containsKey(oid);
        }
        if (target.classOid() == CommentTarget.TYPE) {
            return types.containsKey(oid);
        }
        if (target.classOid() == CommentTarget.NAMESPACE) {
            return oid == Schema.PUBLIC_OID || namespaces.containsKey(oid);
        }
        if (target.classOid() == CommentTarget.TRIGGER
                || target.classOid() == CommentTarget.POLICY) {
            return ownersOf(oid).stream().anyMatch(Relation.class::isInstance);
        }
        TableDescriptor table = tables.get(oid);
        if (target.subId() > 0) {
            return hasColumn(oid, target.subId());
        }
        boolean isRelation = target.classOid() == CommentTarget.RELATION;
        if (isRelation && (table != null || sequences.containsKey(oid) || views.containsKey(oid))) {
            return true;
        }
        for (Object owner : ownersOf(oid)) {
            if (owner instanceof TableDescriptor each) {
                boolean isConstraint = each.hasConstraint(oid);
                if (each.index(oid) != null || (isRelation ? !isConstraint : isConstraint)) {
                    return true;
                }
            } else if (!isRelation && owner instanceof TypeDescriptor.DomainType domain) {
                return domain.checks().stream().anyMatch(check -> check.oid() == oid);
            }
        }
        return false;
    }

    private List<Object> ownersOf(long part) {
        return having(SchemaIndex.Entry.key(SchemaIndex.Kind.PART, part));
    }

    private boolean hasColumn(long relation, int number) {
        TableDescriptor table = tables.get(relation);
        if (table != null) {
            return table.positionOf(number) >= 0;
        }
        ViewDescriptor view = views.get(relation);
        if (view != null) {
            return number <= view.columns().size();
        }
        for (Object owner : ownersOf(relation)) {
            if (owner instanceof TypeDescriptor.CompositeType composite
                    && composite.relationOid() == relation) {
                return composite.fields().stream().anyMatch(field -> field.number() == number);
            }
        }
        return has(new CommentTarget(CommentTarget.RELATION, relation, 0));
    }
}
