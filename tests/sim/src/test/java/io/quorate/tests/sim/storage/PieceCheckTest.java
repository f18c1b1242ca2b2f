package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.sql.row.Keys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ADMIN CHECK TABLE finds the pieces of long values that were added or removed below the SQL layer.
final class PieceCheckTest {
    private static final String CHECK = "ADMIN CHECK TABLE t";

    @Test
    void findsOrphanedAndMissingPieces(@TempDir Path directory) {
        try (CountedStores stores = new CountedStores(directory, VersionRange.SUPPORTED)) {
            CountedStores.Connection client = stores.connect(2);
            stores.run(
                    client,
                    "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (7, repeat('long', 100000))");
            List<ByteSlice> keys = new ArrayList<>();
            stores.write(raw ->
                    raw.statement()
                            .scanWithAttached(
                                    KeyRange.prefix(Keys.ROWS), (key, _) -> keys.add(key)));
            keys.removeIf(key -> !AttachedKeys.isAttached(key));
            assertThat(keys).hasSize(2);

            ByteSlice orphan =
                    AttachedKeys.of(
                            AttachedKeys.ownerOf(keys.getFirst()),
                            ByteSlice.wrap(new byte[AttachedKeys.NAME_BYTES]));
            stores.write(raw -> raw.statement().put(orphan, ByteSlice.of(0, 1)));
            assertThat(errorOf(stores, client, CHECK)).contains("belongs to no row");
            stores.write(raw -> raw.statement().delete(orphan));
            assertThat(errorOf(stores, client, CHECK)).isEmpty();

            stores.write(raw -> raw.statement().delete(keys.getLast()));
            assertThat(errorOf(stores, client, CHECK)).contains("is missing");
            stores.run(client, "DELETE FROM t");
            assertThat(errorOf(stores, client, CHECK)).isEmpty();
        }
    }

    private static String errorOf(
            CountedStores stores, CountedStores.Connection client, String sql) {
        return stores.call(
                client,
                () -> {
                    try {
                        client.sql().execute(sql);
                        return "";
                    } catch (QuorateException error) {
                        return error.message();
                    }
                });
    }
}
