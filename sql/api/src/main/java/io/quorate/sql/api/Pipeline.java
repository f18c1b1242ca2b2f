package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The statements that a client has sent behind the one that runs.
///
/// The session may run them early. So each must be executed next, in this order and in the same transaction, unless
/// [Session#fail] or [Session#close] comes first.
public interface Pipeline {
    Pipeline NONE = _ -> Collections.emptyIterator();

    /// The most statements between one that runs and a commit that [#reachesCommit] finds.
    int COMMIT_DISTANCE_MAX = 32;

    /// @param waitNanos how long to wait for a further message, while the client cannot be waiting for an answer
    Iterator<Upcoming> following(long waitNanos);

    /// Whether the client has already asked to commit the running transaction, and expects no answer
    /// before that. A wrong result costs only time.
    default boolean reachesCommit() {
        return false;
    }

    /// Implements [#reachesCommit].
    ///
    /// @param unanswered the statements that follow before the client can expect an answer
    /// @param commitsImplicitly is asked at their end whether a Sync follows outside a block
    static boolean reachesCommit(Iterator<Upcoming> unanswered, BooleanSupplier commitsImplicitly) {
        boolean beginsBlock = false;
        for (int count = 0; unanswered.hasNext(); count++) {
            Upcoming next = unanswered.next();
            if (next.startsWith("commit") || next.startsWith("end")) {
                return true;
            }
            if (count == COMMIT_DISTANCE_MAX) {
                return false;
            }
            beginsBlock |= next.startsWith("begin") || next.startsWith("start");
        }
        return !beginsBlock && commitsImplicitly.getAsBoolean();
    }

    /// @param prepared null if it is yet to be prepared from `sql` and `parameterTypes`
    /// @param rowsMax 0 for all
    @SuppressWarnings("ArrayRecordComponent") // As the methods of Session take them.
    record Upcoming(
            @Nullable Prepared prepared,
            String sql,
            int[] parameterTypes,
            List<@Nullable ByteSlice> values,
            boolean[] binary,
            int rowsMax) {
        /// For a statement of the simple protocol.
        public static Upcoming of(String sql) {
            return new Upcoming(null, sql, new int[0], List.of(), new boolean[0], 0);
        }

        private boolean startsWith(String word) {
            String text = prepared == null ? sql : prepared.text();
            int from = 0;
            while (from < text.length() && Character.isWhitespace(text.charAt(from))) {
                from++;
            }
            return text.regionMatches(true, from, word, 0, word.length());
        }
    }
}
