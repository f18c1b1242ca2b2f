package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs the expressions and queries that definitions store, as the owners of their objects.
public interface StoredCodeSession extends CatalogSession {
    /// Who has written the new values of columns in a conversion, and so the role that computes them.
    enum Author {
        /// They follow from the table's definition.
        OWNER,

        /// They are the USING clauses, casts and new columns of the running ALTER TABLE.
        CALLER
    }

    /// Runs work as the recorded owner of a relation or domain, in a security-restricted operation.
    /// The work must not end the transaction. The evaluators of this interface do so for each row by
    /// themselves, which costs less inside such work.
    void actAsOwnerOf(long object, Runnable work);

    /// Makes rows of `after` out of those of `before`; throws what breaks a constraint. The stored
    /// expressions run as in [#actAsOwnerOf].
    ///
    /// @param using as in [io.quorate.sql.ddl.backfill.TableRewrites#rewrite]
    UnaryOperator<@Nullable Object[]> conversion(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author);

    /// A conversion in which everything runs as the table's owner.
    default UnaryOperator<@Nullable Object[]> conversion(
            TableDescriptor before, TableDescriptor after, Map<Integer, Expression> using) {
        return conversion(before, after, using, Author.OWNER);
    }

    /// The expressions of a conversion, for the tasks that need no session to evaluate them.
    ConversionPlan conversionPlan(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author);

    /// The expressions of the table's generated and hidden columns.
    List<PlanNode.GeneratedColumn> generatedColumns(TableDescriptor table);

    /// Sets the hidden columns of the table's rows, as in [#actAsOwnerOf].
    Consumer<@Nullable Object[]> hiddenColumns(TableDescriptor table);

    /// The first row of a query against the schema as changed so far; null where there is none. The
    /// query needs no privileges, and its functions run as in [#actAsOwnerOf].
    @Nullable Object @Nullable [] firstRow(long object, Query query);

    /// Begins a query that only reads columns, and needs no privileges.
    Execution rows(Query query);

    /// Begins the query of a materialized view. It has to be started and read inside [#actAsOwnerOf].
    Execution rowsOf(TableDescriptor view);
}
