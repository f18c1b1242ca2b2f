package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What users have made, by oid. Immutable: a change costs as much as its descriptor is large, and shares the rest.
///
/// @param byKind by the ordinal of a [CatalogKind]; without databases, embedded objects, the initial `public` and unchanged
///     built-in roles
/// @param rights by the oid of the object that they are about
/// @param index follows from the descriptors
public record SchemaObjects(
        List<PersistentTreeMap<Long, CatalogObject>> byKind,
        PersistentTreeMap<CommentTarget, String> comments,
        PersistentTreeMap<Long, RightsDescriptor> rights,
        SchemaIndex index) {
    public static final SchemaObjects NONE =
            new SchemaObjects(
                    Collections.nCopies(
                            CatalogKind.ALL.size(), PersistentTreeMap.<Long, CatalogObject>empty()),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    SchemaIndex.EMPTY);

    /// The system tables that list the objects and parts which can have a comment.
    public static final List<Long> COMMENTED =
            Stream.concat(
                            CatalogKind.ALL.stream().map(CatalogKind::classOid),
                            Stream.of(
                                    CommentTarget.CONSTRAINT,
                                    CommentTarget.TRIGGER,
                                    CommentTarget.POLICY))
                    .distinct()
                    .toList();

    public SchemaObjects {
        byKind = List.copyOf(byKind);
    }

    public PersistentTreeMap<Long, CatalogObject> of(CatalogKind kind) {
        return byKind.get(kind.ordinal());
    }

    /// The objects of all kinds, ordered by kind and oid.
    public List<CatalogObject> all() {
        return byKind.stream().flatMap(each -> each.values().stream()).toList();
    }

    public PersistentTreeMap<Long, NamespaceDescriptor> namespaces() {
        return typed(CatalogKind.SCHEMA);
    }

    public PersistentTreeMap<Long, TypeDescriptor> types() {
        return typed(CatalogKind.TYPE);
    }

    public PersistentTreeMap<Long, TableDescriptor> tables() {
        return typed(CatalogKind.TABLE);
    }

    public PersistentTreeMap<Long, SequenceDescriptor> sequences() {
        return typed(CatalogKind.SEQUENCE);
    }

    public PersistentTreeMap<Long, ViewDescriptor> views() {
        return typed(CatalogKind.VIEW);
    }

    public PersistentTreeMap<Long, RoutineDescriptor> routines() {
        return typed(CatalogKind.ROUTINE);
    }

    public PersistentTreeMap<Long, CollationDescriptor> collations() {
        return typed(CatalogKind.COLLATION);
    }

    public PersistentTreeMap<Long, RoleDescriptor> roles() {
        return typed(CatalogKind.ROLE);
    }

    @SuppressWarnings("unchecked") // Each map holds only descriptors of its kind.
    private <T extends CatalogObject> PersistentTreeMap<Long, T> typed(CatalogKind kind) {
        return (PersistentTreeMap<Long, T>) of(kind);
    }

    /// Adds an object, or replaces the one with its oid.
    public SchemaObjects with(CatalogObject object) {
        return with(object.catalogKind(), object.oid(), object);
    }

    public SchemaObjects without(CatalogObject object) {
        return with(object.catalogKind(), object.oid(), null);
    }

    /// Sets the object of an oid, or removes it if `object` is null.
    public SchemaObjects with(CatalogKind kind, long oid, @Nullable CatalogObject object) {
        PersistentTreeMap<Long, CatalogObject> old = of(kind);
        List<PersistentTreeMap<Long, CatalogObject>> changed = new ArrayList<>(byKind);
        changed.set(kind.ordinal(), object == null ? old.without(oid) : old.with(oid, object));
        return new SchemaObjects(
                changed, comments, rights, index.replace(oid, old.get(oid), object));
    }

    /// Sets a comment, or removes it if `text` is null.
    public SchemaObjects withComment(CommentTarget target, @Nullable String text) {
        return new SchemaObjects(
                byKind,
                text == null ? comments.without(target) : comments.with(target, text),
                rights,
                index);
    }

    public SchemaObjects with(RightsDescriptor changed) {
        return new SchemaObjects(byKind, comments, rights.with(changed.object(), changed), index);
    }

    public SchemaObjects withoutRights(long object) {
        return new SchemaObjects(byKind, comments, rights.without(object), index);
    }

    /// With those of another set, which have oids of their own.
    public SchemaObjects and(SchemaObjects others) {
        List<PersistentTreeMap<Long, CatalogObject>> both = new ArrayList<>(byKind.size());
        CatalogKind.ALL.forEach(kind -> both.add(of(kind).and(others.of(kind))));
        return new SchemaObjects(
                both,
                comments.and(others.comments),
                rights.and(others.rights),
                index.and(others.index));
    }

    /// Copies all objects, comments and rights under other ids.
    public SchemaObjects renumbered(IdMap ids) {
        SchemaObjects copies = NONE;
        for (CatalogObject object : all()) {
            copies = copies.with(object.renumbered(ids));
        }
        for (RightsDescriptor old : rights.values()) {
            copies =
                    copies.with(
                            new RightsDescriptor(ids.id(old.object()), old.owner(), old.grants()));
        }
        for (Map.Entry<CommentTarget, String> old : comments.entrySet()) {
            copies = copies.withComment(old.getKey().renumbered(ids), old.getValue());
        }
        return copies;
    }

    /// The objects that were added, replaced or removed since an earlier state, ordered by kind and oid.
    public List<Change<Long, CatalogObject>> changesSince(SchemaObjects earlier) {
        List<Change<Long, CatalogObject>> changes = new ArrayList<>();
        CatalogKind.ALL.forEach(kind -> changes.addAll(of(kind).changesSince(earlier.of(kind))));
        return changes;
    }

    /// The object with that oid, of any kind. Most lookups are for tables, so those come first.
    public @Nullable CatalogObject descriptor(long oid) {
        Long key = oid;
        CatalogObject found = of(CatalogKind.TABLE).get(key);
        for (int i = 0; found == null && i < byKind.size(); i++) {
            found = byKind.get(i).get(key);
        }
        return found;
    }

    /// The descriptors that have a key of the index, in order of oid.
    List<Object> having(SchemaIndex.Entry key) {
        List<Object> found = new ArrayList<>(1);
        for (long owner : index.owners(key)) {
            found.add(Check.present(descriptor(owner), "the index follows the descriptors"));
        }
        return found;
    }

    /// Removes the comments and rights that have lost their object since an earlier state, or were added without one.
    ///
    /// @param database has the extensions, which can have rights, as can their functions; null for temporary objects
    public SchemaObjects withoutOrphans(
            SchemaObjects earlier, @Nullable DatabaseDescriptor database) {
        SchemaObjects kept = this;
        for (CommentTarget orphan : orphanedComments(earlier)) {
            kept = kept.withComment(orphan, null);
        }
        for (long orphan : orphanedRights(earlier)) {
            if (database == null
                    || (database.extensions().stream().noneMatch(each -> each.oid() == orphan)
                            && AvailableExtension.withFunction(orphan, database) == null)) {
                kept = kept.withoutRights(orphan);
            }
        }
        return kept;
    }

    private List<Long> orphanedRights(SchemaObjects earlier) {
        if (rights.isEmpty()) {
            return List.of();
        }
        Set<Long> suspects = replacedOids(earlier);
        rights.changesSince(earlier.rights).forEach(change -> suspects.add(change.key()));
        return suspects.stream().filter(oid -> rights.containsKey(oid) && !hasObject(oid)).toList();
    }

    private List<CommentTarget> orphanedComments(SchemaObjects earlier) {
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

    /// The comments on an object, its columns and its other parts.
    public Map<CommentTarget, String> commentsWithin(long oid) {
        List<CommentTarget> targets = commentsOn(oid);
        SchemaIndex.partsOf(descriptor(oid)).forEach(part -> targets.addAll(commentsOn(part)));
        Map<CommentTarget, String> found = new TreeMap<>();
        targets.forEach(target -> found.computeIfAbsent(target, comments::get));
        return found;
    }

    /// The targets of the comments on an object and on its columns.
    public List<CommentTarget> commentsOn(long oid) {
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

        Set<Long> oids = new TreeSet<>();
        for (Change<Long, CatalogObject> change : changesSince(earlier)) {
            if (change.before() != null) {
                oids.add(change.key());
                oids.addAll(SchemaIndex.partsOf(change.before()));
            }
        }
        return oids;
    }

    private boolean hasObject(long oid) {
        return descriptor(oid) != null
                // The first schema `public` and the system relations have no descriptors.
                || SystemView.isReserved(oid)
                || has(new CommentTarget(CommentTarget.RELATION, oid, 0));
    }

    /// Whether a comment's target is among them.
    public boolean has(CommentTarget target) {
        long oid = target.objectOid();
        CatalogObject object = descriptor(oid);
        if (target.isInDatabaseDescriptor()
                || target.hasInitialComment()
                || (object != null && object.address().equals(target))) {
            return true;
        }
        if (target.classOid() == CommentTarget.TRIGGER
                || target.classOid() == CommentTarget.POLICY) {
            return ownersOf(oid).stream().anyMatch(Relation.class::isInstance);
        }

        if (target.subId() > 0) {
            return hasColumn(oid, target.subId());
        }
        boolean isRelation = target.classOid() == CommentTarget.RELATION;
        if (!isRelation && target.classOid() != CommentTarget.CONSTRAINT) {
            return false;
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
        TableDescriptor table = tables().get(relation);
        if (table != null) {
            return table.positionOf(number) >= 0;
        }
        ViewDescriptor view = views().get(relation);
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
