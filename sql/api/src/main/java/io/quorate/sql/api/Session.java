package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One connection's conversation. Used by one thread at a time, save [#cancel].
///
/// Statements outside BEGIN run in an implicit transaction that lasts until [#sync] (as PostgreSQL's
/// extended protocol has it) or until the end of a script. Every method may throw
/// [io.quorate.common.error.QuorateException]; the caller then reports it and calls [#fail].
public interface Session extends AutoCloseable {
    /// The number a client cancels by; also `pg_backend_pid()`.
    int processId();

    /// The settings that clients are told of, with their values now.
    /// The same object as long as nothing changes.
    Map<String, String> reportedSettings();

    /// The encoding of the client's text, as it is set now.
    default CharacterEncoding clientEncoding() {
        return CharacterEncoding.UTF8;
    }

    /// Cuts a script into statements; syntax errors of any of them are thrown here. Empty if there
    /// is nothing but blanks and comments.
    List<ScriptStatement> parseScript(String sql);

    /// Plans one statement. `parameterTypes` are the declared type OIDs, 0 or missing where the
    /// statement decides. An empty statement is fine; two statements are a SYNTAX_ERROR.
    Prepared prepare(String sql, int[] parameterTypes);

    /// As the other, and keeps the statement until it is deallocated, here or by SQL.
    /// DUPLICATE_PREPARED_STATEMENT where the name is taken.
    Prepared prepare(String name, String sql, int[] parameterTypes);

    /// The statement that was prepared under a name, here or by SQL; null where there is none.
    @Nullable Prepared prepared(String name);

    /// Forgets a statement; does nothing where there is none of that name.
    void deallocate(String name);

    /// Plans one statement of a script.
    Prepared prepare(ScriptStatement statement);

    /// Prepares the protocol's FunctionCall: a query that has the function's arguments as its
    /// parameters, and returns its result. The unnamed statement stays.
    Prepared prepareCall(int functionOid);

    /// Lets the session run the statements of a client's pipeline together. Call it before the first
    /// statement.
    default void setPipeline(Pipeline pipeline) {}

    /// Lets the session give out rows and tags before they may be sent. The caller must then call
    /// [#settle] before it sends anything. Without this call, the session waits before it gives
    /// them out.
    default void holdOutputIn(HeldOutput output) {}

    /// Waits until the [held output][HeldOutput] may be sent. If this throws, [#fail] drops it.
    /// [#sync] settles too, and so does [#fail(QuorateException)].
    default void settle() {}

    /// Makes a portal that can be executed. `binary` says of each value whether it is in the type's
    /// binary form; null values are SQL's NULL.
    Portal bind(Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary);

    /// Makes a portal that shares its namespace with cursors and is closed when its transaction ends.
    /// Other statements may run while it is suspended. DUPLICATE_CURSOR where the name is taken.
    default Portal bind(
            String name, Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary) {
        return bind(prepared, values, binary);
    }

    /// The open portal or cursor of that name; null where there is none.
    default @Nullable Portal portal(String name) {
        return null;
    }

    /// Whether the statement is a FETCH from a BINARY cursor, whose rows the simple protocol sends in binary format.
    default boolean fetchesBinary(Prepared prepared) {
        return false;
    }

    /// The statement with the columns that it would return now. Throws FEATURE_NOT_SUPPORTED if a schema
    /// change has changed those of a query.
    default Prepared revalidate(Prepared prepared) {
        return prepared;
    }

    /// How long the client may stay idle in the current transaction status; 0 for no limit.
    default long idleTimeoutMillis() {
        return 0;
    }

    /// Says that the statement executed next is the last before [#sync]: outside BEGIN it may then
    /// commit as part of its execution, and be run again on a conflict.
    void expectSync();

    /// Ends the implicit transaction: commits it if all went well since it began.
    void sync();

    /// Marks the transaction as failed after an error; an implicit one is rolled back now.
    void fail();

    /// As [#fail()], with the error, for the records of failed statements. Returns the error to send.
    /// That is another one if it replaces [held output][HeldOutput].
    default QuorateException fail(QuorateException error) {
        fail();
        return error;
    }

    TransactionStatus transactionStatus();

    default boolean holdsAdvisoryLocks() {
        return false;
    }

    /// Carries out what a client asks for at once, by calls of this session and its portals. Only in here do [#cancel]
    /// and `statement_timeout` end anything.
    <T> T attend(Supplier<T> request);

    /// Ends what is [attended to][#attend] with QUERY_CANCELED. From any thread; does nothing when idle.
    void cancel();

    /// As [#cancel], for this statement and all that may still come: nobody waits for them any more.
    void abandon();

    /// Notices raised since the last call, to be sent before the reply they belong to.
    List<Notice> takeNotices();

    /// Sends later notices to `client` as they are raised. It may block, and must not throw.
    default void sendNoticesTo(Consumer<Notice> client) {}

    /// Delays the notices of `work` until it ends, as far as memory allows.
    default <T> T holdingNotices(Supplier<T> work) {
        return work.get();
    }

    /// The notifications that have arrived on the channels it listens on; none inside a transaction block.
    /// [Client#wake] announces them. If this throws, some were lost and the connection must end.
    default List<Notification> takeNotifications() {
        return List.of();
    }

    @Override
    void close();

    /// What ReadyForQuery says.
    enum TransactionStatus {
        IDLE,
        IN_TRANSACTION,
        FAILED
    }

    /// A statement of a script, with its own text.
    interface ScriptStatement {
        String text();
    }

    /// @param processId of the session that sent it
    record Notification(int processId, String channel, String payload) {}

    record Notice(
            String severity,
            String sqlState,
            String message,
            @Nullable String detail,
            @Nullable String hint) {}
}
