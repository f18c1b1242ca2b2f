package io.quorate.sql.ddl.schema;

import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.ExtensionPackage;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.type.SqlType;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Computes the [Footprint] of the step from one catalog to another. Each kind of object states here
/// which names it takes.
final class CatalogDiff {
    static final String TABLE = "table";
    static final String DATABASE = "database";

    static final String COMMENT = "comment";
    static final String PRIVILEGES = "privileges";
    private static final String ROLE = "role";

    private final Catalog before;
    private final Catalog after;
    private final BiPredicate<Object, Object> same;
    private final Footprint footprint = new Footprint();
    private long scope = Catalog.SHARED;

    /// What one descriptor means to other objects.
    ///
    /// @param names that no other object may have
    /// @param oids of itself and its parts, which others may depend on
    /// @param shape what dependents rely on, beyond the existence of `oids`
    /// @param targets roles, databases and other objects that it depends on besides its `references`
    /// @param needs resources other than objects that it depends on
    private record Traits(
            Set<String> names,
            Set<Long> oids,
            Object shape,
            Set<Use> targets,
            Set<Reference.Target> references,
            Set<String> needs) {
        Traits(Object shape) {
            this(
                    new HashSet<>(),
                    new HashSet<>(),
                    shape,
                    new HashSet<>(),
                    new HashSet<>(),
                    new HashSet<>());
        }
    }

    private CatalogDiff(Catalog before, Catalog after, BiPredicate<Object, Object> same) {
        this.before = before;
        this.after = after;
        this.same = same;
    }

    /// A row of the catalog.
    record Row(String kind, long scope, Object key) {}

    /// Of a transaction's own statement: every descriptor that it replaced counts.
    ///
    /// @param unchanged the rows that it set to the values that they had
    static Footprint ofOwn(Catalog before, Catalog after, List<Row> unchanged) {
        Footprint footprint = new CatalogDiff(before, after, CatalogDiff::isIdentical).compute();
        if (!unchanged.isEmpty() && footprint.escalated().isEmpty()) {
            footprint.escalated().addAll(footprint.exclusive());
        }
        for (Row row : unchanged) {
            String name = Footprint.row(row.kind(), row.scope(), row.key());
            footprint.exclusive().add(name);
            if (row.scope() == Catalog.SHARED) {
                footprint.escalated().add(name);
            } else {
                footprint.shared().add(Footprint.object(row.scope()));
                footprint.escalated().add(Footprint.object(row.scope()));
            }
        }
        return footprint;
    }

    /// Of committed changes. Statistics, write blocks and the upgrade's records do not count.
    static Footprint ofCommitted(Catalog before, Catalog after) {
        return new CatalogDiff(before, after, CatalogDiff::isEquivalent).compute();
    }

    @SuppressWarnings("ReferenceEquality") // An equal descriptor is written all the same.
    private static boolean isIdentical(Object one, Object other) {
        return one == other;
    }

    static boolean isEquivalent(Object one, Object other) {
        return one instanceof TableDescriptor table && other instanceof TableDescriptor otherTable
                ? table.hasDefinitionOf(otherTable)
                : one.equals(other);
    }

    private Footprint compute() {
        compare(DATABASE, before.databasesByOid(), after.databasesByOid(), this::database);
        for (Change<Long, SchemaObjects> changed : after.scopes().changesSince(before.scopes())) {
            scope = changed.key();

            if (scope == Catalog.SHARED) {
                compareScope();
            } else if (after.database(scope) != null) {
                // The shared scope comes first.
                if (footprint.escalated().isEmpty()) {
                    footprint.escalated().addAll(footprint.exclusive());
                }
                escalateScope();
                compareScope();
            }
        }
        footprint.shared().removeAll(footprint.exclusive());
        return footprint;
    }

    /// Extensions and default privileges depend on schemas, but are stored outside the database's objects.
    private void escalateScope() {
        footprint.escalated().add(Footprint.object(scope));
        for (Change<Long, NamespaceDescriptor> schema :
                after.objects(scope)
                        .namespaces()
                        .changesSince(before.objects(scope).namespaces())) {
            footprint.escalated().add(Footprint.object(schema.key()));
        }
    }

