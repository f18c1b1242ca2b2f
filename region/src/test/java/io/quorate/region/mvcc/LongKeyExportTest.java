package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.internal.SizeLimits;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The work and the reply of an export stay bounded where keys are near their size limits.
class LongKeyExportTest {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int FILE_BYTES = ExportedPages.FILE_PAGES * PAGE_BYTES;
    private static final Timestamp AT = new Timestamp(10);
    private static final ReadView VIEW = new ReadView(AT, List.of());

    private final VersionEngine engine = Converted.inMemory();

    @Test
    void aReplyWithLongKeysHasTheSizeOfAFile() {
        store(20, SizeLimits.KEY_BYTES_MAX);

        ExportedPages file = firstFile();

        assertThat(encodedBytes(file)).isLessThan(FILE_BYTES);
        CompressedPage page = file.pages().getFirst();
        ByteSlice key = key(0, SizeLimits.KEY_BYTES_MAX);
        assertThat(SizeLimits.shortLowerBound(page.firstKey()))
                .isEqualTo(SizeLimits.shortLowerBound(key));
        assertThat(SizeLimits.shortUpperBound(page.lastKey()))
                .isEqualTo(SizeLimits.shortUpperBound(key));
    }

    @Test
    void aReplyWithTheLongestKeysOfOlderIndexesFitsAMessage() {
        store(2, SizeLimits.REMOVABLE_KEY_BYTES_MAX);

        assertThat(encodedBytes(firstFile())).isLessThan(Network.PAYLOAD_BYTES_MAX);
    }

    @Test
    void aPageEndsAmongLongKeysThatHaveNotChanged() {
        store(20, SizeLimits.KEY_BYTES_MAX);
        VersionQuery query =
                new VersionQuery(KeyRange.ALL, new Timestamp(4), AT, false, PAGE_BYTES);

        VersionQuery.Result result = firstPage(query);

        assertThat(result.page().isEmpty()).isTrue();
        assertThat(result.rest()).isNotNull();
    }

    @Test
    void aPageHasAVersionOfAKeyThatCostsMoreThanAPage() {
        ByteSlice key = key(0, SizeLimits.REMOVABLE_KEY_BYTES_MAX);
        put(key, 2);
        put(key, AT.value() + 2);
        VersionQuery query = new VersionQuery(KeyRange.ALL, Timestamp.ZERO, AT, false, PAGE_BYTES);

        assertThat(firstPage(query).page().isEmpty()).isFalse();
    }

    private VersionQuery.Result firstPage(VersionQuery query) {
        try (EngineSnapshot now = engine.snapshot()) {
            return VersionScan.scan(now, query, KeyRange.ALL, VIEW, () -> ChangedKeys.ALL).result();
        }
    }

    private ExportedPages firstFile() {
        VersionQuery all = new VersionQuery(KeyRange.ALL, AT, AT, true, PAGE_BYTES);
        try (EngineSnapshot now = engine.snapshot()) {
            return VersionScan.scanPages(
                            now, all, KeyRange.ALL, VIEW, ChangedKeys.ALL, FILE_BYTES, () -> true)
                    .pages();
        }
    }

    private static int encodedBytes(ExportedPages file) {
        return Codecs.encode(Codecs.of(ExportedPages.class), file).length();
    }

    private void store(int keys, int keyBytes) {
        for (int i = 0; i < keys; i++) {
            put(key(i, keyBytes), 2);
        }
    }

    private void put(ByteSlice key, long commit) {
        Timestamp start = new Timestamp(commit - 1);
        WriteRecord record = new WriteRecord(WriteRecord.Kind.PUT, start, false, ByteSlice.EMPTY);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.WRITE, VersionKey.encode(key, new Timestamp(commit)), record.encode());
        engine.write(batch);
    }

    private static ByteSlice key(int number, int keyBytes) {
        byte[] bytes = new byte[keyBytes];
        bytes[0] = (byte) (1 + number);
        return ByteSlice.wrap(bytes);
    }
}
