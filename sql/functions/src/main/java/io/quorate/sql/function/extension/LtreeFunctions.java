package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.ltree.Lquery;
import io.quorate.sql.type.ltree.Ltree;
import io.quorate.sql.type.ltree.WordQuery;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `ltree`.
public final class LtreeFunctions {
    private LtreeFunctions() {}

    public static void register(Registry registry) {
        Comparisons.all(registry, "ltree_%s", ExtensionTypes.LTREE);
        registry.function(
                "ltree_cmp",
                (c, a) ->
                        (long)
                                Integer.signum(
                                        Datums.compare(ExtensionTypes.LTREE, at(a, 0), at(a, 1))));
        registry.function(
                "ltree_send",
                (c, a) -> {
                    TypedValue value = (TypedValue) given(a, 0);
                    ByteWriter out = new ByteWriter();
                    TypeBinary.encode(value.type(), value, out);
                    return out.intoSlice();
                });
        paths(registry);
        tests(registry);
    }

    private static void paths(Registry registry) {
        registry.function("nlevel", (c, a) -> (long) at(a, 0).levels());
        registry.function("text2ltree", (c, a) -> Ltree.parse(textAt(a, 0)));
        registry.function("ltree2text", (c, a) -> at(a, 0).toString());
        registry.function("ltree_addltree", (c, a) -> at(a, 0).concat(at(a, 1)));
        registry.function("ltree_addtext", (c, a) -> at(a, 0).concat(Ltree.parse(textAt(a, 1))));
        registry.function("ltree_textadd", (c, a) -> Ltree.parse(textAt(a, 0)).concat(at(a, 1)));
        registry.function("subltree", (c, a) -> between(at(a, 0), longAt(a, 1), longAt(a, 2)));
        registry.function(
                "subpath",
                (c, a) ->
                        subpath(
                                at(a, 0),
                                longAt(a, 1),
                                a.length > 2 ? longAt(a, 2) : Ltree.LEVELS_MAX));
        registry.function(
                "ltree_index",
                (c, a) -> indexOf(at(a, 0), at(a, 1), a.length > 2 ? longAt(a, 2) : 0));
        registry.function(
                "lca",
                (c, a) ->
                        commonAncestor(
                                IntStream.range(0, a.length)
                                        .boxed()
                                        .flatMap(i -> elements(given(a, i)).stream())
                                        .map(Ltree.class::cast)
                                        .toList()));
    }

    private static void tests(Registry registry) {
        test(registry, "ancestor", (path, other) -> path.isAncestorOf((Ltree) other));
        test(registry, "descendant", (path, other) -> ((Ltree) other).isAncestorOf(path));
        test(registry, "like", (path, query) -> ((Lquery) query).matches(path));
        test(registry, "having", (path, query) -> path.satisfies((WordQuery<?>) query));
    }

    /// Registers a test, its commutator, and the search for the first path that passes. For an array, any element may pass.
    private static void test(Registry registry, String name, BiPredicate<Ltree, Object> test) {
        registry.function(
                "ltree_is_" + name, (c, a) -> first(given(a, 0), given(a, 1), test) != null);
        registry.function(
                "ltree_commuted_" + name, (c, a) -> first(given(a, 1), given(a, 0), test) != null);
        registry.function("ltree_first_" + name, (c, a) -> first(given(a, 0), given(a, 1), test));
    }

    private static @Nullable Object first(
            Object paths, Object arguments, BiPredicate<Ltree, Object> test) {
        for (Object argument : elements(arguments)) {
            for (Object path : elements(paths)) {
                Cancellation.step();
                if (test.test((Ltree) path, argument)) {
                    return path;
                }
            }
        }
        return null;
    }

    /// The elements of an array, or else the value itself.
    private static List<Object> elements(Object value) {
        if (!(value instanceof SqlArray array)) {
            return List.of(value);
        }
        if (array.dimensions() > 1) {
            throw new QuorateException(
                    ErrorCode.ARRAY_SUBSCRIPT_ERROR, "array must be one-dimensional");
        }
        List<Object> elements = new ArrayList<>(array.size());
        for (Object element : array.toArray()) {
            if (element == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
            }
            elements.add(element);
        }
        return elements;
    }

    /// A negative offset or length counts from the end. As in PostgreSQL, the offset wraps around twice.
    private static Ltree subpath(Ltree path, long offset, long length) {
        long start = offset < 0 ? offset + path.levels() : offset;
        start = start < 0 ? start + path.levels() : start;
        return between(path, start, length + (length < 0 ? path.levels() : start));
    }

    private static Ltree between(Ltree path, long start, long end) {
        if (start < 0 || start >= path.levels() || start > end) {
            throw TypeErrors.invalidParameter("invalid positions");
        }
        return new Ltree(path.labels().subList((int) start, (int) Math.min(end, path.levels())));
    }

    private static long indexOf(Ltree path, Ltree part, long offset) {
        int first = Math.clamp(offset < 0 ? offset + path.levels() : offset, 0, path.levels());
        for (int at = first; part.levels() > 0 && at + part.levels() <= path.levels(); at++) {
            Cancellation.step();
            if (path.labels().subList(at, at + part.levels()).equals(part.labels())) {
                return at;
            }
        }
        return -1;
    }

    /// The longest proper ancestor of all paths; null if there is none.
    private static @Nullable Ltree commonAncestor(List<Ltree> paths) {
        int levels =
                paths.stream()
                        .mapToInt(each ->
                                Math.min(each.levels() - 1, each.commonLevels(paths.getFirst())))
                        .min()
                        .orElse(-1);
        return levels < 0 ? null : between(paths.getFirst(), 0, levels);
    }

    private static Ltree at(@Nullable Object[] arguments, int index) {
        return (Ltree) given(arguments, index);
    }

    private static Object given(@Nullable Object[] arguments, int index) {
        return Check.present(arguments[index], "the function is strict");
    }
}