    private void compareScope() {
        SchemaObjects old = before.objects(scope);
        SchemaObjects now = after.objects(scope);

        if (scope != Catalog.SHARED && before.database(scope) == null) {
            // Nobody else can reach the objects of a new database, but their roles.
            now.rights().forEach((object, rights) -> note(new Traits(""), rights(object, rights)));
            Traits policies = new Traits("");
            now.tables()
                    .values()
                    .forEach(table ->
                            table.rowSecurity()
                                    .policies()
                                    .forEach(policy ->
                                            policy.roles()
                                                    .forEach(role -> depend(policies, role))));
            note(new Traits(""), policies);
            return;
        }
        // The built-in schema has a descriptor only once it is renamed or dropped.
        if (!Objects.equals(
                old.namespaces().get(Schema.PUBLIC_OID), now.namespaces().get(Schema.PUBLIC_OID))) {
            footprint.exclusive().add(schemaName(Schema.PUBLIC));
        }
        CatalogKind.ALL.forEach(
                kind -> compare(kind.noun(), old.of(kind), now.of(kind), this::object));
        compare(COMMENT, old.comments(), now.comments(), (target, _) -> comment(target));

        compare(PRIVILEGES, old.rights(), now.rights(), this::rights);
    }

    private interface Kind<K, V> {
        Traits traits(K key, V descriptor);
    }

    private <K extends Comparable<K>, V> void compare(
            String name,
            PersistentTreeMap<K, V> old,
            PersistentTreeMap<K, V> now,
            Kind<K, V> kind) {
        for (Change<K, V> change : now.changesSince(old)) {
            K key = change.key();
            V was = change.before();
            V is = change.after();
            if (was == null || is == null || !same.test(was, is)) {
                footprint.exclusive().add(Footprint.row(name, scope, key));
                if (scope != Catalog.SHARED) {
                    footprint.shared().add(Footprint.object(scope));
                }
                note(
                        was == null ? new Traits("") : kind.traits(key, was),
                        is == null ? new Traits("") : kind.traits(key, is));
                noteFields(was, is);
            }
        }
    }

    /// Dependencies that existed before are visible to every other change, so only new ones count.
    private void note(Traits was, Traits is) {
        for (long oid : was.oids()) {
            if (!is.oids().contains(oid) || !was.shape().equals(is.shape())) {
                footprint.exclusive().add(Footprint.object(oid));
            }
        }
        footprint.exclusive().addAll(without(is.names(), was.names()));
        footprint.exclusive().addAll(without(was.names(), is.names()));
        footprint.shared().addAll(without(is.needs(), was.needs()));
        Set<Use> targets = without(is.targets(), was.targets());
        targets.addAll(without(usesOnlyIn(is, was), usesOnlyIn(was, is)));
        targets.removeIf(target -> is.oids().contains(target.object()));
        for (Use target : targets) {
            if (target.object() >= SqlType.FIRST_USER_OID
                    || before.database(target.object()) != null) {
                footprint.shared().add(Footprint.object(target.object()));
            }
            if (before.table(target.object()) != null) {
                footprint.tables().add(target.object());
            }
        }
    }

