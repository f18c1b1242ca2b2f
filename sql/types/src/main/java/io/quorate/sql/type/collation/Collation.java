package io.quorate.sql.type.collation;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A collation as columns, indexes and expressions refer to it. It carries its locale, which never changes, so using it
/// needs no catalog.
///
/// @param oid `pg_collation.oid`; 0 for a predefined ICU collation, whose number changes with ICU's list of locales
/// @param locale null for the order of code points
public record Collation(long oid, @Nullable IcuLocale locale) {
    public static final Collation DEFAULT = new Collation(100, null);
    public static final Collation C = new Collation(950, null);

    /// Whether values of the type have a collation.
    public static boolean appliesTo(SqlType type) {
        SqlType element = type.element();
        return switch (type.kind()) {
            case TEXT -> !type.sameTypeAs(SqlType.REFCURSOR);
            case VARCHAR, BPCHAR, CITEXT, NAME, UNKNOWN -> true;
            case ARRAY -> element != null && appliesTo(element);
            default -> false;
        };
    }

    /// @param collation null for the default
    public static @Nullable IcuLocale localeOf(@Nullable Collation collation) {
        return collation == null ? null : collation.locale;
    }

    /// The locale that decides equality; null if strings are equal only where their bytes are.
    public static @Nullable IcuLocale equalityOf(@Nullable Collation collation) {
        IcuLocale locale = localeOf(collation);
        return locale == null || locale.isDeterministic() ? null : locale;
    }

    /// Whether the order of the type's values depends on the database's locale, unless they have another collation.
    public static boolean followsDefault(SqlType type) {
        SqlType scalar =
                type.kind() == TypeKind.ARRAY ? Objects.requireNonNull(type.element()) : type;
        return switch (scalar.kind()) {
            case NAME -> false;
            case JSONB -> true;
            case RECORD ->
                    !scalar.hasKnownFields()
                            || scalar.fields().stream()
                                    .anyMatch(field -> followsDefault(field.type()));
            default -> appliesTo(scalar);
        };
    }

    /// Gives the default collation its locale.
    ///
    /// @param collation null for that of the type
    /// @param ofDatabase null for the order of code points
    public static @Nullable Collation effective(
            SqlType type, @Nullable Collation collation, @Nullable IcuLocale ofDatabase) {
        return ofDatabase != null
                        && (collation == null ? followsDefault(type) : collation.isDefault())
                ? new Collation(DEFAULT.oid, ofDatabase)
                : collation;
    }

    /// With or without the database's locale.
    public boolean isDefault() {
        return oid == DEFAULT.oid;
    }

    /// Whether two columns cannot stand for each other. Collations without a locale all have one order, and older
    /// releases did not record them.
    public static boolean conflict(@Nullable Collation one, @Nullable Collation other) {
        return !Objects.equals(one, other) && (localeOf(one) != null || localeOf(other) != null);
    }

    public static QuorateException notSupportedBy(SqlType type) {
        return new QuorateException(
                ErrorCode.DATATYPE_MISMATCH,
                "collations are not supported by type " + type.withTypmod(-1).format());
    }
}
