package io.quorate.sql.catalog.dependency;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// An expression whose results a table has stored, or has validated its rows with.
///
/// @param sql the bound expression
/// @param definer the table, the partitioned table above it, or the domain that has the expression
/// @param name of the column, check or partitioned table. The column of an index is hidden
public record Computation(Kind kind, String sql, CatalogObject definer, String name) {
    public enum Kind {
        /// An expression or the predicate of an index.
        INDEX,
        GENERATED_COLUMN,
        CHECK,
        /// A check of a domain whose values are in a column, also as elements or fields.
        DOMAIN_CHECK,
        PARTITION_KEY
    }

    /// Lists the computations behind the rows of a table, with those of its domains and its parents.
    public static List<Computation> in(TableDescriptor table, Schema schema) {
        Set<CatalogObject> domains = new LinkedHashSet<>();
        for (ColumnDescriptor column : table.visibleColumns()) {
            domains.addAll(DeclaredDomains.ofWhole(column.domain(), schema));
            domains.addAll(DeclaredDomains.ofParts(column.type(), column.domain(), schema));
        }
        List<Computation> all = definedBy(table);
        domains.forEach(domain -> all.addAll(definedBy(domain)));
        Hierarchy.lineage(table, schema).stream()
                .skip(1)
                .flatMap(above -> definedBy(above).stream())
                .filter(each -> each.kind() == Kind.PARTITION_KEY)
                .forEach(all::add);
        return all;
    }

    /// Lists the computations in the definition of a table or domain. Constraints that are not
    /// validated, and the unbound text of an old release, promise no result and are left out.
    public static List<Computation> definedBy(CatalogObject object) {
        List<Computation> all = new ArrayList<>();
        if (object instanceof TableDescriptor table) {
            for (ColumnDescriptor column : table.columns()) {
                if (column.isGenerated() && column.expressionSql() != null) {
                    all.add(of(column, table));
                }
            }
            addChecks(Kind.CHECK, table.checks(), table, all);
            for (String key : table.inheritance().keys()) {
                all.add(new Computation(Kind.PARTITION_KEY, key, table, table.name()));
            }
        } else if (object instanceof TypeDescriptor.DomainType domain) {
            addChecks(Kind.DOMAIN_CHECK, domain.checks(), domain, all);
        }
        all.removeIf(each -> UnboundText.isMarked(each.sql()));
        return all;
    }

    /// Lists the expressions and the predicate of an index.
    public static List<Computation> ofIndex(IndexDescriptor index, TableDescriptor table) {
        return table.columns().stream()
                .filter(column -> column.isHidden() && index.isAbout(column.id()))
                .filter(column ->
                        !column.isSystem() && !UnboundText.isMarked(column.expressionSql()))
                .map(column -> of(column, table))
                .toList();
    }

    private static Computation of(ColumnDescriptor column, TableDescriptor table) {
        return new Computation(
                column.isHidden() ? Kind.INDEX : Kind.GENERATED_COLUMN,
                Check.present(column.expressionSql(), "a generated column has an expression"),
                table,
                column.name());
    }

    private static void addChecks(
            Kind kind, List<CheckDescriptor> checks, CatalogObject definer, List<Computation> all) {
        for (CheckDescriptor check : checks) {
            if (check.validated()) {
                all.add(new Computation(kind, check.expressionSql(), definer, check.name()));
            }
        }
    }
}
