package io.quorate.sql.function.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.TypeRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Settles the polymorphic types of a routine by the arguments of one call: all of `anyelement`,
/// `anynonarray`, the elements of `anyarray` and the bounds of `anyrange` and `anymultirange` are one type;
/// those of the `anycompatible` family are brought to a common one.
final class Polymorphism {
    private static final String ELEMENT = "anyelement";
    private static final String ARRAY = "anyarray";
    private static final String RANGE = "anyrange";
    private static final String MULTIRANGE = "anymultirange";

    /// What stands for the types above, as far as it is known.
    private final Map<String, SqlType> settled = new HashMap<>();

    private @Nullable SqlType compatible;

    private final TypeRules rules;

    private Polymorphism(TypeRules rules) {
        this.rules = rules;
    }

    /// Whether the arguments agree with each other where the declared types ask for it.
    static boolean consistent(List<SqlType> declared, List<SqlType> arguments, TypeRules rules) {
        return !isPolymorphic(declared) || settle(declared, arguments, rules) != null;
    }

    static boolean isPolymorphic(List<SqlType> types) {
        return types.stream().anyMatch(SqlType::isPolymorphic);
    }

    /// Null where the arguments do not agree.
    static @Nullable Polymorphism settle(
            List<SqlType> declared, List<SqlType> arguments, TypeRules rules) {
        Polymorphism polymorphism = new Polymorphism(rules);
        List<SqlType> compatibles = new ArrayList<>();
        boolean agree = true;
        for (int i = 0; i < declared.size(); i++) {
            SqlType argument = arguments.get(i).withTypmod(-1);
            String name = declared.get(i).isPolymorphic() ? declared.get(i).name() : "";
            switch (name) {
                case ELEMENT, "anynonarray", "anyenum" ->
                        agree &= polymorphism.settle(ELEMENT, argument);
                case ARRAY, RANGE, MULTIRANGE -> agree &= polymorphism.settle(name, argument);
                case "anycompatible", "anycompatiblenonarray" -> compatibles.add(argument);
                case "anycompatiblearray" -> {
                    SqlType of = argument.element();
                    compatibles.add(of == null ? SqlType.UNKNOWN : of);
                }
                default -> {}
            }
        }
        agree &= polymorphism.settleParts();
        if (!compatibles.isEmpty()) {
            polymorphism.compatible = CommonType.selectOrNull(compatibles, rules);
            agree &= polymorphism.compatible != null;
        }
        return agree ? polymorphism : null;
    }

    /// False where something else was settled before. A literal of unknown type settles nothing.
    private boolean settle(String name, SqlType type) {
        if (type.kind() == TypeKind.UNKNOWN) {
            return true;
        }
        SqlType before = settled.putIfAbsent(name, type);
        return before == null || before.sameTypeAs(type);
    }

    /// What arrays and ranges are made of.
    private boolean settleParts() {
        return settlePart(MULTIRANGE, RANGE)
                && settlePart(RANGE, ELEMENT)
                && settlePart(ARRAY, ELEMENT);
    }

    private boolean settlePart(String whole, String part) {
        SqlType known = settled.get(whole);
        SqlType element = known == null ? null : known.element();
        return element == null || settle(part, element);
    }

    /// The type that stands for a declared one; 42804 where nothing says it.
    SqlType actual(SqlType declared) {
        SqlType actual =
                switch (declared.name()) {
                    case ELEMENT, "anynonarray", "anyenum" -> settled.get(ELEMENT);
                    case ARRAY -> wholeOf(ARRAY, settled.get(ELEMENT));
                    case RANGE -> settled.get(RANGE);
                    case MULTIRANGE -> wholeOf(MULTIRANGE, settled.get(RANGE));
                    case "anycompatible", "anycompatiblenonarray" -> compatible;
                    case "anycompatiblearray" ->
                            compatible == null ? null : SqlType.arrayOf(compatible);
                    default -> declared;
                };
        if (actual == null) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "could not determine polymorphic type because input has type unknown");
        }
        return actual;
    }

    private @Nullable SqlType wholeOf(String name, @Nullable SqlType part) {
        SqlType known = settled.get(name);
        if (known != null || part == null) {
            return known;
        }
        return name.equals(ARRAY) ? SqlType.arrayOf(part) : rules.multirangeOf(part);
    }
}
