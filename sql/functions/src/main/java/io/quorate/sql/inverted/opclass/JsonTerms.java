package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.json.path.PathRequirement;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `jsonb_path_ops` and `jsonb_ops`.
///
/// Both have a term for each scalar: a hash of its value and of the keys that lead to it. Arrays on the way leave no
/// trace, because containment ignores positions and lax paths ignore arrays. `jsonb_ops` also has a term for each
/// string that `?` finds.
final class JsonTerms implements TermExtractor {
    static final List<OperatorClass> CLASSES =
            List.of(
                    new OperatorClass(
                            10_090,
                            OperatorClass.GIN,
                            "jsonb_ops",
                            SqlType.JSONB,
                            true,
                            null,
                            new JsonTerms(true)),
                    new OperatorClass(
                            10_091,
                            OperatorClass.GIN,
                            "jsonb_path_ops",
                            SqlType.JSONB,
                            false,
                            null,
                            new JsonTerms(false)));

    /// The first byte of a term.
    private static final int SCALAR = 1;

    private static final int KEY = 2;
    private static final int HASHED_KEY = 3;

    /// Longer keys are hashed.
    private static final int KEY_CHARS_MAX = 128;

    /// Of FNV-1a, 64 bits.
    private static final long HASH_START = 0xcbf29ce484222325L;

    private static final long HASH_PRIME = 0x100000001b3L;

    /// Hashed after the characters of a key or a string; no character has these values.
    private static final int KEY_END = 0x10000;

    private static final int STRING_END = 0x10001;

    private final boolean indexesKeys;

    private JsonTerms(boolean indexesKeys) {
        this.indexesKeys = indexesKeys;
    }

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        Json json = (Json) value;
        scalars(json, HASH_START, terms);
        if (!indexesKeys) {
            return;
        }
        if (json instanceof Json.Object object) {
            object.members().keySet().forEach(key -> terms.accept(keyTerm(key)));
            return;
        }
        for (Json element : json instanceof Json.Array array ? array.elements() : List.of(json)) {
            if (element instanceof Json.Text text) {
                terms.accept(keyTerm(text.value()));
            }
        }
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        if (condition.operator().equals(condition.indexedOnLeft() ? "@>" : "<@")) {
            return (argument, _) -> TermSearch.lossy(contains((Json) argument));
        }
        if (!condition.indexedOnLeft()) {
            return null;
        }
        return switch (condition.operator()) {
            case "@?" ->
                    (path, _) ->
                            TermSearch.lossy(queryOf(PathRequirement.toExist((JsonPath) path)));
            case "@@" ->
                    (path, _) ->
                            TermSearch.lossy(queryOf(PathRequirement.toMatch((JsonPath) path)));
            case "?" -> indexesKeys ? (key, _) -> hasKeys(List.of(key), TermQuery::and) : null;
            case "?&" -> indexesKeys ? (keys, _) -> hasKeys(elements(keys), TermQuery::and) : null;
            case "?|" -> indexesKeys ? (keys, _) -> hasKeys(elements(keys), TermQuery::or) : null;
            default -> null;
        };
    }

    private TermQuery contains(Json part) {
        List<TermQuery> terms = new ArrayList<>();
        Consumer<ByteSlice> add =
                term -> {
                    terms.add(TermQuery.term(term));
                    StatementMemory.need(TermQuery.NODE_BYTES * terms.size());
                };
        scalars(part, HASH_START, add);
        // Keys are far less selective than scalars, and only worth reading without any.
        if (terms.isEmpty() && indexesKeys && part instanceof Json.Object object) {
            object.members().keySet().forEach(key -> add.accept(keyTerm(key)));
        }
        return TermQuery.and(terms);
    }

    private static List<@Nullable Object> elements(Object array) {
        return Arrays.asList(((SqlArray) array).toArray());
    }

    /// The operators skip NULL keys.
    private static TermSearch hasKeys(
            List<? extends @Nullable Object> keys,
            Function<Collection<TermQuery>, TermQuery> combination) {
        StatementMemory.need(TermQuery.NODE_BYTES * keys.size());
        List<TermQuery> terms = new ArrayList<>();
        boolean isExact = true;
        for (Object each : keys) {
            if (each instanceof String key) {
                terms.add(TermQuery.term(keyTerm(key)));
                isExact &= key.length() <= KEY_CHARS_MAX;
            }
        }
        return new TermSearch(combination.apply(terms), isExact);
    }

    private static TermQuery queryOf(PathRequirement requirement) {
        return switch (requirement) {
            case PathRequirement.AllOf all ->
                    TermQuery.and(all.parts().stream().map(JsonTerms::queryOf).toList());
            case PathRequirement.AnyOf any ->
                    TermQuery.or(any.parts().stream().map(JsonTerms::queryOf).toList());
            case PathRequirement.Scalar scalar -> {
                long path = HASH_START;
                for (String key : scalar.keys()) {
                    path = hash(path, key, KEY_END);
                }
                yield TermQuery.term(scalarTerm(path, scalar.value()));
            }
        };
    }

    /// @param path the hash of the keys that lead to `json`
    private static void scalars(Json json, long path, Consumer<ByteSlice> terms) {
        Cancellation.step();
        if (json instanceof Json.Object object) {
            for (Map.Entry<String, Json> member : object.members().entrySet()) {
                scalars(member.getValue(), hash(path, member.getKey(), KEY_END), terms);
            }
        } else if (json instanceof Json.Array array) {
            for (Json element : array.elements()) {
                scalars(element, path, terms);
            }
        } else {
            terms.accept(scalarTerm(path, json));
        }
    }

    private static ByteSlice scalarTerm(long path, Json scalar) {
        if (scalar instanceof Json.Text text) {
            return hashTerm(SCALAR, hash(path, text.value(), STRING_END));
        }
        // The key encoding is the same for 1 and 1.0.
        ByteWriter encoded = new ByteWriter(16);
        KeyEncoding.encode(SqlType.JSONB, scalar, encoded);
        long hash = path;
        for (int i = 0; i < encoded.length(); i++) {
            hash = mix(hash, encoded.backingArray()[i] & 0xff);
        }
        return hashTerm(SCALAR, hash);
    }

    private static ByteSlice keyTerm(String key) {
        return key.length() > KEY_CHARS_MAX
                ? hashTerm(HASHED_KEY, hash(HASH_START, key, KEY_END))
                : ByteSlice.of(KEY).concat(ByteSlice.utf8(key));
    }

    private static ByteSlice hashTerm(int kind, long hash) {
        ByteWriter out = new ByteWriter(1 + Long.BYTES);
        out.putByte(kind);
        out.putLong(hash);
        return out.intoSlice();
    }

    private static long hash(long before, String text, int end) {
        long hash = before;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return mix(hash, end);
    }

    private static long mix(long hash, int unit) {
        return (hash ^ unit) * HASH_PRIME;
    }
}
