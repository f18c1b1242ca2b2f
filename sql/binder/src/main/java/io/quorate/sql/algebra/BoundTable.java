package io.quorate.sql.algebra;

import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table that a statement writes to, or that foreign keys may lead it to, and what must hold of its
/// rows.
///
/// @param generated the columns that are computed, over a row
/// @param checks over a new row
/// @param viewChecks what the views that the statement goes through, and the table's policies, ask of its new rows
/// @param references what new rows refer to
/// @param dependents what refers to rows that go or change
/// @param members null unless the rows go to, or are in, the tables below it
public record BoundTable(
        TableDescriptor table,
        List<Assignment> generated,
        List<BoundCheck> checks,
        List<BoundCheck> viewChecks,
        List<Reference> references,
        List<Dependent> dependents,
        @Nullable Members members) {
    /// @param tables one for each member of the tree
    public record Members(TableTree tree, List<BoundTable> tables) {}

    public BoundTable withViewChecks(List<BoundCheck> newChecks) {
        return new BoundTable(table, generated, checks, newChecks, references, dependents, members);
    }

    public BoundTable {
        generated = List.copyOf(generated);
        checks = List.copyOf(checks);
        references = List.copyOf(references);
        dependents = List.copyOf(dependents);
    }

    /// A foreign key of the table.
    ///
    /// @param partitions null unless the referenced table is partitioned
    public record Reference(
            ForeignKeyDescriptor key, TableDescriptor referenced, @Nullable TableTree partitions) {}

    /// A foreign key that refers to the table.
    ///
    /// @param table that has it
    /// @param rows of `table`, with their keys, that refer to a row; its values in the referenced
    ///     columns come as [Expr.Correlated], in the order of the key's columns
    /// @param defaults of the referring columns, in their order
    /// @param domainChecks for each referring column, over a row: fails if its domain refuses the value
    public record Dependent(
            ForeignKeyDescriptor key,
            TableDescriptor table,
            Rel rows,
            List<Expr> defaults,
            List<Expr> domainChecks) {
        public Dependent {
            defaults = List.copyOf(defaults);
            domainChecks = List.copyOf(domainChecks);
        }
    }
}