    /// Makes a change of code or of a type's fields conflict with a computation that begins to use
    /// that object, also inside a routine. Neither change would otherwise see the other, and mend
    /// the results.
    private void noteFields(@Nullable Object was, @Nullable Object is) {
        if (was instanceof DatabaseDescriptor old && is instanceof DatabaseDescriptor now) {
            old.searchConfigurations().stream()
                    .filter(each -> !now.searchConfigurations().contains(each))
                    .forEach(each -> footprint.exclusive().add(Footprint.fields(each.oid())));
        }
        if (!(is instanceof TableDescriptor
                || is instanceof ViewDescriptor
                || is instanceof TypeDescriptor
                || is instanceof RoutineDescriptor)) {
            return;
        }
        CatalogObject now = (CatalogObject) is;
        Schema oldSchema = before.schema(scope);
        Schema schema = after.schema(scope);
        List<Computation> known = List.of();
        if (was instanceof CatalogObject old) {
            if (!DefinitionFingerprint.changesOf(old, oldSchema, now, schema).isEmpty()) {
                footprint.exclusive().add(Footprint.fields(now.oid()));
            }
            known = Computation.definedBy(old);
        }
        List<Computation> computations = Computation.definedBy(now);
        boolean hasNewCode =
                !after.objects(scope)
                        .routines()
                        .changesSince(before.objects(scope).routines())
                        .isEmpty();
        if (hasNewCode || !textsOf(known).containsAll(textsOf(computations))) {
            without(objectsIn(computations, schema), objectsIn(known, oldSchema))
                    .forEach(oid -> footprint.shared().add(Footprint.fields(oid)));
        }
    }

    private static List<String> textsOf(List<Computation> computations) {
        return computations.stream().map(Computation::sql).toList();
    }

    private static Set<Long> objectsIn(List<Computation> computations, Schema schema) {
        Set<Long> oids = new HashSet<>();
        for (Computation each : computations) {
            DependencyClosure.of(each, schema).objects().forEach(used -> oids.add(used.oid()));
        }
        return oids;
    }

    /// Parses only the SQL that the other version of the descriptor lacks.
    private Set<Use> usesOnlyIn(Traits one, Traits other) {
        Set<Reference.Target> references = without(one.references(), other.references());
        return references.isEmpty() ? Set.of() : Uses.of(references, after.schema(scope));
    }

    private static <T> Set<T> without(Set<T> all, Set<T> others) {
        Set<T> rest = new HashSet<>(all);
        rest.removeAll(others);
        return rest;
    }

    private Traits object(long oid, CatalogObject object) {
        Traits traits =
                switch (object) {
                    case RoleDescriptor role -> role(oid, role);
                    case Subscription subscription -> subscription(subscription);
                    case ExtensionPackage files -> named(oid, files.noun(), files.name());
                    case NamespaceDescriptor namespace -> namespace(oid, namespace);
                    case TypeDescriptor type -> inRelationNames(type);
                    case CastDescriptor cast -> named(oid, cast.noun(), cast.name());
                    case TableDescriptor table -> table(oid, table);
                    case SequenceDescriptor sequence -> inRelationNames(sequence);
                    case ViewDescriptor view -> inRelationNames(view);
                    case RoutineDescriptor routine -> routine(oid, routine);
                    default -> other(oid, (CatalogObject.InSchema) object);
                };
        for (Reference reference : object.references()) {
            traits.oids().add(reference.from().objectOid() % TableDescriptor.ARRAY_OID_OFFSET);
            if (reference.type() != Reference.Type.PARTITION_PRIMARY) {
                traits.references().add(reference.target());
            }
        }
        return traits;
    }

    private Traits inRelationNames(CatalogObject.InSchema object) {
        Traits traits = new Traits(object);
        add(traits, object.oid(), object.schema(), object.name());
        return traits;
    }

    private Traits database(long oid, DatabaseDescriptor database) {
        // A change of a configuration excludes all DDL in the database, which could start to use
        // it.
        // So does one of publications, whose tables that DDL could change, or fill without logging
        // the rows. So does one of the versions, which decide what that DDL stores.
        Replication replication = database.replication();
        Traits traits =
                new Traits(
                        List.of(
                                database.searchConfigurations().toString(),
                                database.postgresVersion(),
                                database.valuesVersion(),
                                replication.capture(),
                                replication.publications()));
        replication.publications().forEach(each -> depend(traits, each.owner()));
        traits.oids().add(oid);
        traits.names().add("database name " + database.name());
        database.extensions().forEach(each -> depend(traits, each.namespace()));
        database.extensions().stream()
                .map(CatalogObject::oid)
                .filter(each -> each >= SqlType.FIRST_USER_OID)
                .forEach(traits.oids()::add);
        database.searchConfigurations().forEach(each -> depend(traits, each.owner()));
        return traits;
    }

