package io.quorate.sql.system.informationschema;

import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.system.view.Shape;
import java.util.function.Predicate;

/// Who sees an object in information_schema: its owner, and for most views a role with some privilege on it.
final class Readers {
    private Readers() {}

    static Predicate<Principal> owners(Relation relation) {
        return owners(Securable.of(relation));
    }

    static Predicate<Principal> owners(Securable object) {
        return reader -> reader.owns(object);
    }

    static Predicate<Principal> of(Relation relation) {
        return of(Securable.of(relation));
    }

    /// With any privilege on the object or on one of its columns.
    static Predicate<Principal> of(Securable object) {
        return reader ->
                reader.owns(object)
                        || object.kind().rights().stream()
                                .anyMatch(right -> reader.hasOnAnyColumn(right, object));
    }

    /// Of a system relation, and of each of its columns.
    static Predicate<Principal> of(Shape shape) {
        Securable object =
                new Securable(Kind.TABLE, shape.oid(), "relation", shape.schema(), shape.name());
        Predicate<Principal> privileged = of(object);
        // Nearly every reader has SELECT, which is therefore checked first.
        return reader -> reader.has(Right.SELECT, object) || privileged.test(reader);
    }

    static Predicate<Principal> ofColumn(Relation relation, int column) {
        Securable object = Securable.of(relation);
        return reader ->
                reader.owns(object)
                        || Acls.OF_COLUMNS.stream()
                                .anyMatch(right -> reader.hasOnColumn(right, object, column));
    }

    /// SELECT alone does not show a table's constraints.
    static Predicate<Principal> ofConstraints(TableDescriptor table) {
        Securable object = Securable.of(table);
        return reader ->
                reader.owns(object)
                        || object.kind().rights().stream()
                                .anyMatch(right ->
                                        right != Right.SELECT
                                                && reader.hasOnAnyColumn(right, object));
    }

    static Predicate<Principal> ofSchema(Schema schema, String name) {
        NamespaceDescriptor namespace = schema.namespace(name);
        if (namespace != null) {
            return of(Securable.of(namespace));
        }
        return reader -> reader.isSuperuser() || !name.equals("pg_toast");
    }
}
