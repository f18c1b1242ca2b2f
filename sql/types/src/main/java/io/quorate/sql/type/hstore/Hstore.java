package io.quorate.sql.type.hstore;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.json.Json;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A map from text to text or NULL. Immutable.
public final class Hstore implements TypedValue, ValueSize.Sized {
    public static final Hstore EMPTY = new Builder().build();

    private static final int PAIR_BYTES = 104;

    /// Keys are distinct, and ordered like those of `jsonb`.
    private final List<Pair> pairs;

    private final long heapBytes;

    public record Pair(String key, @Nullable String value) {}

    /// Takes pairs in any order. Of several with one key, the first counts.
    public static final class Builder {
        private final List<Pair> pairs = new ArrayList<>();
        private long characters;

        /// 54000 or 53200 if the value becomes too large.
        public Builder add(String key, @Nullable String value) {
            Cancellation.step();
            characters += key.length() + (value == null ? 0 : value.length());
            pairs.add(new Pair(key, value));
            ValueSize.check(characters + pairs.size());
            ValueSize.count(heapBytes());
            return this;
        }

        public Builder addAll(Hstore other) {
            other.pairs.forEach(pair -> add(pair.key(), pair.value()));
            return this;
        }

        public Hstore build() {
            pairs.sort(Comparator.comparing(Pair::key, Json::compareKeys));
            List<Pair> distinct = new ArrayList<>(pairs.size());
            for (Pair pair : pairs) {
                if (distinct.isEmpty() || !distinct.getLast().key().equals(pair.key())) {
                    distinct.add(pair);
                }
            }
            return new Hstore(List.copyOf(distinct), heapBytes());
        }

        private long heapBytes() {
            return characters + (pairs.size() + 1L) * PAIR_BYTES;
        }
    }

    private Hstore(List<Pair> pairs, long heapBytes) {
        this.pairs = pairs;
        this.heapBytes = heapBytes;
    }

    /// Shorter keys come first.
    public List<Pair> pairs() {
        return pairs;
    }

    public @Nullable Pair find(String key) {
        int low = 0;
        int high = pairs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = Json.compareKeys(pairs.get(middle).key(), key);
            if (order == 0) {
                return pairs.get(middle);
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return null;
    }

    /// Null if the key is absent or its value is NULL.
    public @Nullable String get(String key) {
        Pair pair = find(key);
        return pair == null ? null : pair.value();
    }

    public boolean has(String key) {
        return find(key) != null;
    }

    public boolean contains(Pair pair) {
        return Objects.equals(find(pair.key()), pair);
    }

    public boolean containsAll(Hstore other) {
        for (Pair pair : other.pairs) {
            Cancellation.step();
            if (!contains(pair)) {
                return false;
            }
        }
        return true;
    }

    public Hstore filter(Predicate<Pair> keeps) {
        Builder kept = new Builder();
        for (Pair pair : pairs) {
            Cancellation.step();
            if (keeps.test(pair)) {
                kept.add(pair.key(), pair.value());
            }
        }
        return kept.build();
    }

    public Hstore with(String key, @Nullable String value) {
        return new Builder().add(key, value).addAll(this).build();
    }

    @Override
    public SqlType type() {
        return ExtensionTypes.HSTORE;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Hstore that && pairs.equals(that.pairs);
    }

    @Override
    public int hashCode() {
        return pairs.hashCode();
    }

    @Override
    public String toString() {
        return HstoreText.format(this);
    }
}
