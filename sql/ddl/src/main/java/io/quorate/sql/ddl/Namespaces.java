package io.quorate.sql.ddl;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.role.Roles;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.CreateSchema;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE SCHEMA, its renaming, and what moves from one to another.
public final class Namespaces {
    private Namespaces() {}

    /// The statements inside CREATE SCHEMA as they run: sequences, tables, views, indexes, then the rest.
    public static List<Statement> inCreationOrder(List<Statement> elements) {
        return elements.stream()
                .sorted(
                        Comparator.comparingInt(element ->
                                switch (element) {
                                    case ObjectStatement.CreateSequence _ -> 0;
                                    case TableStatement.CreateTable _ -> 1;
                                    case ObjectStatement.CreateView _ -> 2;
                                    case TableStatement.CreateIndex _ -> 3;
                                    default -> 4;
                                }))
                .toList();
    }

    /// The name of the new schema; null where IF NOT EXISTS found one.
    static @Nullable String create(CreateSchema statement, DdlSession session) {
        Name authorization = statement.authorization();
        if (authorization != null) {
            Roles.resolve(authorization, session);
        }
        Name written =
                statement.name() == null
                        ? Check.present(authorization, "a name or a role")
                        : statement.name();
        String name = written.text();
        DdlErrors.refuseReservedSchema(name);
        SchemaTransaction changes = session.changes();
        if (changes.known().hasNamespace(name)) {
            String message = "schema \"" + name + "\" already exists";
            if (!statement.ifNotExists()) {
                throw new QuorateException(ErrorCode.DUPLICATE_SCHEMA, message);
            }
            RunningScript.requireMember(changes.known().namespace(name), session);
            session.notice("42P06", message + ", skipping");
            return null;
        }
        long oid = session.newId();
        changes.put(new NamespaceDescriptor(oid, name));
        if (authorization != null) {
            Ownership.change(oid, authorization, session);
        }
        return name;
    }

    /// ALTER SCHEMA … RENAME TO.
    static void rename(String from, String to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Schema known = changes.known();
        NamespaceDescriptor found = known.namespace(from);
        if (found == null) {
            DdlErrors.requireSchema(from, known, 0);
            throw DdlErrors.unsupported("renaming schema " + from, 0);
        }
        DdlErrors.refuseReservedSchema(to);
        changes.lock(DdlLock.ALTER, tablesIn(found, known));
        Schema locked = changes.known();
        DdlErrors.requireSchema(from, locked, 0);
        if (locked.hasNamespace(to)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_SCHEMA, "schema \"" + to + "\" already exists");
        }
        changes.lock(DdlLock.ALTER, tablesIn(found, locked));
        for (TableDescriptor table : tablesIn(found, changes.known())) {
            changes.put(table.change().schema(to).build());
        }
        for (CatalogObject.InSchema member :
                changes.known().referrersOf(found, CatalogObject.InSchema.class)) {
            if (member.schema().equals(from)) {
                changes.put(member.withName(to, member.name()));
            }
        }
        if (found.oid() == Schema.PUBLIC_OID) {
            changes.put(changes.known().database().withoutInitialPublic());
        }
        changes.put(new NamespaceDescriptor(found.oid(), to));
    }

    private static List<TableDescriptor> tablesIn(NamespaceDescriptor found, Schema schema) {
        String namespace = found.name();
        return schema.referrersOf(found, TableDescriptor.class).stream()
                .filter(table -> table.schema().equals(namespace))
                .toList();
    }
}
