package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.present;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.TypmodCoercion;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.PartitionHash;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions that implement types: input, output, binary output, modifiers, hashes and those of ranges. Each is derived
/// from its name and signature, so a new type needs nothing here.
public final class TypeFunctions {
    private static final double MICROS_PER_SECOND = 1e6;

    private TypeFunctions() {}

    /// Null if the function cannot be called.
    ///
    /// @param first the type of its first parameter
    /// @param isPure whether it must not read the session
    public static SqlFunction.@Nullable Binding find(
            String name, SqlType first, SqlType result, boolean isPure) {
        Function<CallContext, SessionFormat> format =
                isPure ? _ -> SessionFormat.DEFAULT : CallContext::format;
        if (name.startsWith("any") || name.startsWith("unknown") || name.startsWith("void")) {
            // These types have no values of their own.
            return null;
        }
        if (name.endsWith("typmodin") || name.endsWith("typmodout")) {
            return modifier(name);
        }
        if (name.endsWith("send")) {
            return call ->
                    (c, a) ->
                            binary(call.argumentTypes().getFirst(), present(a, 0), format.apply(c));
        }
        if (result.sameTypeAs(SqlType.CSTRING)) {
            return call ->
                    (c, a) ->
                            TypeText.encode(
                                    call.argumentTypes().getFirst(),
                                    present(a, 0),
                                    format.apply(c));
        }
        if (first.sameTypeAs(SqlType.CSTRING)) {
            return result.category() == TypeCategory.PSEUDO
                            || result.sameTypeAs(SqlType.PG_NODE_TREE)
                    ? null
                    : _ -> (c, a) -> input(result, a, format.apply(c));
        }
        if (name.contains("hash") && PartitionHash.supports(first)) {
            return _ -> (_, a) -> hash(first, a);
        }
        if (name.endsWith("_subdiff")) {
            return _ -> (_, a) -> difference(first, present(a, 0), present(a, 1));
        }
        // Every range is in its canonical form already.
        return name.endsWith("_canonical") ? _ -> (_, a) -> a[0] : null;
    }

    private static ByteSlice binary(SqlType type, Object value, SessionFormat format) {
        ByteWriter out = new ByteWriter(32);
        TypeBinary.encode(type, value, out, format);
        return out.toSlice();
    }

    /// A third argument is the type's modifier.
    private static Object input(SqlType plain, @Nullable Object[] arguments, SessionFormat format) {
        SqlType type = arguments.length < 3 ? plain : modified(plain, Args.intAt(arguments, 2));
        return TypmodCoercion.coerceToTypmod(
                type, TypeText.decode(type, Args.textAt(arguments, 0), format), false);
    }

    /// Null for `intervaltypmodin`, whose first number is the grammar's mask of fields.
    private static SqlFunction.@Nullable Binding modifier(String name) {
        SqlType type = Types.byName(name.substring(0, name.indexOf("typmod")));
        if (type == null || name.equals("intervaltypmodin")) {
            return null;
        }
        if (name.endsWith("in")) {
            return _ -> (_, a) -> (long) readModifier(type, Args.arrayAt(a, 0));
        }
        // What follows the type's name.
        return _ ->
                (_, a) ->
                        modified(type, Args.intAt(a, 0))
                                .format()
                                .replaceFirst("^\\w+( varying)?", "");
    }

    private static int readModifier(SqlType type, SqlArray texts) {
        List<Integer> numbers = new ArrayList<>();
        for (Object text : texts.toArray()) {
            if (text == null) {
                throw FunctionErrors.nullNotAllowed("typmod array must not contain nulls");
            }
            numbers.add(
                    ((Long) TypeText.decode(SqlType.INT4, (String) text, SessionFormat.DEFAULT))
                            .intValue());
        }
        if (numbers.isEmpty()) {
            throw FunctionErrors.invalidParameter("invalid type modifier");
        }
        return Check.present(TypeNames.resolve(type.name(), numbers), "it is built in").typmod();
    }

    /// Throws 22023 for a modifier that no declaration of the type gives.
    private static SqlType modified(SqlType type, int typmod) {
        if (typmod < 0) {
            return type;
        }
        SqlType modified = type.withTypmod(typmod);
        // The fields of an interval are no part of a type's name.
        SqlType named =
                type.kind() != TypeKind.INTERVAL
                        ? modified
                        : (typmod & Typmods.INTERVAL_FULL_PRECISION)
                                        == Typmods.INTERVAL_FULL_PRECISION
                                ? type
                                : type.withTypmod(
                                        Typmods.ofInterval(
                                                typmod & Typmods.INTERVAL_FULL_PRECISION));
        if (!named.equals(TypeNames.parse(named.format()))) {
            throw FunctionErrors.invalidParameter("invalid type modifier");
        }
        return modified;
    }

    /// With a seed, the hash has 64 bits.
    private static long hash(SqlType type, @Nullable Object[] arguments) {
        return arguments.length == 1
                ? (int) PartitionHash.of(type.kind(), present(arguments, 0), 0)
                : PartitionHash.of(type.kind(), present(arguments, 0), Args.longAt(arguments, 1));
    }

    private static double difference(SqlType type, Object left, Object right) {
        if (left instanceof Numeric number) {
            return number.subtract((Numeric) right).toDouble();
        }
        double difference = ((Long) left).doubleValue() - ((Long) right).doubleValue();
        return type.kind() == TypeKind.TIMESTAMP || type.kind() == TypeKind.TIMESTAMPTZ
                ? difference / MICROS_PER_SECOND
                : difference;
    }
}