    private Traits role(long oid, RoleDescriptor role) {
        Traits traits = new Traits(role.name());
        traits.oids().add(oid);
        traits.names().add("role name " + role.name());
        role.settings().keySet().forEach(database -> depend(traits, database));
        for (RoleDescriptor.DefaultRights defaults : role.defaultRights()) {
            depend(traits, defaults.database());
            depend(traits, defaults.namespace());
            defaults.grants().forEach(grant -> depend(traits, grant.grantee()));
        }
        // On the whole row, so that two new memberships cannot form a cycle.
        role.memberships()
                .forEach(each ->
                        traits.needs().add(Footprint.row(ROLE, Catalog.SHARED, each.role())));
        return traits;
    }

    private Traits rights(long object, RightsDescriptor rights) {
        Traits traits = new Traits("");
        depend(traits, object);
        depend(traits, rights.owner());
        CatalogObject extension = AvailableExtension.withFunction(object, after.database(scope));
        if (extension != null) {
            depend(traits, extension.oid());
        }
        if (rights.grants() != null) {
            for (RightsDescriptor.Grant grant : rights.grants()) {
                depend(traits, grant.grantee());
                depend(traits, grant.grantor());
            }
        }
        return traits;
    }

    private static Traits comment(CommentTarget target) {
        Traits traits = new Traits("");
        depend(traits, target.objectOid());
        return traits;
    }

    private Traits subscription(Subscription subscription) {
        Traits traits = new Traits("");
        traits.oids().add(subscription.oid());
        traits.names().add(Footprint.row("subscription name", scope, subscription.name()));
        return traits;
    }

    private Traits namespace(long oid, NamespaceDescriptor namespace) {
        Traits traits = new Traits(namespace.name());
        traits.oids().add(oid);
        traits.names().add(schemaName(namespace.name()));
        return traits;
    }

    /// The traits of an object whose kind has a space of names of its own.
    private Traits other(long oid, CatalogObject.InSchema object) {
        String operands =
                object instanceof OperatorDescriptor operator
                        ? operator.operandTypes().toString()
                        : "";
        Traits traits = named(oid, object.noun(), object.schema() + "." + object.name() + operands);
        traits.needs().add(schemaName(object.schema()));
        return traits;
    }

    private Traits named(long oid, String noun, String name) {
        Traits traits = new Traits("");
        traits.oids().add(oid);
        traits.names().add(Footprint.row(noun + " name", scope, name));
        return traits;
    }

    /// A new body leaves the shape alone.
    private Traits routine(long oid, RoutineDescriptor routine) {
        Traits traits =
                new Traits(
                        List.of(
                                routine.schema(),
                                routine.name(),
                                routine.attributes().volatility()));
        traits.oids().add(oid);
        traits.names()
                .add(
                        Footprint.row(
                                "routine name",
                                scope,
                                routine.schema() + "." + routine.name() + routine.inputTypes()));
        traits.needs().add(schemaName(routine.schema()));

        return traits;
    }

    /// New indexes and constraints leave the shape alone.
    private Traits table(long oid, TableDescriptor table) {
        Traits traits =
                new Traits(
                        List.of(
                                table.schema(),
                                table.name(),
                                table.visibleColumns(),
                                table.primary().oid()));
        add(traits, oid, table.schema(), table.name());
        table.indexes().stream()
                .filter(index -> !index.columnIds().isEmpty())
                .forEach(index -> add(traits, index.oid(), table.schema(), index.name()));
        for (PolicyDescriptor policy : table.rowSecurity().policies()) {
            policy.roles().forEach(role -> depend(traits, role));
        }
        return traits;
    }

    /// Relations, indexes and types share one space of names.
    private void add(Traits traits, long oid, String schema, String name) {
        traits.oids().add(oid);
        traits.names().add(Footprint.row("name", scope, schema + "." + name));
        traits.needs().add(schemaName(schema));
    }

    private String schemaName(String name) {
        return Footprint.row("schema name", scope, name);
    }

    private static void depend(Traits traits, long oid) {
        traits.targets().add(new Use(oid, 0));
    }
}
