package io.quorate.sql.ddl.publication;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Publication.Member;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.changelog.Layout;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.PublishedTable;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Resolves the tables that a statement adds to a publication, with their column lists and row filters.
record PublishedTables(DdlSession session) {
    List<Member> resolve(List<PublishedTable> written, Publication publication) {
        Map<Long, Member> members = new LinkedHashMap<>();
        for (PublishedTable each : written) {
            for (TableDescriptor table : named(each.table())) {
                if (table.isUnlogged()) {
                    throw notPublishable(table, "unlogged table");
                }
                session.principal().requireOwner(Securable.of(table));
                Member member = member(table, each);
                Member earlier = members.putIfAbsent(table.oid(), member);
                if (earlier != null && (isRestricted(earlier) || isRestricted(member))) {
                    throw new QuorateException(
                            ErrorCode.DUPLICATE_OBJECT,
                            "conflicting or redundant WHERE clauses or column lists for table \"%s\" in publication \"%s\""
                                    .formatted(table.name(), publication.name()));
                }
            }
        }
        return List.copyOf(members.values());
    }

    private static boolean isRestricted(Member member) {
        return member.expressionSql() != null || !member.columnIds().isEmpty();
    }

    /// The table and, without ONLY, those that inherit from it. Partitions are published through their parent.
    List<TableDescriptor> named(TableExpression.TableReference reference) {
        Relation relation = Relations.find(reference.name(), session);
        if (relation == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \""
                            + String.join(".", reference.name().parts())
                            + "\" does not exist");
        }
        session.principal().requireOnSchema(Right.USAGE, relation.schema());
        if (!(relation instanceof TableDescriptor table) || !isStoredTable(table)) {
            String kind =
                    relation instanceof SystemView
                            ? "system table"
                            : Schema.isTemporary(relation.schema())
                                    ? "temporary table"
                                    : relation.kind();
            throw notPublishable(relation, kind);
        }
        return reference.only() || table.isPartitioned()
                ? List.of(table)
                : Hierarchy.tree(table, session.changes().known()).stream()
                        .filter(PublishedTables::isStoredTable)
                        .toList();
    }

    private static boolean isStoredTable(TableDescriptor table) {
        return table.query() == null && !Schema.isTemporary(table.schema());
    }

    private static QuorateException notPublishable(Relation relation, String kind) {
        return new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "cannot add relation \"" + relation.name() + "\" to publication")
                .withDetail("This operation is not supported for " + kind + "s.");
    }

    private Member member(TableDescriptor table, PublishedTable written) {
        Set<Integer> columns = new TreeSet<>();
        for (Name name : written.columns()) {
            ColumnDescriptor column = column(name.text(), table);
            if (!columns.add(column.id())) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_OBJECT,
                        "duplicate column \"" + name.text() + "\" in publication column list");
            }
        }
        Expression where = written.where();
        String filter = where == null ? null : filter(where, table);
        return new Member(
                session.newId(),
                table.oid(),
                List.copyOf(columns),
                filter,
                filter == null ? List.of() : columnsOf(filter, table));
    }

    /// A filter runs when the log is read, so it must depend on nothing that a schema change could take away.
    private String filter(Expression where, TableDescriptor table) {
        if (Trees.anyMatch(where, Query.class::isInstance)) {
            throw invalidFilter(
                    "Only columns, constants, built-in operators, built-in data types, built-in collations, and immutable built-in functions are allowed.");
        }
        String sql = session.definitions().rowFilter(where, table);
        Expr bound = session.definitions().bindCheck(sql, table);
        if (Exprs.callsRoutine(bound) || !Exprs.isImmutable(bound)) {
            throw invalidFilter("User-defined or built-in mutable functions are not allowed.");
        }
        if (!Uses.of(sql, session.changes().known()).stream()
                .allMatch(target -> target.object() < Layout.FIRST_DESCRIBED_OID)) {
            throw invalidFilter("User-defined types are not allowed.");
        }
        return sql;
    }

    private static List<Integer> columnsOf(String filter, TableDescriptor table) {
        List<Integer> ids = new ArrayList<>();
        for (String name : Trees.columnNames(Parser.parseExpression(filter))) {
            ColumnDescriptor column = column(name, table);
            if (column.domain() != 0
                    || column.type().oid() >= Layout.FIRST_DESCRIBED_OID
                    || Layout.isLoggedAsText(column.type())) {
                throw invalidFilter("User-defined types are not allowed.");
            }
            if (column.collation() != null) {
                throw invalidFilter("Columns with a collation of their own are not supported.");
            }
            ids.add(column.id());
        }
        return ids;
    }

    private static ColumnDescriptor column(String name, TableDescriptor table) {
        ColumnDescriptor column = table.column(name);
        if (column == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist"
                            .formatted(name, table.name()));
        }
        return column;
    }

    private static QuorateException invalidFilter(String detail) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED, "invalid publication WHERE expression")
                .withDetail(detail);
    }
}
