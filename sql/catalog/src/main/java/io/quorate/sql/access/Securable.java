package io.quorate.sql.access;

import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An object that has an owner and privileges.
///
/// @param noun as messages call its kind
/// @param namespace the name of the schema that it is in; empty for a schema or a database
public record Securable(Kind kind, long oid, String noun, String namespace, String name) {
    public static Securable of(Relation relation) {
        String noun =
                relation instanceof SystemView view && view.traits().isTable()
                        ? "table"
                        : relation.kind();
        return new Securable(Kind.TABLE, relation.oid(), noun, relation.schema(), relation.name());
    }

    public static Securable of(SequenceDescriptor sequence) {
        return new Securable(
                Kind.SEQUENCE, sequence.oid(), "sequence", sequence.schema(), sequence.name());
    }

    public static Securable of(TypeDescriptor type) {
        return new Securable(Kind.TYPE, type.oid(), "type", type.schema(), type.name());
    }

    public static Securable of(RoutineDescriptor routine) {
        return new Securable(
                Kind.FUNCTION,
                routine.oid(),
                routine.kind().noun(),
                routine.schema(),
                routine.name());
    }

    public static Securable of(ExtensionFunction function) {
        return new Securable(
                Kind.FUNCTION,
                function.oid(),
                function.kind().noun(),
                function.namespace(),
                function.routine().name());
    }

    public static Securable of(NamespaceDescriptor namespace) {
        return new Securable(Kind.SCHEMA, namespace.oid(), "schema", "", namespace.name());
    }

    public static Securable of(DatabaseDescriptor database) {
        return new Securable(Kind.DATABASE, database.oid(), "database", "", database.name());
    }

    /// An object of any kind but a role. A kind without privileges has the ownership rules of a type if it is in a schema, and
    /// otherwise those of a schema.
    public static Securable of(CatalogObject object, Schema schema) {
        String namespace = object.schemaIn(schema);
        Kind kind =
                Objects.requireNonNullElse(
                        privilegesOf(object), namespace.isEmpty() ? Kind.SCHEMA : Kind.TYPE);
        return new Securable(kind, object.oid(), object.noun(), namespace, object.name());
    }

    /// The privileges that can be granted on an object; null if it has only an owner.
    public static @Nullable Kind privilegesOf(CatalogObject object) {
        return switch (object.catalogKind()) {
            case TABLE, VIEW -> Kind.TABLE;
            case SEQUENCE -> Kind.SEQUENCE;
            case TYPE -> Kind.TYPE;
            case ROUTINE -> Kind.FUNCTION;
            case SCHEMA -> Kind.SCHEMA;
            case DATABASE -> Kind.DATABASE;
            default -> null;
        };
    }

    /// [#all], and the embedded objects.
    public static List<Securable> owned(Schema schema) {
        return all(schema, _ -> true);
    }

    /// All databases, and the objects of this one that can have stored rights. A system relation is
    /// among them only if it has some.
    public static List<Securable> all(Schema schema) {
        return all(schema, kind -> kind.storage() != CatalogKind.Storage.EMBEDDED);
    }

    private static List<Securable> all(Schema schema, Predicate<CatalogKind> isWanted) {
        List<Securable> all =
                withPartitions(
                        Stream.concat(schema.catalog().databases().stream(), schema.all().stream())
                                .filter(each -> isWanted.test(each.catalogKind())),
                        schema);
        schema.systemViewsWithRights().forEach(view -> all.add(of(view)));
        schema.database().extensions().forEach(each -> all.addAll(functionsOf(each, schema)));
        return all;
    }

    /// Returns the built-in functions of an extension that have a stored owner or grants.
    public static List<Securable> functionsOf(
            DatabaseDescriptor.Extension extension, Schema schema) {
        return ExtensionFunction.allOf(extension, schema).stream()
                .filter(each -> schema.rights(each.oid()) != null)
                .map(Securable::of)
                .toList();
    }

    /// The objects that have owners, each table followed by its partitions in shared storage.
    public static List<Securable> withPartitions(Stream<CatalogObject> objects, Schema schema) {
        List<Securable> all = new ArrayList<>();
        objects.filter(object -> !(object instanceof CastDescriptor))
                .forEach(object -> {
                    all.add(of(object, schema));
                    if (object instanceof TableDescriptor table) {
                        table.sharedPartitions()
                                .forEach(each ->
                                        all.add(
                                                new Securable(
                                                        Kind.TABLE,
                                                        each.oid(),
                                                        "table",
                                                        each.schema(),
                                                        each.name())));
                    }
                });
        return all;
    }

    /// Those of [#all] whose descriptors are not those of an earlier schema, or whose rights were removed since.
    public static List<Securable> changed(Schema earlier, Schema schema) {
        SchemaObjects before = earlier.objects();
        SchemaObjects after = schema.objects();
        Set<Long> bare = new TreeSet<>();
        for (Change<Long, ?> change : after.rights().changesSince(before.rights())) {
            if (change.after() == null) {
                bare.add(change.key());
            }
        }
        List<CatalogObject> all =
                new ArrayList<>(
                        changed(
                                earlier.catalog().databasesByOid(),
                                schema.catalog().databasesByOid(),
                                bare));
        for (CatalogKind kind : CatalogKind.ALL) {
            if (kind.storage() == CatalogKind.Storage.ROW) {
                all.addAll(changed(before.of(kind), after.of(kind), bare));
            }
        }
        return withPartitions(all.stream(), schema);
    }

    private static <V> List<V> changed(
            PersistentTreeMap<Long, V> before, PersistentTreeMap<Long, V> after, Set<Long> also) {
        Set<Long> oids = new TreeSet<>(also);
        after.changesSince(before).forEach(change -> oids.add(change.key()));
        return oids.stream().map(after::get).filter(Objects::nonNull).toList();
    }

    /// Returns the address of an object in a database. A partition in shared storage, a system
    /// relation and a built-in function of an extension have no descriptor.
    public CommentTarget address(Schema schema) {
        CatalogObject found = schema.object(oid);
        return found != null
                ? found.address()
                : new CommentTarget(
                        kind == Kind.FUNCTION ? CommentTarget.ROUTINE : CommentTarget.RELATION,
                        oid,
                        0);
    }

    /// Whether it is the session's temporary schema, or an object in that schema.
    public boolean isTemporary() {
        return Schema.isTemporary(kind == Kind.SCHEMA ? name : namespace);
    }

    public QuorateException denied() {
        return Principal.refusal("permission denied for " + noun + " " + name);
    }

    public QuorateException notOwned() {
        return Principal.refusal("must be owner of " + noun + " " + name);
    }
}
