package io.quorate.sql.catalog;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What users have made, by oid. Immutable.
///
/// @param namespaces without `public`, which is always there
/// @param roles the stored ones
/// @param rights by the oid of the object that they are about
public record SchemaObjects(
        Map<Long, NamespaceDescriptor> namespaces,
        Map<Long, TypeDescriptor> types,
        Map<Long, TableDescriptor> tables,
        Map<Long, SequenceDescriptor> sequences,
        Map<Long, ViewDescriptor> views,
        Map<CommentTarget, String> comments,
        Map<Long, RoleDescriptor> roles,
        Map<Long, RightsDescriptor> rights) {
    public static final SchemaObjects NONE =
            new SchemaObjects(
                    Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of());

    public SchemaObjects {
        namespaces = new TreeMap<>(namespaces);
        types = new TreeMap<>(types);
        tables = new TreeMap<>(tables);
        sequences = new TreeMap<>(sequences);
        views = new TreeMap<>(views);
        comments = new TreeMap<>(comments);
        roles = new TreeMap<>(roles);
        rights = new TreeMap<>(rights);
    }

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
        return withNamespaces(with(namespaces, namespace.oid(), namespace));
    }

    public SchemaObjects with(TypeDescriptor type) {
        return withTypes(with(types, type.oid(), type));
    }

    public SchemaObjects with(TableDescriptor table) {
        return withTables(with(tables, table.oid(), table));
    }

    public SchemaObjects with(SequenceDescriptor sequence) {
        return withSequences(with(sequences, sequence.oid(), sequence));
    }

    public SchemaObjects with(ViewDescriptor view) {
        return withViews(with(views, view.oid(), view));
    }

    public SchemaObjects withComment(CommentTarget target, String text) {
        return withComments(with(comments, target, text));
    }

    public SchemaObjects with(RoleDescriptor role) {
        return withRoles(with(roles, role.oid(), role));
    }

    public SchemaObjects without(RoleDescriptor role) {
        return withRoles(without(roles, role.oid()));
    }

    public SchemaObjects with(RightsDescriptor changed) {
        return withRights(with(rights, changed.object(), changed));
    }

    public SchemaObjects withoutRights(long object) {
        return withRights(without(rights, object));
    }

    public SchemaObjects without(NamespaceDescriptor namespace) {
        return withNamespaces(without(namespaces, namespace.oid()));
    }

    public SchemaObjects without(TypeDescriptor type) {
        return withTypes(without(types, type.oid()));
    }

    public SchemaObjects without(TableDescriptor table) {
        return withTables(without(tables, table.oid()));
    }

    public SchemaObjects without(SequenceDescriptor sequence) {
        return withSequences(without(sequences, sequence.oid()));
    }

    public SchemaObjects without(ViewDescriptor view) {
        return withViews(without(views, view.oid()));
    }

    public SchemaObjects withoutComment(CommentTarget target) {
        return withComments(without(comments, target));
    }

    private SchemaObjects withNamespaces(Map<Long, NamespaceDescriptor> changed) {
        return new SchemaObjects(changed, types, tables, sequences, views, comments, roles, rights);
    }

    private SchemaObjects withTypes(Map<Long, TypeDescriptor> changed) {
        return new SchemaObjects(
                namespaces, changed, tables, sequences, views, comments, roles, rights);
    }

    private SchemaObjects withTables(Map<Long, TableDescriptor> changed) {
        return new SchemaObjects(
                namespaces, types, changed, sequences, views, comments, roles, rights);
    }

    private SchemaObjects withSequences(Map<Long, SequenceDescriptor> changed) {
        return new SchemaObjects(
                namespaces, types, tables, changed, views, comments, roles, rights);
    }

    private SchemaObjects withViews(Map<Long, ViewDescriptor> changed) {
        return new SchemaObjects(
                namespaces, types, tables, sequences, changed, comments, roles, rights);
    }

    private SchemaObjects withComments(Map<CommentTarget, String> changed) {
        return new SchemaObjects(
                namespaces, types, tables, sequences, views, changed, roles, rights);
    }

    private SchemaObjects withRoles(Map<Long, RoleDescriptor> changed) {
        return new SchemaObjects(
                namespaces, types, tables, sequences, views, comments, changed, rights);
    }

    private SchemaObjects withRights(Map<Long, RightsDescriptor> changed) {
        return new SchemaObjects(
                namespaces, types, tables, sequences, views, comments, roles, changed);
    }

    /// The rights upon what is not there any more, by its oid.
    public List<Long> orphanedRights() {
        return rights.keySet().stream().filter(object -> !hasObject(object)).toList();
    }

    private boolean hasObject(long oid) {
        return types.containsKey(oid)
                || has(new CommentTarget(CommentTarget.NAMESPACE, oid, 0))
                || has(new CommentTarget(CommentTarget.RELATION, oid, 0));
    }

    /// The comments on what is not there any more.
    public List<CommentTarget> orphanedComments() {
        return comments.keySet().stream().filter(target -> !has(target)).toList();
    }

    /// With those of another set, which have oids of their own.
    public SchemaObjects and(SchemaObjects others) {
        return new SchemaObjects(
                both(namespaces, others.namespaces),
                both(types, others.types),
                both(tables, others.tables),
                both(sequences, others.sequences),
                both(views, others.views),
                both(comments, others.comments),
                both(roles, others.roles),
                both(rights, others.rights));
    }

    private static <K extends Comparable<K>, V> Map<K, V> both(Map<K, V> some, Map<K, V> others) {
        Map<K, V> all = new TreeMap<>(some);
        all.putAll(others);
        return all;
    }

    /// Whether a comment's target is among them.
    public boolean has(CommentTarget target) {
        long oid = target.objectOid();
        if (target.classOid() == CommentTarget.EXTENSION) {
            // Extensions are part of the database's descriptor; DROP EXTENSION removes the comment.
            return true;
        }
        if (target.classOid() == CommentTarget.TYPE) {
            return types.containsKey(oid);
        }
        if (target.classOid() == CommentTarget.NAMESPACE) {
            return oid == Schema.PUBLIC_OID || namespaces.containsKey(oid);
        }
        TableDescriptor table = tables.get(oid);
        if (target.subId() > 0) {
            return hasColumn(oid, target.subId());
        }
        boolean isRelation = target.classOid() == CommentTarget.RELATION;
        if (isRelation && (table != null || sequences.containsKey(oid) || views.containsKey(oid))) {
            return true;
        }
        for (TableDescriptor each : tables.values()) {
            boolean found =
                    (isRelation && TablePart.of(each).stream().anyMatch(part -> part.oid() == oid))
                            || each.indexes().stream().anyMatch(index -> index.oid() == oid)
                            || (!isRelation && each.hasConstraint(oid));
            if (found) {
                return true;
            }
        }
        return !isRelation
                && types.values().stream()
                        .anyMatch(type ->
                                type instanceof TypeDescriptor.DomainType domain
                                        && domain.checks().stream()
                                                .anyMatch(check -> check.oid() == oid));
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
        for (TypeDescriptor type : types.values()) {
            if (type instanceof TypeDescriptor.CompositeType composite
                    && composite.relationOid() == relation) {
                return composite.fields().stream().anyMatch(field -> field.number() == number);
            }
        }
        return has(new CommentTarget(CommentTarget.RELATION, relation, 0));
    }

    private static <K extends Comparable<K>, V> Map<K, V> with(Map<K, V> all, K key, V value) {
        Map<K, V> more = new TreeMap<>(all);
        more.put(key, value);
        return more;
    }

    private static <K extends Comparable<K>, V> Map<K, V> without(Map<K, V> all, K key) {
        Map<K, V> rest = new TreeMap<>(all);
        rest.remove(key);
        return rest;
    }
}
