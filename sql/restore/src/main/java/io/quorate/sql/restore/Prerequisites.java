package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.CompositeType;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.TypeDescriptor.EnumType;
import io.quorate.sql.catalog.TypeDescriptor.ExtensionType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Target;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.upgrade.TextBodies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the definitions of restored objects refer to, foreign keys and roles aside. An object that the live database has is
/// used as it is, if it still fits. A missing table or extension fails the restore. Other missing objects are restored too.
final class Prerequisites {
    private final RestoreSource source;
    private final Schema past;
    private final Schema live;
    private final Counterparts counterparts;
    private final CatalogSession session;

    /// The oids of the objects that are restored anyway.
    private final Set<Long> restored;

    private final Deque<Need> open = new ArrayDeque<>();
    private final Set<Long> settled = new HashSet<>();

    /// The types that descriptors hold a copy of. A table among them must still have the same row type.
    private final Set<Long> storedTypes = new HashSet<>();

    private final Map<Long, Long> liveOids = new TreeMap<>();

    /// Pairs whose definitions are compared once all ids are known.
    private final Map<TypeDescriptor, TypeDescriptor> liveTypes = new LinkedHashMap<>();

    private final List<CatalogObject> missing = new ArrayList<>();

    /// @param isRequired false for what only the old definition of a live type refers to
    private record Need(long oid, int column, boolean isRequired) {}

    /// @param objects those to restore
    /// @param restored their oids, and those of the schemas to restore
    Prerequisites(
            RestoreSource source,
            List<CatalogObject> objects,
            Set<Long> restored,
            CatalogSession session) {
        this.source = source;
        this.session = session;
        past = source.schema();
        live = session.changes().known();
        counterparts = new Counterparts(source, live);
        this.restored = restored;
        objects.forEach(object -> addNeedsOf(object, true));
        for (Need need = open.poll(); need != null; need = open.poll()) {
            Cancellation.step();
            resolve(need);
        }
    }

    /// What has to be restored with the objects, in order of oid.
    List<CatalogObject> missing() {
        return missing.stream().sorted(Comparator.comparingLong(CatalogObject::oid)).toList();
    }

    /// The old types for which live ones are used.
    List<TypeDescriptor> replacedTypes() {
        return List.copyOf(liveTypes.keySet());
    }

    /// Makes references lead to the live objects, and throws if a live type might not take the old values.
    void redirect(Renumbering numbers) {
        liveOids.forEach(numbers::redirect);

        liveTypes.forEach((old, now) -> {
            if (!takesValuesOf(now, old.renumbered(numbers))) {
                throw changed("type", old.name());
            }
        });
    }

    private void addNeedsOf(CatalogObject object, boolean isRequired) {
        if (object instanceof TextSearchDescriptor configuration
                && configuration.uses(Dictionary.Unaccenting.OID)) {
            requireExtension(AvailableExtension.UNACCENT.sqlName());
        }
        if (object instanceof Extension extension) {
            extension.members().forEach(member -> open.add(new Need(member, 0, isRequired)));
            if (extension.installation() != null) {
                extension.installation().requires().forEach(this::requireExtension);
            }
        }
        if (object.catalogKind().storage() == CatalogKind.Storage.EMBEDDED) {
            // It refers to nothing else but its schema.
            return;
        }
        storedTypes.addAll(EmbeddedTypes.in(object));
        if (object instanceof TypeDescriptor type) {
            past.companionsOf(type).forEach(each -> open.add(new Need(each.oid(), 0, isRequired)));
        }
        List<Target> targets =
                object.references().stream()
                        .filter(each -> isNeed(each, object))
                        .map(Reference::target)
                        .toList();
        Uses.of(targets, past)
                .forEach(use -> open.add(new Need(use.object(), use.column(), isRequired)));
    }

    /// A table can be restored without its parents and its foreign keys.
    private static boolean isNeed(Reference reference, CatalogObject object) {
        return reference.type() != Reference.Type.PARTITION_PRIMARY
                && !(object instanceof TableDescriptor table
                        && reference.target() instanceof Reference.Id
                        && (reference.from().equals(table.address())
                                || table.foreignKeys().stream()
                                        .anyMatch(
                                                key -> key.oid() == reference.from().objectOid())));
    }

