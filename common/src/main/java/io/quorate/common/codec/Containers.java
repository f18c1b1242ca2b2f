package io.quorate.common.codec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The codecs of collections, optional values and enums.
final class Containers {

    /// Bounds the allocation for a list before its elements have been read.
    private static final int INITIAL_CAPACITY_MAX = 1024;

    private Containers() {}

    record ListOf<T>(Codec<T> element) implements Codec<List<T>> {
        @Override
        public void write(List<T> values, ByteWriter out) {
            int count = values.size();
            out.putVarInt(count);
            // Most lists in messages have no element or one, and an iterator costs more than that.
            if (count == 1) {
                element.write(values.get(0), out);
            } else if (count > 1) {
                for (T value : values) {
                    element.write(value, out);
                }
            }
        }

        @Override
        public List<T> read(ByteReader in) {
            int count = in.getCount();
            List<T> values = new ArrayList<>(Math.min(count, INITIAL_CAPACITY_MAX));
            for (int i = 0; i < count; i++) {
                values.add(element.read(in));
            }
            return values;
        }
    }

    record NullableListOf<T>(NullOr<T> element) implements Codec<List<@Nullable T>> {
        @Override
        public void write(List<@Nullable T> values, ByteWriter out) {
            out.putVarInt(values.size());
            for (T value : values) {
                element.write(value, out);
            }
        }

        @Override
        public List<@Nullable T> read(ByteReader in) {
            int count = in.getCount();
            List<@Nullable T> values = new ArrayList<>(Math.min(count, INITIAL_CAPACITY_MAX));
            for (int i = 0; i < count; i++) {
                values.add(element.read(in));
            }
            return values;
        }
    }

    record MapOf<K, V>(Codec<K> keys, Codec<V> values, boolean isSorted)
            implements Codec<Map<K, V>> {
        @Override
        public void write(Map<K, V> map, ByteWriter out) {
            out.putVarInt(map.size());
            for (Map.Entry<K, V> entry : map.entrySet()) {
                keys.write(entry.getKey(), out);
                values.write(entry.getValue(), out);
            }
        }

        @Override
        public Map<K, V> read(ByteReader in) {
            Map<K, V> map = isSorted ? new TreeMap<>() : new LinkedHashMap<>();
            for (int left = in.getCount(); left > 0; left--) {
                map.put(keys.read(in), values.read(in));
            }
            return map;
        }
    }

    record NotNull<T>(Codec<T> codec) implements ComponentCodec<T> {
        @Override
        public void write(T value, ByteWriter out) {
            codec.write(value, out);
        }

        @Override
        public T read(ByteReader in) {
            return codec.read(in);
        }
    }

    record NullOr<T>(Codec<T> present) implements ComponentCodec<T> {
        @Override
        public void write(@Nullable T value, ByteWriter out) {
            out.putBoolean(value != null);
            if (value != null) {
                present.write(value, out);
            }
        }

        @Override
        public @Nullable T read(ByteReader in) {
            return in.getBoolean() ? present.read(in) : null;
        }
    }

    record NullAs<T>(T sentinel, Codec<T> codec) implements ComponentCodec<T> {
        @Override
        public void write(@Nullable T value, ByteWriter out) {
            codec.write(value == null ? sentinel : value, out);
        }

        @Override
        public @Nullable T read(ByteReader in) {
            T value = codec.read(in);
            return value.equals(sentinel) ? null : value;
        }
    }

    /// An [Added] component.
    ///
    /// @param unset the value that takes no bytes
    record Appended<T>(int marker, Codec<T> present, @Nullable T unset)
            implements ComponentCodec<T> {
        @Override
        public void write(@Nullable T value, ByteWriter out) {
            if (value != null && !value.equals(unset)) {
                out.putByte(marker);
                present.write(value, out);
            }
        }

        @Override
        public @Nullable T read(ByteReader in) {
            return in.skipIf(marker) ? present.read(in) : unset;
        }
    }

    /// Writes nothing, and reads a fixed value.
    record Constant<T>(@Nullable T value) implements ComponentCodec<T> {
        @Override
        public void write(@Nullable T ignored, ByteWriter out) {}

        @Override
        public @Nullable T read(ByteReader in) {
            return value;
        }
    }

    record EnumOf(Class<?> type, List<?> constants, int firstCode) implements Codec<Enum<?>> {
        @Override
        @SuppressWarnings("EnumOrdinal")
        public void write(Enum<?> value, ByteWriter out) {
            out.putByte(firstCode + value.ordinal());
        }

        @Override
        public Enum<?> read(ByteReader in) {
            int code = in.getByte();
            if (code < firstCode || code >= firstCode + constants.size()) {
                throw new CorruptBytes("no " + type.getSimpleName() + " has code " + code);
            }
            return (Enum<?>) constants.get(code - firstCode);
        }
    }
}
