package io.quorate.sql.restore;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tables and schemas that a restore asks for, with the objects that belong to them.
public final class RestoreSet {
    private final Schema past;

    /// By old oid.
    private final Map<Long, Member> members = new TreeMap<>();

    private final Map<Long, CatalogObject> others = new TreeMap<>();

    /// By old name.
    private final Map<String, WholeSchema> schemas = new TreeMap<>();

    /// A table that was asked for, and the name that it gets.
    ///
    /// @param newSchema null to leave it, and the tables below it, in their schemas
    public record Root(TableDescriptor table, @Nullable String newSchema, String newName) {
        public static Root of(TableDescriptor table, @Nullable QualifiedName newName) {
            return newName == null
                    ? new Root(table, null, table.name())
                    : new Root(table, ObjectNames.schemaOf(newName), newName.last());
        }

        String schemaOf(String old) {
            return newSchema == null ? old : newSchema;
        }
    }

    record Member(TableDescriptor table, Root root) {}

    /// @param newName must be free; null to keep the name, and to use a live schema that has it
    record WholeSchema(NamespaceDescriptor old, @Nullable String newName) {
        String name() {
            return Objects.requireNonNullElse(newName, old.name());
        }
    }

    public RestoreSet(Schema past) {
        this.past = past;
    }

    /// Adds a table, and those of the tables below it that are wanted.
    public void addTable(Root root, Predicate<CatalogObject> isWanted) {
        members.put(root.table().oid(), new Member(root.table(), root));
        for (TableDescriptor table : Hierarchy.tree(root.table(), past)) {
            if (isWanted.test(table)) {
                members.putIfAbsent(table.oid(), new Member(table, root));
            }
        }
    }

    /// Adds a schema, and those of its objects that are wanted.
    ///
    /// @param newName see [WholeSchema]
    public void addSchema(
            NamespaceDescriptor schema,
            @Nullable String newName,
            Predicate<CatalogObject> isWanted) {
        schemas.put(schema.name(), new WholeSchema(schema, newName));
        for (CatalogObject object : past.referrersOf(schema)) {
            Cancellation.step();
            if (!schemaOf(object).equals(schema.name()) || !isWanted.test(object)) {
                continue;
            }
            if (object instanceof TableDescriptor table) {
                addTable(new Root(table, newName, table.name()), isWanted);
            } else if (!(object instanceof SequenceDescriptor sequence
                    && sequence.ownerTable() != 0)) {
                others.put(object.oid(), object);
            }
        }
    }

    /// In order of oid.
    public List<TableDescriptor> tables() {
        return members.values().stream().map(Member::table).toList();
    }

    Map<Long, Member> members() {
        return members;
    }

    /// The objects of the schemas, except tables and their sequences.
    Collection<CatalogObject> others() {
        return others.values();
    }

    /// The tables, then the [#others].
    List<CatalogObject> objects() {
        return Stream.concat(tables().stream(), others().stream()).toList();
    }

    Collection<WholeSchema> schemas() {
        return schemas.values();
    }

    /// The selected schemas, and those from which they bring partitions and inheritors.
    Stream<NamespaceDescriptor> sourceSchemas() {
        Set<String> names = new HashSet<>(schemas.keySet());
        for (Member member : members.values()) {
            if (schemas.containsKey(member.root().table().schema())) {
                names.add(member.table().schema());
            }
        }
        return past.namespaces().stream().filter(each -> names.contains(each.name()));
    }

    /// The name of the schema that gets an object other than a table.
    String targetOf(CatalogObject object) {
        WholeSchema whole = schemas.get(schemaOf(object));
        return whole == null ? schemaOf(object) : whole.name();
    }

    private String schemaOf(CatalogObject object) {
        return object instanceof DatabaseDescriptor.Extension extension
                ? AvailableExtension.schemaOf(extension, past)
                : object.schemaIn(past);
    }
}
