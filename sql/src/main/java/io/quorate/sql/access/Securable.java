package io.quorate.sql.access;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RightsDescriptor.Kind;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import java.util.ArrayList;
import java.util.List;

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

    public static Securable of(NamespaceDescriptor namespace) {
        return new Securable(Kind.SCHEMA, namespace.oid(), "schema", "", namespace.name());
    }

    public static Securable of(DatabaseDescriptor database) {
        return new Securable(Kind.DATABASE, database.oid(), "database", "", database.name());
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
        all.removeIf(Securable::isTemporary);
        return all;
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
