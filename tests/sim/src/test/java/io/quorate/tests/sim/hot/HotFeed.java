package io.quorate.tests.sim.hot;

import io.quorate.sql.feed.PgOutputReader;
import io.quorate.sql.feed.PgOutputReader.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Reads the change feed of the table `hot` from its beginning, during the faults and after them.
/// Each reading must be a prefix of the last, so no commit appears behind one that was delivered.
final class HotFeed {
    static final List<String> SCHEMA =
            List.of(
                    "CREATE PUBLICATION changes FOR TABLE hot",
                    "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");

    static final String PEEK =
            "SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('feed', NULL, NULL,"
                    + " 'proto_version', '1', 'publication_names', 'changes')";

    private final List<List<List<Message>>> readings = new ArrayList<>();

    void plan(Attempt attempt) {
        attempt.form = Attempt.Form.IMPLICIT;
        attempt.steps.add(
                Step.of(() -> PEEK, reply -> readings.add(transactionsOf(reply.rows())))
                        .expecting("55006"));
    }

    /// Checks the earlier readings against the last, and returns its changes by transaction.
    List<List<Message>> judge(List<List<String>> lastRows) {
        List<List<Message>> last = transactionsOf(lastRows);
        for (List<List<Message>> reading : readings) {
            for (int i = 0; i < reading.size(); i++) {
                if (i == last.size() || !reading.get(i).equals(last.get(i))) {
                    throw new AssertionError(
                            "the feed changed its transaction "
                                    + i
                                    + ", which was "
                                    + reading.get(i));
                }
            }
        }
        return last;
    }

    private static List<List<Message>> transactionsOf(List<List<String>> rows) {
        PgOutputReader reader = new PgOutputReader();
        List<List<Message>> transactions = new ArrayList<>();
        for (List<String> row : rows) {
            Message message = reader.read(ByteBuffer.wrap(HexFormat.of().parseHex(row.getFirst())));
            if (message.kind() == 'B') {
                transactions.add(new ArrayList<>());
            } else if (message.kind() == 'U' || message.kind() == 'I') {
                transactions.getLast().add(message);
            }
        }
        return transactions;
    }
}
