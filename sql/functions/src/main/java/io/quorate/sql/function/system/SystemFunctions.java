package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.doubleAt;
import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.intervalAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.datetime.DateTimeArithmetic;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.value.PartitionHash;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What functions tell of session, settings, types, sequences and catalog.
public final class SystemFunctions {
    private static final String RELEASE = "Quorate 0.7.0";

    private static final double MICROS_PER_SECOND = 1e6;

    private SystemFunctions() {}

    public static void register(Registry registry) {
        session(registry);
        settings(registry);
        types(registry);
        sequences(registry);
        sleeping(registry);
        LockFunctions.register(registry);
        registry.function("hashtext", (c, a) -> (long) (int) PartitionHash.ofText(textAt(a, 0), 0));
        registry.function(
                "hashtextextended", (c, a) -> PartitionHash.ofText(textAt(a, 0), longAt(a, 1)));
        registry.function("gen_random_uuid", (c, a) -> randomUuid(c));
    }

    private static void sleeping(Registry registry) {
        registry.function(
                "pg_sleep",
                (c, a) -> {
                    c.sleep((long) (doubleAt(a, 0) * MICROS_PER_SECOND));
                    return "";
                });
        registry.function(
                "pg_sleep_for",
                (c, a) -> {
                    long until = DateTimeArithmetic.add(c.clockMicros(), intervalAt(a, 0));
                    c.sleep(until - c.clockMicros());
                    return "";
                });
        registry.function(
                "pg_sleep_until",
                (c, a) -> {
                    c.sleep(longAt(a, 0) - c.clockMicros());
                    return "";
                });
    }

    private static void session(Registry registry) {
        registry.function(
                "pgsql_version",
                (c, a) -> "PostgreSQL " + c.setting("server_version") + " (" + RELEASE + ")");
        registry.function("current_database", (c, a) -> c.currentDatabase());
        registry.function("current_user", (c, a) -> c.currentUser());
        registry.function("session_user", (c, a) -> c.sessionUser());
        registry.function("current_schema", (c, a) -> c.catalog().currentSchema());
        registry.function(
                "current_schemas",
                (c, a) -> SqlArray.of(SqlType.NAME, c.searchPath(booleanAt(a, 0))));
        registry.function(
                "pg_trigger_depth", (c, a) -> c.catalog().describe("pg_trigger_depth", a));
        registry.function("pg_backend_pid", (c, a) -> (long) c.backendPid());
        registry.function("current_query", (c, a) -> c.currentQuery());
        registry.function("pg_cancel_backend", (c, a) -> c.cancelSession(intAt(a, 0)));
        registry.function(
                "pg_terminate_backend", (c, a) -> c.endSession(intAt(a, 0), longAt(a, 1)));
        registry.function(
                "pg_notify",
                (c, a) -> {
                    c.sendNotification(
                            a[0] == null ? "" : textAt(a, 0), a[1] == null ? "" : textAt(a, 1));
                    return "";
                });
        registry.function("pg_listening_channels", (c, a) -> c.listeningChannels().iterator());
        WalFunctions.register(registry);
        registry.function("pg_client_encoding", (c, a) -> c.setting("client_encoding"));
        registry.function("getdatabaseencoding", (c, a) -> "UTF8");
    }

    private static void settings(Registry registry) {
        registry.function(
                "show_config_by_name",
                (c, a) -> {
                    String value = c.setting(textAt(a, 0).toLowerCase(Locale.ROOT));
                    if (value == null) {
                        throw unknownSetting(textAt(a, 0));
                    }
                    return value;
                });
        registry.function(
                "show_config_by_name_missing_ok",
                (c, a) -> {
                    String name = textAt(a, 0).toLowerCase(Locale.ROOT);
                    String value = c.setting(name);
                    if (value == null && !booleanAt(a, 1)) {
                        throw unknownSetting(textAt(a, 0));
                    }
                    return value;
                });
        registry.function(
                "set_config_by_name",
                (c, a) -> {
                    if (a[0] == null) {
                        throw new QuorateException(
                                ErrorCode.NULL_VALUE_NOT_ALLOWED, "SET requires parameter name");
                    }
                    String name = textAt(a, 0).toLowerCase(Locale.ROOT);
                    String value = a[1] == null ? null : textAt(a, 1);
                    c.changeSetting(name, value, a[2] != null && booleanAt(a, 2));
                    return c.setting(name);
                });
    }

