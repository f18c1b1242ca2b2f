package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds, names and validates the constraints of a table.
public final class ConstraintChanges {
    private ConstraintChanges() {}

    /// Throws 23514 if a row of the table itself violates a check.
    public static void validate(
            CheckDescriptor check, TableDescriptor table, Author author, DdlSession session) {
        Query violations =
                Statements.anyRow(
                        Relations.ownRows(table, null),
                        Expressions.not(Parser.parseExpression(check.expressionSql())));
        @Nullable Object[] row =
                author == Author.CALLER
                        ? session.firstRowAsCaller(violations)
                        : session.firstRow(table.oid(), violations);
        if (row != null) {
            throw RowConversion.isViolated(table, check.name());
        }
    }

    /// Whether the constraint is a key or an exclusion, which has an index.
    public static boolean hasIndex(String constraint, TableDescriptor table) {
        return table.indexes().stream().anyMatch(index -> constraint.equals(index.constraint()));
    }

    /// With the index of that name, and the constraint it serves, under another name.
    public static TableDescriptor renamedIndex(TableDescriptor table, String from, String to) {
        IndexDescriptor primary = table.primary();
        TableDescriptor renamed =
                primary.name().equals(from) ? table.withPrimary(primary.withName(to)) : table;
        List<IndexDescriptor> secondary = new ArrayList<>(table.secondary());
        secondary.replaceAll(index -> index.name().equals(from) ? index.withName(to) : index);
        return renamed.withSecondary(secondary);
    }

    /// Throws 42710 if two constraints of a new table have one name.
    public static void refuseRepeatedNames(TableDescriptor table) {
        Set<String> names = new HashSet<>();
        for (CheckDescriptor check : table.checks()) {
            if (!names.add(check.name())) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_OBJECT,
                        "check constraint \"" + check.name() + "\" already exists");
            }
        }
        Stream.concat(
                        table.indexes().stream()
                                .flatMap(index -> Stream.ofNullable(index.constraint())),
                        table.foreignKeys().stream().map(ForeignKeyDescriptor::name))
                .forEach(name -> {
                    if (!names.add(name)) {
                        throw taken(table, name);
                    }
                });
    }

    /// Throws 42710 if the table has a constraint of this name.
    public static void refuseTaken(TableDescriptor table, String name) {
        if (table.hasConstraint(name)) {
            throw taken(table, name);
        }
    }

    public static QuorateException taken(TableDescriptor table, String name) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT,
                "constraint \"" + name + "\" for relation \"" + table.name() + "\" already exists");
    }

    /// 0 if the table has no constraint of that name.
    public static long oidOf(String constraint, TableDescriptor table) {
        return constraintsOf(table).getOrDefault(constraint, 0L);
    }

    public static Map<String, Long> constraintsOf(TableDescriptor table) {
        Map<String, Long> oids = new LinkedHashMap<>();
        table.checks().forEach(check -> oids.put(check.name(), check.oid()));
        table.notNulls().forEach(each -> oids.put(each.name(), each.oid()));
        table.foreignKeys().forEach(key -> oids.put(key.name(), key.oid()));
        table.indexes().stream()
                .filter(index -> index.constraint() != null)
                .forEach(index -> oids.put(index.name(), index.oid()));
        return oids;
    }
}
