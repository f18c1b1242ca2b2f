package io.quorate.sql.ddl.schema;

import io.quorate.common.env.RandomSource;
import io.quorate.sql.access.Principal;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.backfill.Builds;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.feed.log.CapturedChanges;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a schema change needs of the session that runs it.
public interface DdlSession {
    /// Who has written the new values of columns in a conversion, and so the role that computes them.
    enum Author {
        /// They follow from the table's definition.
        OWNER,

        /// They are the USING clauses, casts and new columns of the running ALTER TABLE.
        CALLER
    }

    /// The schema changes of the session's transaction.
    SchemaTransaction changes();

    /// Takes the changes of published tables.
    CapturedChanges captured();

    /// Counts the rows that fill a new table.
    UsageTally usage();

    /// Fires a table's TRUNCATE triggers.
    void fireTruncate(TableDescriptor table, boolean isBefore);

    /// The schemas that `search_path` names, those that exist.
    List<String> searchPath();

    /// The search path for what outlives the session.
    default List<String> lastingPath() {
        return searchPath().stream().filter(name -> !Schema.isTemporary(name)).toList();
    }

    /// The name of a relation in messages: with its schema where the search path does not lead there.
    default String shown(Relation relation) {
        return shown(relation.schema(), relation.name());
    }

    /// As [#shown(Relation)], for what is none.
    default String shown(String schema, String name) {
        return searchPath().contains(schema) || schema.equals(Schema.PG_CATALOG)
                ? name
                : schema + "." + name;
    }

    /// A relation as messages call it: `view v`.
    default String described(Relation relation) {
        return relation.kind() + " " + shown(relation);
    }

    /// A routine as messages about dependencies call it, whatever its kind: `function f(integer)`.
    default String described(RoutineDescriptor routine) {
        return "function " + RoutineTypes.signature(routine, changes().known(), searchPath());
    }

    /// The schema for new objects.
    String creationSchema();

    /// The value of an expression without columns, as the type.
    @Nullable Object evaluate(Expression expression, SqlType type);

    /// Whether a default may give each row another value.
    boolean isVolatile(ColumnDescriptor column);

    /// Binds definitions against the schema as changed so far.
    DefinitionBinder definitions();

    /// Throws 42804 where the default of a column has no way into its new type.
    void checkDefault(ColumnDescriptor old, ColumnDescriptor column);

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

    Builds builds();

    Jobs jobs();

    /// Throws what the expression of a generated column is refused with.
    void checkGenerated(ColumnDescriptor column, TableDescriptor table);

    /// The type of an expression that an index is to hold, or BOOL for the condition of a partial one;
    /// throws what it is refused with.
    SqlType typeOfIndexed(Expression expression, boolean isPredicate, TableDescriptor table);

    /// The transaction's `xid` for the rows of a rewrite.
    long writerId();

    /// Runs the statements of CREATE SCHEMA or of an extension's script with another role's privileges.
    void actAs(long role, Runnable work);

    /// Runs work as the recorded owner of a relation or domain, in a security-restricted operation.
    /// The work must not end the transaction. The evaluators of this interface do so for each row by
    /// themselves, which costs less inside such work.
    void actAsOwnerOf(long object, Runnable work);

    /// Throws UNDEFINED_OBJECT.
    String setting(String name);

    /// Runs work with another value of a setting.
    <T> T withSetting(String name, String value, Supplier<T> work);

    /// Sets the hidden columns of the table's rows, as in [#actAsOwnerOf].
    Consumer<@Nullable Object[]> hiddenColumns(TableDescriptor table);

    /// The first row of a query against the schema as changed so far; null where there is none. The
    /// query needs no privileges, and its functions run as in [#actAsOwnerOf].
    @Nullable Object @Nullable [] firstRow(long object, Query query);

    /// As [#firstRow], with the session's role, for a constraint that the running statement adds.
    @Nullable Object @Nullable [] firstRowAsCaller(Query query);

    /// Begins a query that only reads columns, and needs no privileges.
    Execution rows(Query query);

    /// Begins the query of a materialized view. It has to be started and read inside [#actAsOwnerOf].
    Execution rowsOf(TableDescriptor view);

    /// As [#definitions()], with another search path.
    DefinitionBinder definitions(List<String> searchPath);

    /// As [#definitions()], against another version of the schema.
    DefinitionBinder definitionsIn(Schema schema);

    /// Throws 55006 where deferred constraints still have to look at rows of the table.
    ///
    /// @param command that would change it
    void refusePending(TableDescriptor table, String command);

    /// Memory and temporary files for the statement; they are released after it.
    Workspace workspace();

    /// As [io.quorate.sql.bind.Binder#updatable], against the schema as changed so far.
    @Nullable List<Boolean> updatable(ViewDescriptor view, Consumer<String> reason);

    /// An id that nothing else ever has.
    long newId();

    /// Where a sequence stands now.
    SequencePosition positionOf(SequenceDescriptor sequence);

    /// The role that runs the statement.
    Principal principal();

    RandomSource random();

    /// Whether the session seems to restore a dump of PostgreSQL 17 or later. This guess may only decide about warnings.
    boolean restoresNewerDump();

    /// Sends a WARNING.
    void warn(String sqlState, String message);

    /// Shows how far an index build has come; null when it is over.
    void progress(@Nullable IndexProgress progress);

    /// How values are shown now.
    SessionFormat format();

    default void notice(String sqlState, String message) {
        notice(sqlState, message, null);
    }

    void notice(String sqlState, String message, @Nullable String detail);
}
