package io.quorate.common.codec;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Derives codecs from type declarations, and combines them. `docs/internals/rpc.md` has the rules.
///
/// A record's components are inspected when its first value is written or read, not when its codec is declared.
public final class Codecs {

    /// No bytes, for a request or reply without content.
    public static final Codec<Boolean> NOTHING = of((_, _) -> {}, _ -> true);

    private Codecs() {}

    /// The codec of a record, a sealed interface of [tagged][Tag] records, an enum or a scalar type.
    @SuppressWarnings("unchecked")
    public static <T> Codec<T> of(Class<T> type) {
        return (Codec<T>) Derivation.of(type);
    }

    /// A hand-written codec, for a layout that the rules cannot express.
    public static <T> Codec<T> of(
            BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader) {
        return new Codec<>() {
            @Override
            public void write(T value, ByteWriter out) {
                writer.accept(value, out);
            }

            @Override
            public T read(ByteReader in) {
                return reader.apply(in);
            }
        };
    }

    /// A version byte, then the value. Reading refuses any other version.
    public static <T> Codec<T> versioned(int version, Class<T> type) {
        return versioned(version, of(type));
    }

    public static <T> Codec<T> versioned(int version, Codec<T> body) {
        return new Codec<>() {
            @Override
            public void write(T value, ByteWriter out) {
                out.putByte(version);
                body.write(value, out);
            }

            @Override
            public T read(ByteReader in) {
                int found = in.getByte();
                if (found != version) {
                    throw new CorruptBytes("a record has version " + found + ", not " + version);
                }
                return body.read(in);
            }
        };
    }

    /// The codec of a record, in which single components can be replaced or left out.
    public static <T> RecordCodec<T> record(Class<T> type) {
        return new RecordCodec<>(type, Map.of());
    }

    /// The codec of a type whose first byte selects a layout, to which cases can be added.
    public static <T> TaggedCodec<T> tagged(Class<T> type) {
        return new TaggedCodec<>(type, List.of());
    }

    public static <T> Codec<List<T>> list(Class<T> element) {
        return list(of(element));
    }

    /// A count, then the elements.
    public static <T> Codec<List<T>> list(Codec<T> element) {
        return new Containers.ListOf<>(element);
    }

    /// For a nullable component: a presence byte, then the value.
    public static <T> ComponentCodec<?> nullable(Codec<T> codec) {
        return new Containers.NullOr<>(codec);
    }

    /// For a nullable component without a presence byte: null is written as a value that never occurs.
    public static <T> ComponentCodec<?> nullAs(T sentinel, Codec<T> codec) {
        return new Containers.NullAs<>(sentinel, codec);
    }

    /// Encodes a value as one of another type.
    public static <T, W> Codec<T> mapped(
            Codec<W> codec, Function<T, W> toWire, Function<W, T> fromWire) {
        return new Codec<>() {
            @Override
            public void write(T value, ByteWriter out) {
                codec.write(toWire.apply(value), out);
            }

            @Override
            public T read(ByteReader in) {
                return fromWire.apply(codec.read(in));
            }
        };
    }

    public static <T> ByteSlice encode(Codec<T> codec, T value) {
        ByteWriter out = new ByteWriter();
        codec.write(value, out);
        return out.intoSlice();
    }

    /// Throws [CorruptBytes] unless the bytes are exactly one value.
    public static <T> T decode(Codec<T> codec, ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        T value = codec.read(in);
        in.expectEnd();
        return value;
    }
}
