package io.quorate.sql.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.Codecs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.StoredRecord;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/// The rows of backups and restores have the bytes that `storage-format.md` gives.
class StoredStateTest {
    @Test
    void aHoldKeepsItsBytes() {
        assertStored(
                Hold.row(-2),
                new Hold(new Timestamp(6), 300),
                "6268 fffffffffffffffe",
                "01 0000000000000006 ac02");
    }

    @Test
    void aPartialRestoreKeepsItsBytes() {
        assertStored(
                PartialRestoreState.row(7),
                new PartialRestoreState(new Timestamp(6), 300, 3, true),
                "6269 0000000000000007",
                "01 0000000000000006 ac02 03 01");
    }

    private static <V> void assertStored(
            StoredRecord<V> row, V value, String keyHex, String valueHex) {
        assertThat(row.key().toByteArray()).isEqualTo(bytes(keyHex));
        assertThat(Codecs.encode(row.codec(), value).toByteArray()).isEqualTo(bytes(valueHex));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }
}
