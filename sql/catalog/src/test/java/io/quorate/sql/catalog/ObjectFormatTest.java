package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.codec.ObjectFormat;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.TablePlacement;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Codecs follow the order of record components and enum constants, so a reordering must not pass unnoticed.
class ObjectFormatTest {
    /// A new component changes the samples. Record a new checksum then, after checking that the old bytes are still read.
    @ParameterizedTest
    @CsvSource({
        "DATABASE, 1469273843",
        "ROLE, 1009723548",
        "SCHEMA, 4082985100",
        "TYPE, 1887272487",
        "TABLE, 242787023",
        "SEQUENCE, 3741695771",
        "VIEW, 799788100",
        "ROUTINE, 159534590",
        "COLLATION, 1498166203"
    })
    void storedBytesStayAsRecorded(CatalogKind kind, long recorded) {
        assertThat(checksumOf(kind, Map.of())).isEqualTo(recorded);
    }

    /// Nodes of cluster version 3 read these tables. The checksum is from before the parameters existed.
    @Test
    void tablesWithoutPlacementOrBucketsKeepTheirBytes() {
        Map<Class<?>, Object> omitted =
                Map.of(
                        TablePlacement.class,
                        TablePlacement.NONE,
                        IndexAttribute.HashSharded.class,
                        new IndexAttribute.HashSharded(2));
        assertThat(checksumOf(CatalogKind.TABLE, omitted)).isEqualTo(2764451828L);
    }

    private static long checksumOf(CatalogKind kind, Map<Class<?>, Object> omitted) {
        RandomDescriptors samples = new RandomDescriptors(70_000, new Random(1), omitted);
        CRC32 checksum = new CRC32();
        for (int i = 0; i < 100; i++) {
            ByteSlice written = ObjectFormat.encode(samples.next(kind.descriptor()));
            checksum.update(written.toByteArray());
            checksum.update(
                    ObjectFormat.encode(ObjectFormat.of(kind).reader().apply(written))
                            .toByteArray());
        }
        return checksum.getValue();
    }

    @Test
    void noKeyPrefixBeginsAnother() {
        for (ObjectFormat<?> format : ObjectFormat.ALL) {
            assertThat(ObjectFormat.ALL)
                    .filteredOn(other -> other.prefix().startsWith(format.prefix()))
                    .hasSize(1);
        }
    }
}
