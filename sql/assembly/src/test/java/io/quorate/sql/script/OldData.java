package io.quorate.sql.script;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Catalogs and rows in the forms of retired cluster versions, which this release can no longer write.
///
/// `old-data/NAME.sql` is a script, and `NAME.rows` has the keys and values that it left behind. To record those, run [#main]
/// on the main and test classes of a release that still runs at the script's version.
public final class OldData {
    private static final String VERSION = "-- cluster version ";
    private static final HexFormat HEX = HexFormat.of();

    /// More than any script has used.
    private static final int IDS = 20_000;

    private OldData() {}

    /// Writes the recorded rows into an empty database. Its SQL engines must start afterwards.
    public static void load(String name, TransactionManager store, ClusterMeta meta) {
        meta.allocateIds(IDS);
        Transaction writer = begin(store);
        rows(name).forEach(writer.statement()::put);
        writer.commit(Timestamp.MAX);
    }

    /// Replaces the loaded rows of one script with those of a script that continues it. The former become history.
    public static void replace(String loaded, String next, TransactionManager store) {
        Transaction writer = begin(store);
        rows(loaded).keySet().forEach(writer.statement()::delete);
        rows(next).forEach(writer.statement()::put);
        writer.commit(Timestamp.MAX);
    }

    private static Map<ByteSlice, ByteSlice> rows(String name) {
        Map<ByteSlice, ByteSlice> rows = new LinkedHashMap<>();
        resource(name + ".rows")
                .lines()
                .map(line -> line.split("=", -1))
                .forEach(row ->
                        rows.put(
                                ByteSlice.wrap(HEX.parseHex(row[0])),
                                ByteSlice.wrap(HEX.parseHex(row[1]))));
        return rows;
    }

    static List<String> statements(String name) {
        return List.of(resource(name + ".sql").strip().split("\n\n", -1));
    }

    /// Records scripts into the current directory. Their statements may fail.
    public static void main(String[] names) throws IOException {
        for (String name : names) {
            LoneNode node = new LoneNode();
            try (Session session =
                    node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
                for (String statement : statements(name)) {
                    if (statement.startsWith(VERSION)) {
                        node.setClusterVersion(
                                Integer.parseInt(statement.substring(VERSION.length())));
                    } else {
                        Statements.answer(session, statement);
                    }
                }
            }
            List<String> lines = new ArrayList<>();
            try (Transaction.RowCursor rows =
                    begin(node.store()).statement().scan(KeyRange.ALL, false, 0)) {
                for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                    lines.add(
                            HEX.formatHex(row.key().toByteArray())
                                    + "="
                                    + HEX.formatHex(row.value().toByteArray()));
                }
            }
            Files.write(Path.of(name + ".rows"), lines);
        }
    }

    private static Transaction begin(TransactionManager store) {
        return store.begin(
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0));
    }

    static String resource(String file) {
        try (InputStream in = OldData.class.getResourceAsStream("/old-data/" + file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
