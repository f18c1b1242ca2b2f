package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.PartitionIndex;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Limit;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.catalog.part.Partitioning.Strategy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The partitions or the inheritance of a table, as part of its descriptor's bytes.
final class PartitionCodec {
    /// What tells a value of a bound from MINVALUE, MAXVALUE and NULL.
    private static final int LEAST = 0;

    private static final int VALUE = 1;
    private static final int GREATEST = 2;
    private static final int NULL = 3;

    /// The kinds of bounds.
    private static final int DEFAULT = 0;

    private static final int IN = 1;
    private static final int RANGE = 2;
    private static final int HASH = 3;

    /// Lower codes are the ordinals of [PartitionIndex.Constraint].
    private static final int INHERITED = 3;

    private static final int WITH_INDEXES = 14;

    private static final Codec<Strategy> STRATEGY = Codecs.of(Strategy.class);
    private static final Codec<Bound> BOUND =
            Codecs.of(PartitionCodec::writeBound, PartitionCodec::readBound);
    static final Codec<Inheritance> INHERITANCE =
            Codecs.record(Inheritance.class).with("bound", Codecs.nullable(BOUND));

    private PartitionCodec() {}

    static void write(@Nullable Partitioning partitioning, ByteWriter out) {
        out.putBoolean(partitioning != null);
        if (partitioning == null) {
            return;
        }
        STRATEGY.write(partitioning.strategy(), out);
        DescriptorCodec.writeList(partitioning.keys(), out, (key, to) -> to.putString(key));
        DescriptorCodec.writeList(
                partitioning.partitions(),
                out,
                (each, to) -> {
                    to.putVarLong(each.oid());
                    to.putString(each.schema());
                    to.putString(each.name());
                    writeBound(each.bound(), to);
                    DescriptorCodec.writeList(each.columnIds(), to, (id, ids) -> ids.putVarInt(id));
                    write(each.parts(), to);
                    DescriptorCodec.writeList(each.indexes(), to, PartitionCodec::writeIndex);
                });
    }

    /// @param version of the table's descriptor
    static @Nullable Partitioning read(ByteReader in, int version) {
        if (!in.getBoolean()) {
            return null;
        }
        Strategy strategy = STRATEGY.read(in);
        return new Partitioning(
                strategy,
                DescriptorCodec.readList(in, ByteReader::getString),
                DescriptorCodec.readList(
                        in,
                        each ->
                                new Partition(
                                        each.getVarLong(),
                                        each.getString(),
                                        each.getString(),
                                        readBound(each),
                                        DescriptorCodec.readList(each, ByteReader::getVarInt),
                                        read(each, version),
                                        version < WITH_INDEXES
                                                ? List.of()
                                                : DescriptorCodec.readList(
                                                        each, PartitionCodec::readIndex))));
    }

    private static void writeIndex(PartitionIndex index, ByteWriter out) {
        out.putVarLong(index.index());
        switch (index) {
            case PartitionIndex.Own own -> {
                out.putByte(own.constraint().ordinal());
                out.putVarInt(own.boundConjuncts());
            }
            case PartitionIndex.Inherited inherited -> {
                out.putByte(INHERITED);
                out.putVarLong(inherited.oid());
                out.putString(inherited.name());
            }
        }
    }

    private static PartitionIndex readIndex(ByteReader in) {
        long index = in.getVarLong();
        int kind = in.getByte();
        if (kind < 0 || kind > INHERITED) {
            throw new CorruptBytes("partition index " + kind);
        }
        return kind == INHERITED
                ? new PartitionIndex.Inherited(index, in.getVarLong(), in.getString())
                : new PartitionIndex.Own(
                        index, in.getVarInt(), PartitionIndex.Constraint.values()[kind]);
    }

    private static void writeBound(Bound bound, ByteWriter out) {
        switch (bound) {
            case Bound.Default _ -> out.putByte(DEFAULT);
            case Bound.Hash hash -> {
                out.putByte(HASH);
                out.putVarInt(hash.modulus());
                out.putVarInt(hash.remainder());
            }
            case Bound.In in -> {
                out.putByte(IN);
                out.putVarInt(in.values().size());
                in.values().forEach(value -> writeValue(value, NULL, out));
            }
            case Bound.Range range -> {
                out.putByte(RANGE);
                for (List<Limit> limits : List.of(range.from(), range.to())) {
                    DescriptorCodec.writeList(
                            limits,
                            out,
                            (limit, to) ->
                                    writeValue(
                                            limit.text(), limit.side() < 0 ? LEAST : GREATEST, to));
                }
            }
        }
    }

    private static void writeValue(@Nullable String text, int otherwise, ByteWriter out) {
        out.putByte(text == null ? otherwise : VALUE);
        if (text != null) {
            out.putString(text);
        }
    }

    private static Bound readBound(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case DEFAULT -> new Bound.Default();
            case HASH -> new Bound.Hash(in.getVarInt(), in.getVarInt());
            case IN -> {
                List<@Nullable String> values = new ArrayList<>();
                for (int left = in.getVarInt(); left > 0; left--) {
                    values.add(in.getByte() == VALUE ? in.getString() : null);
                }
                yield new Bound.In(values);
            }
            case RANGE ->
                    new Bound.Range(
                            DescriptorCodec.readList(in, PartitionCodec::readLimit),
                            DescriptorCodec.readList(in, PartitionCodec::readLimit));
            default -> throw new CorruptBytes("partition bound " + kind);
        };
    }

    private static Limit readLimit(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case LEAST -> Limit.LEAST;
            case VALUE -> new Limit(in.getString(), 0);
            case GREATEST -> Limit.GREATEST;
            default -> throw new CorruptBytes("limit " + kind);
        };
    }
}
