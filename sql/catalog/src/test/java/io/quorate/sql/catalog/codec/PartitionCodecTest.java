package io.quorate.sql.catalog.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Limit;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.catalog.part.Partitioning.Strategy;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PartitionCodecTest {
    @Test
    void partitionsAreReadAsWritten() {
        Partitioning inner =
                new Partitioning(
                        Strategy.LIST,
                        List.of("lower(b)"),
                        List.of(
                                new Partition(
                                        3,
                                        "public",
                                        "t1x",
                                        new Bound.In(Arrays.asList("it's", null)),
                                        List.of(2, 1),
                                        null)));
        Partitioning all =
                new Partitioning(
                        Strategy.RANGE,
                        List.of("a", "b"),
                        List.of(
                                new Partition(
                                        1,
                                        "public",
                                        "t1",
                                        new Bound.Range(
                                                List.of(Limit.LEAST, Limit.LEAST),
                                                List.of(new Limit("5", 0), Limit.GREATEST)),
                                        List.of(),
                                        inner),
                                new Partition(
                                        2, "other", "t2", new Bound.Default(), List.of(), null)));
        ByteWriter out = new ByteWriter(64);
        PartitionCodec.write(all, out);
        assertThat(PartitionCodec.read(new ByteReader(out.toSlice()), 14)).isEqualTo(all);
    }
}