    private void resolve(Need need) {
        TypeDescriptor element = past.typeOfElements(need.oid());
        long oid = element == null ? need.oid() : element.oid();
        TypeDescriptor type = past.type(oid);
        RoutineDescriptor routine = past.routine(oid);
        CollationDescriptor collation = past.collation(oid);
        SequenceDescriptor sequence = past.sequence(oid);
        Relation relation = past.relation(oid);
        TableDescriptor owner = past.tableWithPart(oid);
        if (type instanceof ExtensionType provided) {
            if (need.isRequired()) {
                requireExtension(provided.extension().name());
            }
        } else if (oid < SqlType.FIRST_USER_OID
                || settled.contains(oid)
                || restored.contains(oid)
                || (owner != null && restored.contains(owner.oid()))) {
            return;
        } else if (type != null) {
            resolve(type, need.isRequired());
        } else if (routine != null) {
            resolve(routine, need.isRequired());
        } else if (past.object(oid) instanceof OperatorDescriptor operator) {
            resolve(operator, need.isRequired());
        } else if (collation != null) {
            resolve(collation, need.isRequired());
        } else if (sequence != null) {
            resolve(sequence, need.isRequired());
        } else if (relation != null) {
            resolve(relation, need);
        } else if (past.object(oid) instanceof CatalogObject.InSchema object) {
            resolveByName(object, need.isRequired());
        } else if (need.isRequired()) {
            resolveOther(oid, owner);
        }
    }

    private void resolve(TypeDescriptor type, boolean isRequired) {
        TypeDescriptor now = counterparts.of(type);
        if (now != null) {
            use(type.oid(), now.oid());
            liveOids.put(type.arrayOid(), now.arrayOid());
            liveTypes.put(type, now);
            addNeedsOf(type, false);
        } else if (isRequired) {
            restore(type);
        }
    }

    private void resolve(RoutineDescriptor routine, boolean isRequired) {
        RoutineDescriptor now = counterparts.of(routine, restored);
        if (now != null) {
            if (now.kind() != routine.kind()
                    || now.returnsSet() != routine.returnsSet()
                    || now.typeOid() != counterparts.typeOid(routine.typeOid(), restored)) {
                throw changed("function", routine.name());
            }
            use(routine.oid(), now.oid());
        } else if (isRequired) {
            restore(TextBodies.bound(routine, past, session));
        }
    }

    private void resolve(OperatorDescriptor operator, boolean isRequired) {
        OperatorDescriptor now = counterparts.of(operator, restored);
        if (now != null) {
            if (now.resultType() != counterparts.typeOid(operator.resultType(), restored)) {
                throw changed("operator", operator.name());
            }
            use(operator.oid(), now.oid());
        } else if (isRequired) {
            restore(operator);
        }
    }

    private void resolve(CollationDescriptor collation, boolean isRequired) {
        CollationDescriptor now = counterparts.of(collation);
        if (now != null) {
            if (now.isIcu() != collation.isIcu()
                    || now.followsGlibc() != collation.followsGlibc()
                    || now.isNondeterministic() != collation.isNondeterministic()
                    || !now.locale().equals(collation.locale())) {
                throw changed("collation", collation.name());
            }
            use(collation.oid(), now.oid());
        } else if (isRequired) {
            restore(collation);
        }
    }

    private void resolve(SequenceDescriptor sequence, boolean isRequired) {
        SequenceDescriptor now = counterparts.of(sequence);
        if (now != null) {
            use(sequence.oid(), now.oid());
        } else if (isRequired) {
            restore(sequence.withOwner(0, 0));
        }
    }

    /// For the kinds without rules of their own: a live object with the same name serves, or else it is restored.
    private void resolveByName(CatalogObject.InSchema object, boolean isRequired) {
        CatalogObject now = source.isOwnPast() ? live.object(object.oid()) : null;
        now =
                now != null
                        ? now
                        : live.findObject(
                                object.catalogKind(), object.schema(), object.name(), List.of());
        if (now != null) {
            use(object.oid(), now.oid());
        } else if (isRequired) {
            restore(object);
        }
    }

    /// Stored queries know the columns of other relations by number. A live relation is never settled, since each of its
    /// columns is a need of its own.
    private void resolve(Relation relation, Need need) {
        Relation now = counterparts.of(relation);
        if (now == null && need.isRequired() && relation instanceof ViewDescriptor view) {
            restore(view);
            return;
        }
        if (now == null || now instanceof SystemView) {
            if (need.isRequired()) {
                throw absent(relation.kind(), relation.schema(), relation.name());
            }
            return;
        }
        liveOids.put(relation.oid(), now.oid());
        if (need.column() != 0 && !hasColumn(now, relation, need.column())) {
            throw changed(relation.kind(), relation.name());
        }
        if (storedTypes.contains(relation.oid())) {
            TypeDescriptor successor = live.rowTypeOf(now);
            if (successor == null) {
                throw changed(relation.kind(), relation.name());
            }
            if (liveTypes.put(relation.rowType(), successor) == null) {
                addNeedsOf(relation.rowType(), false);
            }
        }
    }

