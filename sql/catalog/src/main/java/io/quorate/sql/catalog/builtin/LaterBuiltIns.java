package io.quorate.sql.catalog.builtin;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.LaterName;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides between users' objects and the *later* built-ins, which were added after users could
/// create objects of their kind.
///
/// An object that had its name before the built-in existed hides the built-in, wherever `pg_catalog`
/// stands in the search path, so that an upgrade changes the meaning of no program. The functions
/// that [once competed][#onceCompeted] keep some calls. An object that takes the name afterwards gets
/// a [LaterName], and follows PostgreSQL's rules. Otherwise any role that may create objects could
/// take over the calls of a superuser.
public final class LaterBuiltIns {
    /// PostgreSQL 16 to 18 number their new functions in this range. Quorate's own follow it.
    private static final long NEWER_OID_MIN = 6_273;

    private static final long NEWER_OID_MAX = 8_999;

    private LaterBuiltIns() {}

    /// Whether the catalogs show a function. A script may look there to decide whether it has to create its own. `pg_dump` fails
    /// if it does not find the function of a cast there.
    public static boolean isListed(long function, Schema schema) {
        return !postdatesPostgres15(function)
                || schema.has(Difference.NEWER_FUNCTIONS_LISTED)
                || schema.all(CatalogKind.CAST).stream()
                        .anyMatch(cast -> ((CastDescriptor) cast).function() == function);
    }

    public static boolean postdatesPostgres15(long function) {
        return function >= NEWER_OID_MIN && function <= NEWER_OID_MAX;
    }

    /// Whether a later function came with 0.4.0, which chose between it and users' overloads by their types alone.
    public static boolean onceCompeted(int function) {
        return isFunction(function) && BuiltIn.FUNCTION.since(function) == 4;
    }

    /// Whether a user's routine is older than a built-in function, which then yields to it.
    public static boolean predatesFunction(RoutineDescriptor own, int builtIn, Schema schema) {
        return isFunction(builtIn)
                && (schema.predates(own, BuiltIn.FUNCTION.since(builtIn))
                        || (postdatesPostgres15(builtIn) && isPolyfill(own, schema)));
    }

    /// Whether a user's routine is older than the syntax of SQL/JSON, which PostgreSQL 15 lacks.
    public static boolean predatesSqlJson(RoutineDescriptor own, Schema schema) {
        return schema.laterName(own) == null || isPolyfill(own, schema);
    }

    public static boolean predatesOperator(OperatorDescriptor own, int builtIn, Schema schema) {
        return isOperator(builtIn) && schema.predates(own, BuiltIn.OPERATOR.since(builtIn));
    }

    private static boolean isPolyfill(RoutineDescriptor own, Schema schema) {
        LaterName later = schema.laterName(own);
        return later != null && later.isPolyfill();
    }

    /// Whether a name means a user's routine instead of a built-in function with the same arguments.
    public static boolean hidesFunction(
            RoutineDescriptor own,
            QualifiedName name,
            int builtIn,
            Schema schema,
            List<String> searchPath) {
        ExtensionFunction member = ExtensionFunction.find(builtIn, schema);
        int rank = searchPath.indexOf(member == null ? Schema.PG_CATALOG : member.namespace());
        return !name.qualifier().isEmpty()
                || predatesFunction(own, builtIn, schema)
                || AvailableExtension.isOffPath(builtIn, schema, searchPath)
                || searchPath.indexOf(own.schema()) <= rank;
    }

    /// Whether an object could hide a later built-in, were it older.
    public static boolean sharesName(CatalogObject.InSchema object, Schema schema) {
        String name = object.name();
        return switch (object) {
            case RoutineDescriptor _ -> isFunctionName(name);
            case OperatorDescriptor _ ->
                    Functions.builtin().operators().all().stream()
                            .anyMatch(each -> each.symbol().equals(name) && isOperator(each.oid()));
            case TypeDescriptor _, TableDescriptor _, ViewDescriptor _ ->
                    schema.hidesBuiltInType(name, List.of(object.schema(), Schema.PG_CATALOG))
                            || schema.catalog().hasLaterSystemView(name);
            case SequenceDescriptor _ -> schema.catalog().hasLaterSystemView(name);
            default -> false;
        };
    }

    private static boolean isFunctionName(String name) {
        BuiltInTrigger trigger = BuiltInTrigger.named(List.of(name));
        return SqlJson.named(List.of(name)) != null
                || (trigger != null && isFunction((int) trigger.oid()))
                || Functions.builtin().named(name).stream()
                        .anyMatch(each -> isFunction(each.oid()));
    }

    /// Resolves a call in which built-ins yield only to a winner that is older than they are. A newer
    /// overload must gain nothing from an older one beside it.
    ///
    /// @param builtIns the oids of the built-ins that yield to some candidate
    /// @param resolve gives the user's object that wins while those built-ins yield, or null
    public static <T> @Nullable T resolve(
            List<Integer> builtIns,
            Function<List<Integer>, @Nullable T> resolve,
            BiPredicate<T, Integer> predates) {
        T winner = resolve.apply(builtIns);
        if (winner == null) {
            return null;
        }
        List<Integer> yielding =
                builtIns.stream().filter(each -> predates.test(winner, each)).toList();
        return yielding.size() == builtIns.size() ? winner : resolve(yielding, resolve, predates);
    }

    /// Also for aggregates, window functions and trigger functions.
    public static boolean isFunction(int oid) {
        return isLater(BuiltIn.FUNCTION, oid);
    }

    public static boolean isOperator(int oid) {
        return isLater(BuiltIn.OPERATOR, oid);
    }

    /// @param name without a schema
    public static boolean isType(String name) {
        SqlType type = Types.byName(name);
        return type != null && BuiltIn.TYPE.postdatesUserObjects(type.oid());
    }

    /// The original members of an extension do not count: CREATE EXTENSION adds them, not an upgrade.
    private static boolean isLater(BuiltIn kind, int oid) {
        AvailableExtension extension = AvailableExtension.owning(oid);
        return kind.postdatesUserObjects(oid)
                && (extension == null
                        || kind.since(oid) > BuiltIn.EXTENSION.since(extension.sqlName()));
    }

    /// Whether an unqualified name means a built-in type.
    public static boolean meansBuiltInType(String name, Schema schema, List<String> searchPath) {
        return TypeNames.resolve(name, List.of()) != null
                && !schema.hidesBuiltInType(name, searchPath);
    }
}
