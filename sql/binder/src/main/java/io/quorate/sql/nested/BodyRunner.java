package io.quorate.sql.nested;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the statements of one call of a routine, in the transaction of its caller. Statements are planned when they first
/// run, and again after schema changes. Privileges are checked at each run.
///
/// The language adds the CONTEXT lines of errors, by [#within] and [#inStatement].
public interface BodyRunner extends AutoCloseable {
    /// A CONTEXT of this many characters gets no further lines. Each open call would add the text of its statement.
    int CONTEXT_LENGTH_MAX = 1 << 20;

    /// Takes the rows of a statement.
    interface RowSink {
        RowSink DISCARD = (_, _) -> {};

        /// It may keep the array, and must not run statements.
        void row(List<OutputColumn> columns, @Nullable Object[] values);
    }

    /// @param columns null if the statement is not of a kind that returns rows
    /// @param rowCount the rows that were changed, or else returned
    record Result(@Nullable List<OutputColumn> columns, long rowCount) {}

    /// Adds a line to an error's CONTEXT, and drops its position, which is not in the client's text.
    static QuorateException within(QuorateException error, String line) {
        String inner = error.context();
        if (inner != null && inner.length() >= CONTEXT_LENGTH_MAX) {
            return error.withPosition(0);
        }
        return error.withContext(inner == null ? line : inner + "\n" + line).withPosition(0);
    }

    /// As [#within], with the line that PostgreSQL adds unless the error points into the statement.
    static QuorateException inStatement(QuorateException error, String kind, String text) {
        return error.position() > 0 ? error : within(error, kind + " \"" + text + "\"");
    }

    // Preparing.

    /// What the session keeps under a key, such as a parsed body with its statements; made if it has none. The least
    /// recently used are dropped.
    ///
    /// @param characters of the source text, by which its memory is counted
    <T> T cached(Object key, Class<T> type, int characters, Supplier<T> maker);

    /// Whether only the client's own session can run a statement.
    static boolean needsSession(Statement tree) {
        return !(tree instanceof Query
                || tree instanceof DataStatement
                || tree instanceof UtilityStatement.Call
                || tree instanceof UtilityStatement.Do
                || tree instanceof SessionStatement.Notify);
    }

    /// Announces that the body contains [such a statement][#needsSession], COMMIT, ROLLBACK or [a call][SessionUse] that needs the
    /// session, so that it is not forwarded in vain.
    void expectSessionUse();

    /// Lets the statements of this call read the transition tables of a trigger.
    void showTransitionTables(TriggerCall call);

    /// Looks up no name yet. A literal such as `'now'` keeps the value that it gets when the statement is bound.
    BodyStatement prepare(String text, Statement tree);

    /// As [#prepare], but each run reads such literals by the clock and the settings of that moment.
    BodyStatement prepareRereadingLiterals(String text, Statement tree);

    /// A statement of a bound `RETURN` or `BEGIN ATOMIC` body.
    BodyStatement prepareBound(StoredQuery statement);

    /// Parses a text and gives each of its statements to `action`. They are counted as memory meanwhile.
    void forEachStatement(String script, Consumer<BodyStatement> action);

    /// Locks the tables and views that a query or a change of rows names, for the schema change that defines the routine.
    void lockTables(BodyStatement statement, Variables variables);

    /// Binds a query or a change of rows without running it. Null if it returns no rows, or is of another kind.
    @Nullable List<OutputColumn> describe(BodyStatement statement, Variables variables);

    /// @param kind as CONTEXT calls it, such as `SQL expression`
    BodyExpression prepareExpression(String kind, String text, Query query);

    /// The value that a variable has after `variable[i].field := value`.
    BodyExpression prepareAssignment(
            String text, Expression variable, DataStatement.Target part, Expression value);

    /// For each output parameter of the procedure that a CALL names, its argument; null where there is none.
    List<@Nullable Expression> outputArguments(BodyStatement call, Variables variables);

    // Types.

    /// Changes whenever names may have come to mean other objects.
    long namesVersion();

    BodyType typeOf(TypeName name);

    /// A type with a COLLATE clause.
    BodyType collated(BodyType type, QualifiedName collation);

    /// `relation.column%TYPE`.
    BodyType typeOfColumn(QualifiedName relation, String column);

    /// `relation%ROWTYPE`.
    BodyType typeOfRow(QualifiedName relation);

    /// Throws unless a value meets the constraints of the type's domain, and of the domains of its fields and elements.
    void checkDomain(@Nullable Object value, BodyType type);

    /// As [#checkDomain], but leaves out the fields and elements, which a variable may still lack.
    void checkOwnDomain(@Nullable Object value, BodyType type);

    /// The user's cast for an assignment between these types; null if there is none.
    @Nullable CastDescriptor assignmentCast(SqlType source, SqlType target);

    /// Applies the [#assignmentCast], without the target's modifier.
    @Nullable Object cast(Object value, SqlType source, SqlType target);

    // Running.

    /// Null also if it finds no row. One without tables and subqueries costs no statement. Errors have its CONTEXT line.
    @Nullable Object evaluate(BodyExpression expression, Variables variables);

    /// Runs any statement but transaction control and COPY.
    ///
    /// @param rowsMax a query stops after so many rows; 0 for all. A change always runs to its end
    Result run(BodyStatement statement, Variables variables, int rowsMax, RowSink sink);

    /// Runs work that reads tables without SQL, in the place of a statement.
    void runAsStatement(Runnable work);

    /// Begins a statement whose rows are read while others run. They do not see what those write. Throws 42P11 if it
    /// returns no rows.
    BodyRows open(BodyStatement statement, Variables variables);

    /// Adds a notice for the client. If the client's statement runs again, it is taken back.
    void notice(Notice notice);

    SessionFormat format();

    /// Of a setting with a dot in its name; null if it is not set.
    @Nullable String setting(String name);

    /// Tells the routines that this one calls its line of CONTEXT.
    void describeBy(Supplier<String> place);

    /// The CONTEXT of the routines and statements around this call, each line after a line break.
    String callers();

    // The session's cursors.

    /// Returns its name.
    ///
    /// @param name null for a new one
    String openCursor(
            @Nullable String name, BodyStatement query, Variables variables, boolean scrolls);

    boolean hasCursor(String name);

    /// Whether a bound cursor has the name of its variable, and not a generated one.
    boolean namesBoundCursors();

    Result fetch(UtilityStatement.Fetch fetch, RowSink sink);

    /// The remaining rows of a cursor, which outlive the transaction.
    BodyRows loopOver(String cursor);

    void closeCursor(String name);

    // Transaction control.

    /// Runs work as a subtransaction. An error that `isHandled` accepts undoes the work and is returned; null if there was
    /// none. Internal restarts, cancels and failures of the cluster are not offered to it.
    @Nullable QuorateException attempt(Runnable work, Predicate<QuorateException> isHandled);

    /// Ends the transaction and goes on in a new one. Throws 2D000 unless all callers are procedures or DO blocks outside
    /// transaction blocks and subtransactions.
    ///
    /// @param chains whether the new one has the same isolation level and access mode
    void endTransaction(boolean commits, boolean chains);

    /// Null unless the call may [end the transaction][#endTransaction], in a client's own session.
    @Nullable PartSender partSender();

    @Override
    void close();
}
