package io.quorate.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.internal.recovery.KeyNames;
import io.quorate.sql.row.Keys;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MoveMarkerKeysTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ", PRIMARY KEY (id)",
                ", PRIMARY KEY (name, id)",
                ", PRIMARY KEY (id) DEFERRABLE",
                ", PRIMARY KEY (id) WITH (hash_buckets = 4)"
            })
    void aRecoveryListsRowsButNoMarkers(String key) {
        LoneNode node = new LoneNode();
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    session, "CREATE TABLE t (id int, name text COLLATE \"de-x-icu\"" + key + ")");
            Statements.run(session, "INSERT INTO t VALUES (1, 'a'), (2, 'b')");
        }
        TableDescriptor table = node.follower().follow().tables().iterator().next();
        Map<ByteSlice, ByteSlice> catalog = new HashMap<>();
        List<ByteSlice> rows = new ArrayList<>();
        Transaction raw = node.store().readAt(node.next());
        read(raw, KeyNames.CATALOG, row -> catalog.put(row.key(), row.value()));
        read(raw, Keys.ofIndex(table, table.primary()), row -> rows.add(row.key()));
        KeyNames names = new KeyNames(catalog);
        assertThat(rows).hasSize(2).allMatch(row -> names.rowOf(row) != null);
        assertThat(names.rowOf(rows.getFirst().concat(rows.getLast()))).isNull();
        ByteSlice numbers = ByteSlice.wrap(new byte[] {(byte) 0xfe, 0, 0, 0, 1, 0, 0, 0, 2});
        assertThat(names.rowOf(rows.getFirst().concat(numbers).concat(rows.getLast()))).isNull();
    }

    private static void read(Transaction raw, KeyRange range, Consumer<KeyValue> action) {
        try (Transaction.RowCursor cursor = raw.statement().scan(range, false, 0)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                action.accept(row);
            }
        }
    }
}
