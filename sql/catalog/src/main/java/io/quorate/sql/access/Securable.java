package io.quorate.sql.access;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RightsDescriptor.Kind;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.map.PersistentTreeMap;
import io.quorate.sql.catalog.map.PersistentTreeMap.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// An object that has an owner and privileges.
///
/// @param noun as messages call its kind
/// @param namespace the name of the schema that it is in; empty for a schema or a database
public record Securable(Kind kind, long oid, String noun, String namespace, String name) {
    public static Securable of(Relation relation) {
        return new Securable(
                Kind.TABLE, relation.oid(), relation.kind(), relation.schema(), relation.name());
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

    /// A collation has an owner but no privileges. Otherwise the rules of types apply.
    public static Securable of(CollationDescriptor collation) {
        return new Securable(
                Kind.TYPE, collation.oid(), "collation", collation.schema(), collation.name());
    }

    public static Securable of(NamespaceDescriptor namespace) {
        return new Securable(Kind.SCHEMA, namespace.oid(), "schema", "", namespace.name());
    }

    public static Securable of(DatabaseDescriptor database) {
        return new Securable(Kind.DATABASE, database.oid(), "database", "", database.name());
    }

    /// It has no privileges. Otherwise it follows the rules of a type.
    public static Securable of(TextSearchDescriptor configuration, Schema schema) {
        return new Securable(
                Kind.TYPE,
                configuration.oid(),
                TextSearchDescriptor.NOUN,
                configuration.schemaIn(schema),
                configuration.name());
    }

    /// It has no privileges. Otherwise it follows the rules of a schema.
    public static Securable of(Publication publication) {
        return new Securable(
                Kind.SCHEMA, publication.oid(), Publication.NOUN, "", publication.name());
    }

    /// [#all], and the objects that have only an owner.
    public static List<Securable> owned(Schema schema) {
        List<Securable> owned = all(schema);
        schema.database().searchConfigurations().forEach(each -> owned.add(of(each, schema)));
        schema.replication().publications().forEach(each -> owned.add(of(each)));
        return owned;
    }

    /// All that a database holds, and all databases.
    public static List<Securable> all(Schema schema) {
        List<Securable> all = new ArrayList<>();
        schema.catalog().databases().forEach(each -> all.add(of(each)));
        schema.namespaces().forEach(each -> all.add(of(each)));
        schema.types().forEach(each -> all.add(of(each)));
        schema.tables().forEach(each -> all.add(of(each)));
        schema.parts().forEach(each -> all.add(of(each)));
        schema.sequences().forEach(each -> all.add(of(each)));
        schema.views().forEach(each -> all.add(of(each)));
        schema.routines().forEach(each -> all.add(of(each)));
        schema.collations().forEach(each -> all.add(of(each)));
        all.removeIf(Securable::isTemporary);
        return all;
    }

    /// Those of [#all] whose descriptors are not those of an earlier schema, or whose rights were removed since.
    public static List<Securable> changed(Schema earlier, Schema schema) {
        SchemaObjects before = earlier.objects();
        SchemaObjects after = schema.objects();
        Set<Long> bare = new TreeSet<>();
        for (Change<Long, ?> change : after.rights().changesSince(before.rights())) {
            if (change.after() == null) {
                TableDescriptor table = schema.tableWithPart(change.key());
                bare.add(table == null ? change.key() : table.oid());
            }
        }
        List<Securable> all = new ArrayList<>();
        changed(earlier.catalog().databasesByOid(), schema.catalog().databasesByOid(), bare)
                .forEach(each -> all.add(of(each)));
        changed(before.namespaces(), after.namespaces(), bare).forEach(each -> all.add(of(each)));
        changed(before.types(), after.types(), bare).forEach(each -> all.add(of(each)));
        for (TableDescriptor table : changed(before.tables(), after.tables(), bare)) {
            all.add(of(table));
            schema.partsOf(table).forEach(each -> all.add(of(each)));
        }
        changed(before.sequences(), after.sequences(), bare).forEach(each -> all.add(of(each)));
        changed(before.views(), after.views(), bare).forEach(each -> all.add(of(each)));
        changed(before.routines(), after.routines(), bare).forEach(each -> all.add(of(each)));
        changed(before.collations(), after.collations(), bare).forEach(each -> all.add(of(each)));
        all.removeIf(Securable::isTemporary);
        return all;
    }

    private static <V> List<V> changed(
            PersistentTreeMap<Long, V> before, PersistentTreeMap<Long, V> after, Set<Long> also) {
        Set<Long> oids = new TreeSet<>(also);
        after.changesSince(before).forEach(change -> oids.add(change.key()));
        return oids.stream().map(after::get).filter(Objects::nonNull).toList();
    }

    /// A temporary object has no stored owner: it belongs to its session, whatever role that has.
    public boolean isTemporary() {
        return Schema.isTemporary(kind == Kind.SCHEMA ? name : namespace);
    }

    public QuorateException denied() {
        return Principal.refusal("permission denied for " + noun + " " + name);
    }

    QuorateException notOwned() {
        return Principal.refusal("must be owner of " + noun + " " + name);
    }
}
