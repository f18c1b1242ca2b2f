package io.quorate.sql.ddl.backfill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.ddl.schema.RowTarget;
import io.quorate.txn.api.Transaction;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SortedEntriesTest {
    /// Calls of the transaction, and `.` for each row that ended.
    private final List<String> written = new ArrayList<>();

    private final Transaction transaction =
            (Transaction)
                    Proxy.newProxyInstance(
                            Transaction.class.getClassLoader(),
                            new Class<?>[] {Transaction.class},
                            (_, method, arguments) ->
                                    written.add(method.getName() + " " + text(arguments[0])));

    private final RowTarget target =
            new RowTarget() {
                @Override
                public Transaction transaction() {
                    return transaction;
                }

                @Override
                public void endRow() {
                    written.add(".");
                }

                @Override
                public void finish() {
                    written.add("finish");
                }
            };

    private final SortedEntries entries = new SortedEntries(target, 3);

    @Test
    void entriesAreWrittenInOrderSomeAtATime() {
        List.of("d", "a", "c", "b", "a").forEach(key -> add(key, false));
        entries.finish();
        assertThat(written)
                .containsExactly(
                        "put a", ".", "put c", ".", "put d", ".", "put a", ".", "put b", ".",
                        "finish");
    }

    @Test
    void whatIsThereTwiceIsRefusedWhereItMustNotBe() {
        add("b", true);
        add("a", true);
        assertThatExceptionOfType(QuorateException.class)
                .isThrownBy(() -> add("b", true))
                .withMessageContaining("b is there");
        assertThat(written).containsExactly("insert a", ".", "insert b", ".");
    }

    private void add(String key, boolean isUnique) {
        entries.add(
                ByteSlice.utf8(key),
                ByteSlice.EMPTY,
                isUnique
                        ? (_, _) ->
                                new QuorateException(ErrorCode.UNIQUE_VIOLATION, key + " is there")
                        : null);
    }

    private static String text(Object key) {
        return ((ByteSlice) key).toUtf8();
    }
}