    private boolean hasColumn(Relation now, Relation old, int number) {
        if (old instanceof TableDescriptor table && now instanceof TableDescriptor successor) {
            ColumnDescriptor column = counterparts.columnOf(successor, table, number);
            return column != null && column.id() == number;
        }
        if (old instanceof ViewDescriptor && now instanceof ViewDescriptor) {
            // A view's columns can only be renamed or added to.
            boolean isSame = source.isOwnPast() && now.oid() == old.oid();
            RelationColumn was = old.columns().get(number - 1);
            RelationColumn column =
                    number <= now.columns().size() ? now.columns().get(number - 1) : null;
            return column != null
                    && (isSame || column.name().equals(was.name()))
                    && column.type().oid() == counterparts.typeOid(was.type().oid(), restored);
        }
        return false;
    }

    /// What only calls of extensions and `reg…` constants name. The oid of a dropped object stays as it is.
    ///
    /// @param owner the table that has an index of this oid, if any
    private void resolveOther(long oid, @Nullable TableDescriptor owner) {
        settled.add(oid);
        past.database().extensions().stream()
                .filter(extension -> extension.oid() == oid)
                .forEach(extension -> requireExtension(extension.name()));
        TextSearchDescriptor configuration = past.searchConfiguration(oid);
        if (configuration != null) {
            TextSearchDescriptor now = counterparts.of(configuration);
            if (now == null) {
                restore(configuration);
            } else {
                use(oid, now.oid());
            }
        }
        for (NamespaceDescriptor namespace : past.namespaces()) {
            if (namespace.oid() == oid) {
                NamespaceDescriptor now = live.namespace(namespace.name());
                if (now == null) {
                    throw DdlErrors.missingSchema(namespace.name());
                }
                use(oid, now.oid());
            }
        }
        IndexDescriptor index = owner == null ? null : owner.index(oid);
        if (owner != null && index != null) {
            TableDescriptor table = live.findTableOfIndex(owner.schema(), index.name(), List.of());
            if (table == null) {
                throw absent("index", owner.schema(), index.name());
            }
            table.indexes().stream()
                    .filter(each -> each.name().equals(index.name()))
                    .forEach(each -> use(oid, each.oid()));
        }
    }

    private void restore(CatalogObject object) {
        Extension extension = past.database().extensionWith(object.oid());
        if (extension != null) {
            requireExtension(extension.name());
        }
        settled.add(object.oid());
        missing.add(object);
        addNeedsOf(object, true);
    }

    private void use(long old, long now) {
        settled.add(old);
        liveOids.put(old, now);
    }

    private void requireExtension(String name) {
        CatalogObject old = past.database().extension(name);
        if (live.database().extension(name) == null
                && (old == null || !restored.contains(old.oid()))) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "extension \"" + name + "\" is needed by an object to restore")
                    .withHint("Run CREATE EXTENSION first.");
        }
    }

    /// @param old with live ids
    private boolean takesValuesOf(TypeDescriptor now, TypeDescriptor old) {
        if (!now.type().equals(old.type())) {
            return false;
        }
        return switch (old) {
            case EnumType was ->
                    now instanceof EnumType is
                            && was.labels().stream().allMatch(label -> hasLabel(is, label));
            case DomainType was ->
                    now instanceof DomainType is
                            && is.domain() == was.domain()
                            && Objects.equals(is.collation(), was.collation())
                            && (was.notNull() || !is.notNull())
                            && validatedChecks(was).containsAll(validatedChecks(is));
            case CompositeType was ->
                    now instanceof CompositeType is
                            && Set.copyOf(is.domains()).equals(Set.copyOf(was.domains()))
                            && Set.copyOf(is.collations()).equals(Set.copyOf(was.collations()));
            case TypeDescriptor.RangeType _, TypeDescriptor.MultirangeType _ -> true;
            case ExtensionType _ -> throw Check.unreachable("an extension's type is not compared");
        };
    }

    /// Rows hold the order of a label. In the same type its text may have been changed.
    private boolean hasLabel(EnumType type, TypeDescriptor.Label old) {
        TypeDescriptor.Label label = type.label(old.order());
        return label != null
                && (label.text().equals(old.text())
                        || (source.isOwnPast() && past.type(type.oid()) != null));
    }

    private static List<String> validatedChecks(DomainType domain) {
        return domain.checks().stream()
                .filter(CheckDescriptor::validated)
                .map(CheckDescriptor::expressionSql)
                .toList();
    }

    private static QuorateException changed(String kind, String name) {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "%s \"%s\" is not defined as an object to restore needs it"
                                .formatted(kind, name))
                .withHint("Undo its change first, or restore the whole database.");
    }

    private static QuorateException absent(String kind, String schema, String name) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "%s \"%s.%s\" is needed by an object to restore, and does not exist"
                                .formatted(kind, schema, name))
                .withHint("Restore it first or in the same command.");
    }
}