    private static QuorateException unknownSetting(String name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "unrecognized configuration parameter \"" + name + "\"");
    }

    private static void types(Registry registry) {
        registry.binding(
                "pg_typeof",
                signature -> {
                    long oid = signature.argumentTypes().getFirst().oid();
                    return (c, a) -> oid;
                });
        registry.function(
                "format_type",
                (c, a) -> {
                    if (a[0] == null) {
                        return null;
                    }
                    SqlType type = c.catalog().typeByOid(intAt(a, 0));
                    if (type == null) {
                        // Routines may also return trigger, or the rows of a view.
                        return longAt(a, 0) == 0
                                ? "-"
                                : Objects.requireNonNullElse(
                                        names(c).nameOf(SqlType.REGTYPE, longAt(a, 0)), "???");
                    }
                    if (Types.builtIn(intAt(a, 0)) == null) {
                        // A user's type, qualified as the search path requires.
                        String name = names(c).nameOf(SqlType.REGTYPE, longAt(a, 0));
                        return name == null || a[1] == null
                                ? name
                                : withModifier(name, longAt(a, 0), intAt(a, 1));
                    }
                    if (a[1] == null && type.sameTypeAs(SqlType.BPCHAR)) {
                        return "character";
                    }
                    if (a[1] != null && intAt(a, 1) < 0 && type.sameTypeAs(SqlType.BIT)) {
                        // Without quotes it would be bit(1).
                        return "\"bit\"";
                    }
                    // The name has a schema if a user's type hides this one.
                    String name =
                            Objects.requireNonNullElse(
                                    names(c).nameOf(SqlType.REGTYPE, type.oid()), "");
                    return name.substring(0, name.indexOf('.') + 1)
                            + type.withTypmod(a[1] == null ? -1 : intAt(a, 1)).format();
                });
        registry.function("to_regrole", (c, a) -> names(c).oidOf(SqlType.REGROLE, textAt(a, 0)));
        registry.function(
                "to_regnamespace", (c, a) -> names(c).oidOf(SqlType.REGNAMESPACE, textAt(a, 0)));
        registry.function(
                "to_regprocedure",
                (c, a) -> listedRoutine(names(c), SqlType.REGPROCEDURE, signature(textAt(a, 0))));
        registry.function(
                "to_regproc", (c, a) -> listedRoutine(names(c), SqlType.REGPROC, textAt(a, 0)));
        registry.function("to_regclass", (c, a) -> names(c).oidOf(SqlType.REGCLASS, textAt(a, 0)));
        registry.function("to_regtype", (c, a) -> names(c).oidOf(SqlType.REGTYPE, textAt(a, 0)));
        registry.function("pg_num_nulls", (c, a) -> countNulls(a));
        registry.function("pg_num_nonnulls", (c, a) -> a.length - countNulls(a));
        SizeFunctions.register(registry);
    }

    private static ObjectNames names(CallContext context) {
        return context.format().names();
    }

    private static long countNulls(@Nullable Object[] arguments) {
        long nulls = 0;
        for (Object argument : arguments) {
            nulls += argument == null ? 1 : 0;
        }
        return nulls;
    }

    private static void sequences(Registry registry) {
        registry.function("nextval_oid", (c, a) -> c.catalog().nextSequenceValue(longAt(a, 0)));
        registry.function("currval_oid", (c, a) -> c.catalog().currentSequenceValue(longAt(a, 0)));
        registry.function("lastval", (c, a) -> c.catalog().lastSequenceValue());
        registry.function(
                "setval_oid",
                (c, a) -> {
                    c.catalog().setSequenceValue(longAt(a, 0), longAt(a, 1), true);
                    return longAt(a, 1);
                });
        registry.function(
                "setval3_oid",
                (c, a) -> {
                    c.catalog().setSequenceValue(longAt(a, 0), longAt(a, 1), booleanAt(a, 2));
                    return longAt(a, 1);
                });
    }

    /// Version 4, variant 1 of RFC 9562.
    private static UUID randomUuid(CallContext context) {
        byte[] random = new byte[16];
        context.random().nextSecret(random);
        long high = 0;
        long low = 0;
        for (int i = 0; i < 8; i++) {
            high = high << 8 | random[i] & 0xff;
            low = low << 8 | random[i + 8] & 0xff;
        }
        return new UUID(high & ~0xf000L | 0x4000L, low & ~(3L << 62) | 1L << 63);
    }

    /// A cast to `regprocedure` also takes a bare name, as in earlier releases.
    private static String signature(String text) {
        if (!text.contains("(") || !text.strip().endsWith(")")) {
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION,
                    "expected a " + (text.contains("(") ? "right" : "left") + " parenthesis");
        }
        return text;
    }

    /// Adds a modifier to the name of an extension's type that takes one, or of an array of it.
    private static String withModifier(String name, long oid, int typmod) {
        SqlType type = Types.byOid((int) oid);
        if (type == null
                || typmod < 0
                || !ExtensionTypes.takesModifier(
                        Objects.requireNonNullElse(type.element(), type).oid())) {
            return name;
        }
        int end = type.isArray() ? name.lastIndexOf("[]") : name.length();
        return name.substring(0, end) + "(" + typmod + ")" + name.substring(end);
    }

    /// Finds a routine of `pg_proc`. A cast also finds the unlisted ones, because stored definitions may name them.
    private static @Nullable Long listedRoutine(ObjectNames names, SqlType regType, String name) {
        Long oid = names.oidOf(regType, name);
        return oid != null && names.listsRoutine(oid) ? oid : null;
    }
}
