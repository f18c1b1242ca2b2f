package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.present;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.embedding.DenseVector;
import io.quorate.sql.type.embedding.Distance;
import io.quorate.sql.type.embedding.FloatKernels;
import io.quorate.sql.type.embedding.VectorMath;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.value.Datums;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The functions and operators of the extension `vector`. Each implementation serves both `vector` and `halfvec`.
public final class VectorFunctions {
    private VectorFunctions() {}

    public static void register(Registry registry) {
        Comparisons.all(registry, "vector_%s", ExtensionTypes.VECTOR);
        registry.function(
                "vector_cmp",
                (c, a) -> (long) Datums.compare(ExtensionTypes.VECTOR, at(a, 0), at(a, 1)));
        registry.function("vector_add", (c, a) -> VectorMath.add(at(a, 0), at(a, 1)));
        registry.function("vector_sub", (c, a) -> VectorMath.subtract(at(a, 0), at(a, 1)));
        registry.function("vector_mul", (c, a) -> VectorMath.multiply(at(a, 0), at(a, 1)));
        registry.function("vector_concat", (c, a) -> VectorMath.concat(at(a, 0), at(a, 1)));
        registry.function("vector_dims", (c, a) -> (long) at(a, 0).dimensions());
        registry.function("vector_norm", (c, a) -> at(a, 0).norm());
        registry.function("l2_normalize", (c, a) -> VectorMath.normalize(at(a, 0)));
        registry.function("binary_quantize", (c, a) -> VectorMath.quantize(at(a, 0)));
        registry.function(
                "subvector", (c, a) -> VectorMath.subvector(at(a, 0), longAt(a, 1), longAt(a, 2)));
        registry.function("vector_send", (c, a) -> send(at(a, 0)));
        registry.binding(
                "vector_cast",
                signature -> (c, a) -> cast(present(a, 0), signature.resultType(), intAt(a, 1)));
        for (Distance distance : Distance.values()) {
            registry.function(
                    "distance_" + distance.name().toLowerCase(Locale.ROOT),
                    (c, a) -> distance.between(present(a, 0), present(a, 1)));
        }
        registry.function(
                "inner_product",
                (c, a) -> -Distance.NEGATIVE_INNER_PRODUCT.between(at(a, 0), at(a, 1)));
        registry.function(
                "vector_l2_squared_distance", (c, a) -> squaredDistance(at(a, 0), at(a, 1)));
    }

    private static ByteSlice send(DenseVector vector) {
        ByteWriter out = new ByteWriter();
        TypeBinary.encode(vector.type(), vector, out);
        return out.intoSlice();
    }

    private static Object cast(Object value, SqlType target, int typmod) {
        Object result =
                value instanceof SqlArray array
                        ? DenseVector.ofArray(target, array)
                        : ((DenseVector) value).castTo(target);
        return result instanceof DenseVector vector && typmod != Typmods.NONE
                ? vector.requireDimensions(typmod)
                : result;
    }

    private static double squaredDistance(DenseVector left, DenseVector right) {
        left.requireSameDimensions(right);
        return FloatKernels.squaredDistance(left.elements(), right.elements());
    }

    private static DenseVector at(@Nullable Object[] arguments, int index) {
        return (DenseVector) present(arguments, index);
    }
}
