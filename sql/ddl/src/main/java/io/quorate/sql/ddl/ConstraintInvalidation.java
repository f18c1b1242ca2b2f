package io.quorate.sql.ddl;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Marks foreign keys as NOT VALID, so that VALIDATE CONSTRAINT checks their rows again. Rails does so after it loads fixtures.
final class ConstraintInvalidation {
    private ConstraintInvalidation() {}

    /// Returns the number of foreign keys.
    static int run(ObjectStatement.InvalidateConstraints statement, DdlStatementSession session) {
        if (!(session.requireRelation(statement.catalog().name()) instanceof SystemView)) {
            throw DdlErrors.unsupported(
                            "this UPDATE of a table that hides pg_constraint", statement.position())
                    .withHint("Write the table's schema.");
        }
        List<Long> oids = new ArrayList<>();
        try (Execution rows =
                session.run(
                        Statements.allRows(
                                List.of(Expressions.column("oid")),
                                statement.catalog(),
                                statement.where()))) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                oids.add((Long) Check.present(row[0], "a constraint has an oid"));
            }
        }
        oids.forEach(oid -> invalidate(oid, session.changes()));
        return oids.size();
    }

    /// Writers go on, since they check a key whether or not it is validated.
    private static void invalidate(long oid, SchemaTransaction changes) {
        TableDescriptor table = changes.known().tableWithPart(oid);
        if (table == null || table.foreignKeys().stream().noneMatch(key -> key.oid() == oid)) {
            throw Principal.refusal("permission denied: \"pg_constraint\" is a system catalog")
                    .withDetail("Only foreign keys can be marked as not validated.");
        }
        changes.lock(DdlLock.ONLINE, table);
        List<ForeignKeyDescriptor> keys =
                table.foreignKeys().stream()
                        .map(key -> key.oid() == oid ? key.withValidated(false) : key)
                        .toList();
        changes.put(table.withForeignKeys(keys).compatibleWith(table));
    }
}
