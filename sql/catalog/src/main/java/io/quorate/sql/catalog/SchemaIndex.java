package io.quorate.sql.catalog;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.sql.catalog.part.ArrayTypeNames;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds descriptors by what is not their oid: by name, by the oid of a part, and by the objects that they refer to.
/// Immutable; [SchemaObjects] updates it with each descriptor.
///
/// Several descriptors may have entries under one key, even under a name, as they do halfway through an exchange of
/// names. So the order in which changes are applied does not matter.
///
/// @param roles apart from the rest, so that adding the cluster's roles to a database costs nothing
/// @param parsed by owner, the keys that each text of bound SQL gave. A changed descriptor keeps most of its texts
public record SchemaIndex(
        PersistentTreeMap<Entry, Boolean> entries,
        PersistentTreeMap<Entry, Boolean> roles,
        PersistentTreeMap<Long, Map<String, List<Entry>>> parsed) {
    /// The key of the descriptors whose SQL was too deep for the indexing thread's stack. They may refer to anything.
    static final Entry UNPARSED = Entry.key(Kind.REFERENCE, -1);

    static final SchemaIndex EMPTY =
            new SchemaIndex(
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty(),
                    PersistentTreeMap.empty());

    public enum Kind {
        NAMESPACE,
        ROLE,
        /// Of a table or view.
        RELATION,
        INDEX,
        /// The name of any other object in a schema, with the ordinal of its [CatalogKind] as the oid.
        OBJECT,
        CONSTRAINT,
        CONSTRAINT_TRIGGER,
        /// The [stem][ArrayTypeNames#stemOf] of the name of a type, table or view, where it differs from the name.
        TYPE_STEM,
        /// The oid of a partition, index or constraint, or of the array type or relation of a type.
        PART,
        /// The oid of a cast's source type.
        CAST,
        /// The oid of a table's parent.
        PARENT,
        /// The target of a [Reference]: an oid, or the name of a schema or extension.
        REFERENCE,
        /// The oid of an object that an index, generated column, check or partition key names.
        COMPUTATION_INPUT
    }

    /// A name or an oid, and the descriptor that has it.
    ///
    /// @param owner 0 in a key to look up
    public record Entry(Kind kind, long oid, String schema, String name, long owner)
            implements Comparable<Entry> {
        static Entry key(Kind kind, String schema, String name) {
            return new Entry(kind, 0, schema, name, 0);
        }

        static Entry key(CatalogKind kind, String schema, String name) {
            return new Entry(Kind.OBJECT, kind.ordinal(), schema, name, 0);
        }

        static Entry key(Kind kind, long oid) {
            return new Entry(kind, oid, "", "", 0);
        }

        @Override
        public int compareTo(Entry other) {
            int order = compareKeys(other);
            return order != 0 ? order : Long.compare(owner, other.owner);
        }

        private int compareKeys(Entry other) {
            if (kind != other.kind) {
                return kind.compareTo(other.kind);
            }
            if (oid != other.oid) {
                return Long.compare(oid, other.oid);
            }
            int order = name.compareTo(other.name);
            return order != 0 ? order : schema.compareTo(other.schema);
        }
    }

    /// The oids of the descriptors that have a key, in order.
    List<Long> owners(Entry key) {
        List<Long> owners = new ArrayList<>(1);
        for (Entry entry :
                (key.kind() == Kind.ROLE ? roles : entries)
                        .keysFrom(key, each -> each.compareKeys(key) == 0)) {
            owners.add(entry.owner());
        }
        return owners;
    }

    /// The oids of the descriptors that have the name of a key in any schema.
    List<Long> ownersInAnySchema(Entry key) {
        List<Long> owners = new ArrayList<>();
        for (Entry entry :
                entries.keysFrom(
                        new Entry(key.kind(), key.oid(), "", key.name(), 0),
                        each ->
                                each.kind() == key.kind()
                                        && each.oid() == key.oid()
                                        && each.name().equals(key.name()))) {
            owners.add(entry.owner());
        }
        return owners;
    }

    /// The distinct oids among the keys of a kind, in order.
    List<Long> oidsOf(Kind kind) {
        List<Long> oids = new ArrayList<>();
        while (true) {
            Iterator<Map.Entry<Entry, Boolean>> rest =
                    entries.entriesFrom(
                            Entry.key(kind, oids.isEmpty() ? 1 : oids.getLast() + 1), true);
            Entry next = rest.hasNext() ? rest.next().getKey() : null;
            if (next == null || next.kind() != kind) {
                return oids;
            }
            oids.add(next.oid());
        }
    }

    /// Whether one of the [#owners] of a key, which is not that of a role, passes a test. It stops at the first.
    boolean anyOwner(Entry key, LongPredicate test) {
        for (Iterator<Map.Entry<Entry, Boolean>> rest = entries.entriesFrom(key, true);
                rest.hasNext(); ) {
            Entry entry = rest.next().getKey();
            if (entry.compareKeys(key) != 0) {
                break;
            }
            if (test.test(entry.owner())) {
                return true;
            }
        }
        return false;
    }

    /// @param before the descriptor of that oid so far; null if there is none
    /// @param after null if it is removed
    SchemaIndex replace(long oid, @Nullable Object before, @Nullable Object after) {
        if (before instanceof TableDescriptor old
                && after instanceof TableDescriptor table
                && table.hasDefinitionOf(old)) {
            return this;
        }
        Map<String, List<Entry>> known = parsed.getOrDefault(oid, Map.of());
        Entries next = new Entries(oid, known);
        Set<Entry> gone = new Entries(oid, known).of(before);
        boolean isRole = before instanceof RoleDescriptor || after instanceof RoleDescriptor;
        PersistentTreeMap<Entry, Boolean> changed = isRole ? roles : entries;
        for (Entry entry : next.of(after)) {
            if (!gone.remove(entry)) {
                changed = changed.with(entry, true);
            }
        }
        for (Entry entry : gone) {
            changed = changed.without(entry);
        }
        return new SchemaIndex(
                isRole ? entries : changed,
                isRole ? changed : roles,
                next.parsed().isEmpty()
                        ? parsed.without(oid)
                        : parsed.with(oid, Map.copyOf(next.parsed())));
    }

    SchemaIndex and(SchemaIndex others) {
        return new SchemaIndex(
                entries.and(others.entries), roles.and(others.roles), parsed.and(others.parsed));
    }

    /// The oids of [Kind#PART] that a descriptor has.
    static List<Long> partsOf(@Nullable Object descriptor) {
        List<Long> oids = new ArrayList<>();
        if (descriptor instanceof TableDescriptor table) {
            table.indexes().forEach(index -> oids.add(index.oid()));
            table.checks().forEach(check -> oids.add(check.oid()));
            table.notNulls().forEach(each -> oids.add(each.oid()));
            table.triggers().forEach(trigger -> oids.add(trigger.oid()));
            table.rowSecurity().policies().forEach(policy -> oids.add(policy.oid()));
            table.foreignKeys().forEach(key -> oids.add(key.oid()));
            table.sharedPartitions().forEach(part -> oids.add(part.oid()));
        } else if (descriptor instanceof ViewDescriptor view) {
            view.triggers().forEach(trigger -> oids.add(trigger.oid()));
        } else if (descriptor instanceof TypeDescriptor type) {
            oids.add(type.arrayOid());
            switch (type) {
                case TypeDescriptor.CompositeType composite -> oids.add(composite.relationOid());
                case TypeDescriptor.DomainType domain ->
                        domain.checks().forEach(check -> oids.add(check.oid()));
                case TypeDescriptor.EnumType _, TypeDescriptor.ExtensionType _ -> {}
                case TypeDescriptor.RangeType _, TypeDescriptor.MultirangeType _ -> {}
            }
        }
        return oids;
    }

    /// Collects the entries of one descriptor.
    private record Entries(
            long owner,
            Set<Entry> all,
            Map<String, List<Entry>> known,
            Map<String, List<Entry>> parsed) {
        Entries(long owner, Map<String, List<Entry>> known) {
            this(owner, new HashSet<>(), known, new HashMap<>());
        }

        Set<Entry> of(@Nullable Object descriptor) {
            switch (descriptor) {
                case null -> {}
                case Subscription _, ExtensionPackage _ -> {}
                case NamespaceDescriptor namespace -> name(Kind.NAMESPACE, "", namespace.name());
                case RoleDescriptor role -> name(Kind.ROLE, "", role.name());

                case ViewDescriptor view -> name(Kind.RELATION, view.schema(), view.name());
                case TableDescriptor table -> names(table);
                case CastDescriptor cast ->
                        all.add(new Entry(Kind.CAST, cast.source(), "", "", owner));
                case CatalogObject.InSchema object ->
                        all.add(
                                new Entry(
                                        Kind.OBJECT,
                                        object.catalogKind().ordinal(),
                                        object.schema(),
                                        object.name(),
                                        owner));
                default -> throw new IllegalArgumentException("no descriptor: " + descriptor);
            }
            if (descriptor instanceof TypeDescriptor type) {
                stem(type.schema(), type.name());
            } else if (descriptor instanceof Relation relation) {
                stem(relation.schema(), relation.name());
            }
            partsOf(descriptor).forEach(oid -> all.add(new Entry(Kind.PART, oid, "", "", owner)));
            if (descriptor instanceof CatalogObject object) {
                for (Reference reference : object.references()) {
                    if (needsEntry(reference, object)) {
                        add(reference.target(), all);
                    }
                }
            }
            for (String sql : computationsOf(descriptor)) {
                for (Entry named : parsed.getOrDefault(sql, List.of())) {
                    all.add(new Entry(Kind.COMPUTATION_INPUT, named.oid(), "", "", owner));
                }
            }
            return all;
        }

        private static List<String> computationsOf(@Nullable Object descriptor) {
            List<String> texts = new ArrayList<>();
            if (descriptor instanceof TableDescriptor table) {
                table.columns().stream()
                        .filter(ColumnDescriptor::isGenerated)
                        .flatMap(column -> Stream.ofNullable(column.expressionSql()))
                        .forEach(texts::add);
                table.checks().forEach(check -> texts.add(check.expressionSql()));
                texts.addAll(table.partitionKeys());
            } else if (descriptor instanceof TypeDescriptor.DomainType domain) {
                domain.checks().forEach(check -> texts.add(check.expressionSql()));
            }
            return texts;
        }

        /// Parts are found with their object, and partitions by [Kind#PARENT].
        private boolean needsEntry(Reference reference, CatalogObject object) {
            return switch (reference.type()) {
                case NORMAL, EMBEDDED -> true;
                case AUTOMATIC ->
                        reference.target() instanceof Reference.Id(CommentTarget to)
                                && to.objectOid() != owner
                                && !(object instanceof TableDescriptor
                                        && reference.from().classOid() == CommentTarget.RELATION);
                case INTERNAL, MEMBER, PARTITION_PRIMARY, PARTITION_SECONDARY -> false;
            };
        }

        private void add(Reference.Target target, Set<Entry> keys) {
            switch (target) {
                case Reference.Id(CommentTarget to) -> {
                    if (!References.isBuiltInType(to)) {
                        keys.add(new Entry(Kind.REFERENCE, to.objectOid(), "", "", owner));
                    }
                }
                case Reference.NamedSchema(String name) ->
                        keys.add(new Entry(Kind.REFERENCE, 0, name, "", owner));
                case Reference.NamedExtension(String name) ->
                        keys.add(new Entry(Kind.REFERENCE, 0, "", name, owner));
                case Reference.Sql sql ->
                        keys.addAll(
                                parsed.computeIfAbsent(
                                        sql.text(),
                                        text ->
                                                known.containsKey(text)
                                                        ? known.get(text)
                                                        : parse(sql)));
                case Reference.Columns _ -> {}
            }
        }

        /// Loading a catalog must not fail for a cancel or a small stack.
        private List<Entry> parse(Reference.Sql sql) {
            Set<Entry> keys = new HashSet<>();
            try {
                Cancellation.ignore(
                        () -> References.parse(sql).forEach(target -> add(target, keys)));
            } catch (QuorateException | StackOverflowError unparsed) {
                keys.add(new Entry(Kind.REFERENCE, UNPARSED.oid(), "", "", owner));
            }
            return List.copyOf(keys);
        }

        private void names(TableDescriptor table) {
            table.inheritance()
                    .parents()
                    .forEach(parent -> all.add(new Entry(Kind.PARENT, parent, "", "", owner)));
            name(Kind.RELATION, table.schema(), table.name());
            for (IndexDescriptor index : table.indexes()) {
                if (!index.columnIds().isEmpty()) {
                    name(Kind.INDEX, table.schema(), index.name());
                }
                String constraint = index.constraint();
                if (constraint != null) {
                    name(Kind.CONSTRAINT, table.schema(), constraint);
                }
            }
            table.checks().forEach(check -> name(Kind.CONSTRAINT, table.schema(), check.name()));
            table.notNulls().forEach(each -> name(Kind.CONSTRAINT, table.schema(), each.name()));
            table.foreignKeys().forEach(key -> name(Kind.CONSTRAINT, table.schema(), key.name()));
            for (TriggerDescriptor trigger : table.triggers()) {
                if (trigger.constraint() != null) {
                    name(Kind.CONSTRAINT_TRIGGER, table.schema(), trigger.name());
                }
            }
        }

        private void stem(String schema, String name) {
            String stem = ArrayTypeNames.stemOf(name);
            if (!stem.equals(name)) {
                name(Kind.TYPE_STEM, schema, stem);
            }
        }

        private void name(Kind kind, String schema, String name) {
            all.add(new Entry(kind, 0, schema, name, owner));
        }
    }
}
