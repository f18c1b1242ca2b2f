package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.hstore.Hstore;
import io.quorate.sql.type.hstore.Hstore.Pair;
import io.quorate.sql.type.hstore.HstoreCasts;
import io.quorate.sql.type.hstore.HstoreForm;
import io.quorate.sql.type.value.PartitionHash;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `hstore`.
public final class HstoreFunctions {
    /// `hstore[key] = value`, called with the old hstore, the value and the key.
    public static final Implementation ASSIGNMENT =
            (c, a) -> {
                if (a[2] == null) {
                    throw new QuorateException(
                            ErrorCode.NULL_VALUE_NOT_ALLOWED,
                            "hstore subscript in assignment must not be null");
                }
                return (a[0] == null ? Hstore.EMPTY : at(a, 0)).with(textAt(a, 2), (String) a[1]);
            };

    private static final HstoreForm FORM = new HstoreForm();

    /// Flags in the bytes that PostgreSQL hashes.
    private static final int FIRST = 1 << 31;

    private static final int NULL = 1 << 30;

    private HstoreFunctions() {}

    public static void register(Registry registry) {
        lookups(registry);
        changes(registry);
        constructors(registry);
        conversions(registry);
        HstoreRecords.register(registry);
        Comparisons.all(registry, "hstore_%s", ExtensionTypes.HSTORE);
        registry.function(
                "hstore_cmp", (c, a) -> (long) Integer.signum(FORM.compare(at(a, 0), at(a, 1))));
        registry.function("hstore_hash", (c, a) -> (long) (int) hash(at(a, 0), 0));
        registry.function("hstore_hash_extended", (c, a) -> hash(at(a, 0), longAt(a, 1)));
    }

    private static void lookups(Registry registry) {
        registry.function("hstore_fetchval", (c, a) -> at(a, 0).get(textAt(a, 1)));
        registry.function("hstore_slice_to_array", (c, a) -> valuesOf(at(a, 0), arrayAt(a, 1)));
        registry.function("hstore_exists", (c, a) -> at(a, 0).has(textAt(a, 1)));
        registry.function("hstore_defined", (c, a) -> at(a, 0).get(textAt(a, 1)) != null);
        registry.function(
                "hstore_exists_any", (c, a) -> keysAt(a, 1).stream().anyMatch(at(a, 0)::has));
        registry.function(
                "hstore_exists_all", (c, a) -> keysAt(a, 1).stream().allMatch(at(a, 0)::has));
        registry.function("hstore_contains", (c, a) -> at(a, 0).containsAll(at(a, 1)));
        registry.function("hstore_contained", (c, a) -> at(a, 1).containsAll(at(a, 0)));
    }

    private static void changes(Registry registry) {
        registry.function("hstore_slice_to_hstore", (c, a) -> byKeys(at(a, 0), keysAt(a, 1), true));
        registry.function("hstore_delete", (c, a) -> byKeys(at(a, 0), Set.of(textAt(a, 1)), false));
        registry.function("hstore_delete_array", (c, a) -> byKeys(at(a, 0), keysAt(a, 1), false));
        registry.function(
                "hstore_delete_hstore",
                (c, a) -> at(a, 0).filter(pair -> !at(a, 1).contains(pair)));
        registry.function(
                "hstore_concat",
                (c, a) -> new Hstore.Builder().addAll(at(a, 1)).addAll(at(a, 0)).build());
    }

    private static void constructors(Registry registry) {
        registry.function(
                "hstore_from_text",
                (c, a) -> a[0] == null ? null : Hstore.EMPTY.with(textAt(a, 0), (String) a[1]));
        registry.function("hstore_from_array", (c, a) -> HstoreCasts.ofArray(arrayAt(a, 0)));
        registry.function(
                "hstore_from_arrays",
                (c, a) ->
                        a[0] == null ? null : HstoreCasts.ofArrays(arrayAt(a, 0), (SqlArray) a[1]));
    }

