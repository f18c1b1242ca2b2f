package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.codec.ObjectFormat;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/// Codecs follow the order of record components and enum constants, so a reordering must not pass unnoticed.
class ObjectFormatTest {
    private static final byte TABLE_VERSION = 26;

    /// A new component changes the samples. Record a new checksum then, after checking that the old bytes are still read.
    @ParameterizedTest
    @CsvSource({
        "DATABASE, 4289642376",
        "ROLE, 3452225386",
        "SCHEMA, 4082985100",
        "TYPE, 701008660",
        "TABLE, 3144275555",
        "SEQUENCE, 2512893797",
        "VIEW, 1477479506",
        "ROUTINE, 2374493605",
        "COLLATION, 3123922983"
    })
    void storedBytesStayAsRecorded(CatalogKind kind, long recorded) {
        assertThat(checksumOf(kind)).isEqualTo(recorded);
    }

    /// Objects without newer features keep their bytes, which older nodes read. An older table is
    /// rewritten in the layout that those write. These samples do not change with a descriptor's components.
    @ParameterizedTest(name = "{0} {index}")
    @CsvFileSource(resources = "/recorded-descriptors.csv", maxCharsPerColumn = 65_536)
    void recordedDescriptorsAreWrittenBackUnchanged(CatalogKind kind, String base64) {
        byte[] bytes = Base64.getDecoder().decode(base64);
        ByteSlice stored = ByteSlice.wrap(bytes);
        var read = ObjectFormat.of(kind).reader().apply(stored);
        ByteSlice written = ObjectFormat.encode(read);
        if (kind == CatalogKind.TABLE && bytes[0] < TABLE_VERSION) {
            assertThat(written.toByteArray()[0]).isEqualTo(TABLE_VERSION);
            assertThat(ObjectFormat.of(kind).reader().apply(written)).isEqualTo(read);
        } else {
            assertThat(written).isEqualTo(stored);
        }
    }

    private static long checksumOf(CatalogKind kind) {
        RandomDescriptors samples = new RandomDescriptors(70_000, new Random(1));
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
    void theAlteredFunctionsOfExtensionsAreReadBack() {
        RandomDescriptors samples = new RandomDescriptors(70_000, new Random(1));
        for (int i = 0; i < 20; i++) {
            DatabaseDescriptor.Extension extension =
                    new DatabaseDescriptor.Extension(70_001, "unaccent", 70_002)
                            .withAltered(
                                    List.of(
                                            samples.next(
                                                    DatabaseDescriptor.AlteredFunction.class)));
            ByteSlice written =
                    ObjectFormat.encode(samples.next(DatabaseDescriptor.class).with(extension));
            DatabaseDescriptor read =
                    (DatabaseDescriptor)
                            ObjectFormat.of(CatalogKind.DATABASE).reader().apply(written);
            assertThat(read.extensions()).contains(extension);
            assertThat(ObjectFormat.encode(read)).isEqualTo(written);
        }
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
