package io.quorate.sql.function;

import io.quorate.sql.function.Revisions.Revision;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The types at one place of call, after resolution: nothing polymorphic is left.
///
/// @param collation that the arguments of a user's routine derive; null for the default
/// @param domains for each argument of a user's routine, the oid of its domain or 0; empty if none is known
/// @param classes those of the call's regular expressions or case mapping
/// @param revision which of the function's [variants][Revisions] is called
/// @param hidesLocales whether the fields of an anonymous record among the arguments have locales
public record Signature(
        List<SqlType> argumentTypes,
        SqlType resultType,
        @Nullable Collation collation,
        List<Long> domains,
        CharClasses classes,
        Revision revision,
        boolean hidesLocales) {
    public Signature(
            List<SqlType> argumentTypes,
            SqlType resultType,
            @Nullable Collation collation,
            List<Long> domains) {
        this(
                argumentTypes,
                resultType,
                collation,
                domains,
                CharClasses.DEFAULT,
                Revision.ORIGINAL,
                false);
    }

    public Signature(
            List<SqlType> argumentTypes, SqlType resultType, @Nullable Collation collation) {
        this(argumentTypes, resultType, collation, List.of());
    }

    public Signature(List<SqlType> argumentTypes, SqlType resultType) {
        this(argumentTypes, resultType, null);
    }

    public Signature with(CharClasses newClasses) {
        return new Signature(
                argumentTypes, resultType, collation, domains, newClasses, revision, hidesLocales);
    }

    public Signature hidingLocales(boolean hides) {
        return new Signature(
                argumentTypes, resultType, collation, domains, classes, revision, hides);
    }

    Signature with(Revision newRevision) {
        return new Signature(
                argumentTypes, resultType, collation, domains, classes, newRevision, hidesLocales);
    }
}
