package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.collation.UnicodePatterns;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Switches the calls that match regular expressions or map case between their originals and
/// [the variants of a locale][UnicodePatterns].
public enum PatternClasses {
    /// Calls on text, which follow its collation. They include those that map or ignore case.
    OF_TEXT,
    /// Calls of JSON paths, in which `like_regex` follows the database's locale.
    OF_PATHS;

    private static final int LOWER_OID = 870;
    private static final int UPPER_OID = 871;
    private static final int INITCAP_OID = 872;

    /// Whether the expression applies a JSON path that may have character classes.
    public static boolean mayAffectPaths(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        Exprs.callees(each).stream()
                                        .anyMatch(callee ->
                                                callee.argumentTypes().size() > 1
                                                        && UnicodePatterns.appliesPath(
                                                                callee.name()))
                                && mayUseClasses(each, CharClasses.GLIBC));
    }

    /// Whether such a call in the expression has the classes of a locale.
    public boolean occurIn(Expr expr) {
        return Exprs.any(expr, each -> Exprs.callees(each).stream().anyMatch(this::isVariant));
    }

    /// Replaces all such calls by their originals, as the indexes of older releases have them.
    public Expr originals(Expr expr, Functions functions) {
        return Exprs.rewrite(
                expr,
                each ->
                        withCallees(
                                each,
                                callee ->
                                        isVariant(callee)
                                                ? rebound(callee, CharClasses.DEFAULT, functions)
                                                : callee));
    }

    /// Returns the classes of text under a collation.
    ///
    /// @param collation null for the default
    public static CharClasses ofText(@Nullable Collation collation, Schema schema) {
        IcuLocale locale =
                collation == null || collation.isDefault()
                        ? schema.defaultLocale()
                        : collation.locale();
        return locale == null
                ? Collations.codePointClasses(collation, schema)
                : UnicodePatterns.classesOf(locale);
    }

    /// Returns the classes of `like_regex` in a database.
    public static CharClasses ofPaths(Schema schema) {
        return schema.defaultLocale() == null || schema.database().locale().appliesToPaths()
                ? ofText(null, schema)
                : CharClasses.DEFAULT;
    }

    /// False for most calls that have no variant. This saves looking up the classes.
    static boolean mayApplyTo(Expr expr) {
        if (!(expr instanceof Expr.Call call)) {
            return true;
        }
        String name = call.callee().name();
        return (call.callee().oid() >= LOWER_OID && call.callee().oid() <= INITCAP_OID)
                || name.contains("regex")
                || name.endsWith("like")
                || name.equals("substring")
                || UnicodePatterns.appliesPath(name);
    }

    /// Gives classes to the root of the expression, if that is such a call.
    Expr under(CharClasses classes, Expr expr, Binding binding) {
        if (classes == CharClasses.DEFAULT) {
            return expr;
        }
        Functions functions = binding.functions();
        return withCallees(
                expr,
                callee ->
                        (hasVariant(callee, functions) && mayUseClasses(expr, classes))
                                        || (this == OF_TEXT
                                                && mapsCaseBy(
                                                        classes,
                                                        callee,
                                                        binding.context().schema()))
                                ? rebound(callee, classes, functions)
                                : callee);
    }

    /// Whether the callee maps or ignores case, and does so in another way under these classes.
    private static boolean mapsCaseBy(CharClasses classes, Callee callee, Schema schema) {
        if (callee.oid() == LOWER_OID || callee.oid() == UPPER_OID) {
            return classes == CharClasses.GLIBC
                    || classes == CharClasses.ASCII
                    || (classes == CharClasses.C_UTF8 && schema.hasExactLocales());
        }
        return classes == CharClasses.ASCII
                && !callee.isUserDefined()
                && (callee.oid() == INITCAP_OID
                        || callee.name().endsWith("iclike")
                        || callee.name().endsWith("icnlike"));
    }

    private boolean isVariant(Callee callee) {
        return UnicodePatterns.isVariant(callee.oid())
                && UnicodePatterns.appliesPath(callee.name()) == (this == OF_PATHS);
    }

    private boolean hasVariant(Callee callee, Functions functions) {
        return callee.argumentTypes().size() > 1
                && functions.byOid(callee.oid()) instanceof SqlFunction function
                && (this == OF_PATHS
                        ? UnicodePatterns.appliesPath(function.name())
                        : UnicodePatterns.hasVariant(function));
    }

    /// A constant pattern without classes keeps the original call, which nodes of every release can run.
    /// Under `"C"`, the flags of any pattern may ignore case.
    private static boolean mayUseClasses(Expr expr, CharClasses classes) {
        if (classes == CharClasses.ASCII || !(expr instanceof Expr.Call call)) {
            return true;
        }
        boolean hasOwnEscape =
                call.callee().name().equals("substring") && call.children().size() == 3;
        return switch (call.children().get(1)) {
            case Expr.Constant(String pattern, _) -> hasOwnEscape || CharClasses.mayAffect(pattern);
            case Expr.Constant(JsonPath path, _) -> path.usesClasses();
            default -> true;
        };
    }

    /// Maps the callees of the expression's root. Returns the same object if none changes.
    private static Expr withCallees(Expr expr, UnaryOperator<Callee> mapping) {
        List<Callee> callees = Exprs.callees(expr);
        List<Callee> mapped = callees.stream().map(mapping).toList();
        if (mapped.equals(callees)) {
            return expr;
        }
        return switch (expr) {
            case Expr.Call call -> new Expr.Call(mapped.getFirst(), call.children(), call.type());
            case Expr.QuantifiedArray any ->
                    new Expr.QuantifiedArray(mapped.getFirst(), any.all(), any.left(), any.array());
            case Expr.Subquery any ->
                    new Expr.Subquery(
                            any.kind(),
                            any.query(),
                            mapped,
                            any.left(),
                            any.arguments(),
                            any.type(),
                            any.initPlan());
            default -> expr;
        };
    }

    /// The function or operator with these classes, for the same types.
    private static Callee rebound(Callee callee, CharClasses classes, Functions functions) {
        SqlOperator operator = callee.operator();
        List<SqlType> types = callee.argumentTypes();
        ResolvedOperator builtIn =
                operator == null
                        ? null
                        : functions
                                .operators()
                                .bound(
                                        variantOid(operator.oid(), classes),
                                        types,
                                        callee.resultType());
        // A user's operator has no variant, but its function has.
        return builtIn != null
                ? Callee.of(builtIn)
                : Callee.of(
                        Objects.requireNonNull(
                                functions.bound(
                                        variantOid(callee.oid(), classes),
                                        types,
                                        callee.resultType())));
    }

    private static int variantOid(int oid, CharClasses classes) {
        return UnicodePatterns.variantOid(UnicodePatterns.originalOid(oid), classes);
    }
}