    private static void conversions(Registry registry) {
        registry.function("hstore_to_json", (c, a) -> HstoreCasts.toJson(at(a, 0), false));
        registry.function("hstore_to_json_loose", (c, a) -> HstoreCasts.toJson(at(a, 0), true));
        registry.function("hstore_to_jsonb", (c, a) -> HstoreCasts.toJsonb(at(a, 0), false));
        registry.function("hstore_to_jsonb_loose", (c, a) -> HstoreCasts.toJsonb(at(a, 0), true));
        registry.function("hstore_to_array", (c, a) -> SqlArray.of(SqlType.TEXT, flat(at(a, 0))));
        registry.function("hstore_to_matrix", (c, a) -> matrix(at(a, 0)));
        registry.function("hstore_akeys", (c, a) -> SqlArray.of(SqlType.TEXT, each(a, Pair::key)));
        registry.function(
                "hstore_avals", (c, a) -> SqlArray.of(SqlType.TEXT, each(a, Pair::value)));
        registry.function("hstore_skeys", (c, a) -> each(a, Pair::key).iterator());
        registry.function("hstore_svals", (c, a) -> each(a, Pair::value).iterator());
        registry.function("hstore_each", (c, a) -> each(a, HstoreFunctions::row).iterator());
        registry.function(
                "hstore_send",
                (c, a) -> {
                    ByteWriter out = new ByteWriter();
                    FORM.write(at(a, 0), out);
                    return out.toSlice();
                });
    }

    static Hstore at(@Nullable Object[] arguments, int index) {
        return (Hstore) Args.present(arguments, index);
    }

    /// The elements that are not NULL.
    private static Set<String> keysAt(@Nullable Object[] arguments, int index) {
        Set<String> keys = new HashSet<>();
        for (Object element : arrayAt(arguments, index).toArray()) {
            Cancellation.step();
            if (element instanceof String key) {
                keys.add(key);
            }
        }
        return keys;
    }

    private static Hstore byKeys(Hstore hstore, Set<String> keys, boolean keeps) {
        return hstore.filter(pair -> keys.contains(pair.key()) == keeps);
    }

    private static SqlArray valuesOf(Hstore hstore, SqlArray keys) {
        @Nullable Object[] values = new Object[keys.size()];
        for (int i = 0; i < values.length; i++) {
            Cancellation.step();
            values[i] = keys.get(i) instanceof String key ? hstore.get(key) : null;
        }
        return keys.withElements(SqlType.TEXT, values);
    }

    private static List<@Nullable Object> each(
            @Nullable Object[] arguments, Function<Pair, @Nullable Object> part) {
        return at(arguments, 0).pairs().stream().<@Nullable Object>map(part).toList();
    }

    private static List<TypedDatum> row(Pair pair) {
        return List.of(
                new TypedDatum("key", SqlType.TEXT, pair.key()),
                new TypedDatum("value", SqlType.TEXT, pair.value()));
    }

    /// Keys and values in turn.
    private static @Nullable Object[] flat(Hstore hstore) {
        @Nullable Object[] elements = new Object[2 * hstore.pairs().size()];
        int at = 0;
        for (Pair pair : hstore.pairs()) {
            elements[at++] = pair.key();
            elements[at++] = pair.value();
        }
        return elements;
    }

    private static SqlArray matrix(Hstore hstore) {
        int count = hstore.pairs().size();
        return count == 0
                ? SqlArray.empty(SqlType.TEXT)
                : new SqlArray(SqlType.TEXT, new int[] {count, 2}, new int[] {1, 1}, flat(hstore));
    }

    /// PostgreSQL hashes its stored form: the number of pairs, where each key and value ends, and their text.
    private static long hash(Hstore hstore, long seed) {
        ByteWriter stored = new ByteWriter();
        ByteWriter text = new ByteWriter();
        stored.putInt(Integer.reverseBytes(hstore.pairs().size() | FIRST));
        int first = FIRST;
        for (Object part : flat(hstore)) {
            text.putRaw(part == null ? ByteSlice.EMPTY : ByteSlice.utf8((String) part));
            stored.putInt(Integer.reverseBytes(text.length() | first | (part == null ? NULL : 0)));
            first = 0;
        }
        stored.putRaw(text.toSlice());
        return PartitionHash.ofBytes(stored.toByteArray(), seed);
    }
}
