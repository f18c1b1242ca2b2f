package io.quorate.sql.ddl.type;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Tests the stored values of a domain, also those that are elements or fields of a column. The
/// tests run with the session's current role.
public final class DomainValues {
    private final TypeDescriptor.DomainType domain;
    private final Schema schema;

    /// For each place of the domain in a column, a query with its values in the column `value`.
    private final List<String> queries = new ArrayList<>();

    private DomainValues(TypeDescriptor.DomainType domain, Schema schema) {
        this.domain = domain;
        this.schema = schema;
    }

    /// Throws 23514 if a value in the table violates a check.
    public static void validate(
            String sql,
            TypeDescriptor.DomainType domain,
            TableDescriptor table,
            DdlSession session) {
        refuse(
                "NOT (" + sql + ")",
                domain,
                table,
                ErrorCode.CHECK_VIOLATION,
                "contains values that violate the new constraint",
                session);
    }

    /// Throws if a value in the table satisfies a condition over `value`.
    ///
    /// @param what the message says of the column
    static void refuse(
            String condition,
            TypeDescriptor.DomainType domain,
            TableDescriptor table,
            ErrorCode code,
            String what,
            DdlSession session) {
        String rows =
                (Relations.ownRows(table, null).only() ? "ONLY " : "")
                        + Identifiers.quote(List.of(table.schema(), table.name()));
        for (ColumnDescriptor column : table.visibleColumns()) {
            DomainValues values = new DomainValues(domain, session.changes().known());
            values.addPlaces(
                    Identifiers.quote(column.name()), rows, column.type(), column.domain());
            for (String each : values.queries) {
                String query =
                        "SELECT FROM (%s) AS stored WHERE %s LIMIT 1".formatted(each, condition);
                if (session.firstRowAsCaller((Query) Parser.parseStatement(query)) != null) {
                    throw new QuorateException(
                                    code,
                                    "column \"%s\" of table \"%s\" %s"
                                            .formatted(column.name(), table.name(), what))
                            .withObject(
                                    ErrorObject.ofColumn(
                                            table.schema(), table.name(), column.name()));
                }
            }
        }
    }

    private void addPlaces(String value, String from, SqlType type, long declared) {
        if (DeclaredDomains.ofWhole(declared, schema).stream()
                .anyMatch(each -> each.oid() == domain.oid())) {
            queries.add("SELECT %s%s AS value FROM %s".formatted(value, collateClause(type), from));
        }
        // The parts of a NULL are no values of the domain.
        String wholes =
                "(SELECT %s AS value FROM %s) AS whole WHERE pg_catalog.num_nulls(whole.value) = 0"
                        .formatted(value, from);
        for (DeclaredDomains.Part part : DeclaredDomains.partsOf(type, declared, schema)) {
            String access =
                    part.field() == DeclaredDomains.Part.ELEMENTS
                            ? "pg_catalog.unnest(whole.value)"
                            : "(whole.value)."
                                    + Identifiers.quote(type.fields().get(part.field()).name());
            addPlaces(
                    "part.value",
                    "(SELECT %s AS value FROM %s) AS part".formatted(access, wholes),
                    part.type(),
                    part.declared());
        }
    }

    /// Gives a value the collation of `VALUE`. The subquery around it makes that implicit, so that
    /// COLLATE in the check still decides.
    private String collateClause(SqlType type) {
        Collation wanted = domain.collationOfValue(schema);
        if (wanted == null && !Collation.followsDefault(type)) {
            return "";
        }
        return " COLLATE "
                + CollationNames.quoted(
                        Objects.requireNonNullElse(wanted, Collation.DEFAULT), schema, List.of());
    }
}
