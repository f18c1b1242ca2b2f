package io.quorate.sql.function;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.Restart;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a function takes from the session that calls it. Times are microseconds since 2000-01-01
/// UTC.
public interface CallContext {
    /// `now()`, `transaction_timestamp()`, `current_timestamp`.
    long transactionMicros();

    /// `statement_timestamp()`.
    long statementMicros();

    /// The text of the client's statement.
    default String currentQuery() {
        throw Restart.NEEDS_SESSION.error("current_query() cannot be called here");
    }

    /// `clock_timestamp()`, read anew at each call.
    long clockMicros();

    /// The clock in 1/4096 milliseconds, for `uuidv7`. A session gets a greater value from each call.
    default long nextClockTick() {
        return Math.floorDiv(clockMicros(), 1000) << 12;
    }

    /// The running transaction's number; null where it wrote nothing so far and `onlyWriting` is asked.
    @Nullable Long transactionId(boolean onlyWriting);

    /// The transaction number to store in a row that is being written.
    ///
    /// @param rowPrefix what the keys of its table's rows begin with
    /// @param isFinal whether the statement shows the row's version, or stores the row outside the write buffer
    default long writerId(ByteSlice rowPrefix, boolean isFinal) {
        return Check.present(transactionId(false), "a writer has an id");
    }

    /// Lets time pass; ends with 57014 when the statement is cancelled.
    void sleep(long micros);

    /// Waits for a CPU slot, before a long computation that cannot pause.
    default void takeCpuSlot() {}

    /// Sends a notice to the client, unless it is the one that the statement sent last. Regions and tasks drop it.
    default void notice(String sqlState, String message, @Nullable String detail) {}

    SessionFormat format();

    RandomSource random();

    /// The next value of SQL's `random()`, which alone follows `setseed`.
    default double nextRandom() {
        return random().nextDouble();
    }

    /// Identifies what stable functions can read beside the statement's snapshot: the settings, the
    /// role and the catalog. Their results may be reused while this value stays equal.
    default Object sessionState() {
        return this;
    }

    /// The value of a setting as SHOW prints it, or null where there is no such setting.
    @Nullable String setting(String name);

    /// @param local until the end of the transaction only
    /// A null value resets the setting.
    void changeSetting(String name, @Nullable String value, boolean local);

    String currentDatabase();

    String currentUser();

    String sessionUser();

    /// @param implicit with `pg_catalog` where the session searches it unasked
    List<String> searchPath(boolean implicit);

    int backendPid();

    /// Sends a notification when the transaction commits.
    void sendNotification(String channel, String payload);

    List<String> listeningChannels();

    /// Cancels what a session of the cluster runs; false, and a warning, where there is none.
    boolean cancelSession(int processId);

    /// Ends a session of the cluster with its connection; false, and a warning, where there is none, or where
    /// it is still there after the time that is given to it.
    ///
    /// @param timeoutMillis 0 to wait for nothing
    boolean endSession(int processId, long timeoutMillis);

    /// Runs a user's routine, as [Implementation#call] does a built-in one.
    @Nullable Object callRoutine(int oid, Signature signature, @Nullable Object[] arguments);

    /// Runs the checks of a domain. Maintenance may run them as another role than the current one.
    default void checkDomain(String schema, String name, Runnable checks) {
        checks.run();
    }

    /// Throws 42501 unless the session's role may execute this function of an extension. Work
    /// without a session, such as constant folding, has no role to check.
    default void requireExecute(int oid) {}

    /// Leaves the call to the statement's run, by throwing in work without a session.
    default void requireSession() {}

    /// Runs a query for a built-in function. It sees what the calling statement sees, and cannot write.
    ///
    /// @param columns the types that it must return
    /// @param mismatch the message of the error 22023 if it returns others
    default void forEachRow(
            String query,
            List<SqlType> columns,
            String mismatch,
            Consumer<@Nullable Object[]> action) {
        throw Restart.NEEDS_SESSION.error("a function that runs a query cannot be called here");
    }

    /// For WHERE CURRENT OF: the key of the table's row on which a cursor stands. Null if an outer join found none.
    default @Nullable ByteSlice currentRowKey(String cursor, long tableOid) {
        throw Restart.NEEDS_SESSION.error("WHERE CURRENT OF cannot be evaluated here");
    }

    default LargeObjectCalls largeObjects() {
        throw Restart.NEEDS_SESSION.error("a function on large objects cannot be called here");
    }

    /// Tells open cursors that a row has left its key. Unless it was deleted, a second call follows when it has `newKey`.
    default void noteRowMove(ByteSlice key, @Nullable ByteSlice newKey) {}

    LockCalls locks();

    CatalogLookup catalog();
}
