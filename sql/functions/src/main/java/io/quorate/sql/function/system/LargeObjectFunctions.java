package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.bytesAt;
import static io.quorate.sql.function.registry.Args.longAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.LargeObjectCalls;
import io.quorate.sql.function.registry.Registry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions on large objects.
public final class LargeObjectFunctions {
    private static final long INV_WRITE = 0x20000;
    private static final long INV_READ = 0x40000;

    private static final int SEEK_SET = 0;
    private static final int SEEK_CUR = 1;
    private static final int SEEK_END = 2;

    private LargeObjectFunctions() {}

    public static void register(Registry registry) {
        registerByOid(registry);
        registerByDescriptor(registry);
        for (String name : List.of("lo_import", "lo_export")) {
            registry.function(
                    name,
                    (c, a) -> {
                        throw new QuorateException(
                                        ErrorCode.FEATURE_NOT_SUPPORTED,
                                        name + " with a file of the server is not supported")
                                .withHint(
                                        "Use psql's \\"
                                                + name
                                                + ", or your driver's large object API.");
                    });
        }
    }

    private static void registerByOid(Registry registry) {
        registry.function("lo_creat", (c, a) -> c.largeObjects().create(0, ByteSlice.EMPTY));
        registry.function(
                "lo_create", (c, a) -> c.largeObjects().create(longAt(a, 0), ByteSlice.EMPTY));
        registry.function(
                "lo_from_bytea", (c, a) -> c.largeObjects().create(longAt(a, 0), bytesAt(a, 1)));
        registry.function(
                "lo_unlink",
                (c, a) -> {
                    c.largeObjects().unlink(longAt(a, 0));
                    return 1L;
                });
        registry.function(
                "lo_get", (c, a) -> c.largeObjects().get(longAt(a, 0), 0, Integer.MAX_VALUE));
        registry.function(
                "lo_get_fragment",
                (c, a) -> {
                    if (longAt(a, 2) < 0) {
                        throw invalid("requested length cannot be negative");
                    }
                    return c.largeObjects().get(longAt(a, 0), longAt(a, 1), (int) longAt(a, 2));
                });
        registry.function(
                "lo_put",
                (c, a) -> {
                    c.largeObjects().put(longAt(a, 0), longAt(a, 1), bytesAt(a, 2));
                    return "";
                });
    }

    private static void registerByDescriptor(Registry registry) {
        registry.function(
                "lo_open", (c, a) -> c.largeObjects().open(longAt(a, 0), isWritable(longAt(a, 1))));
        registry.function(
                "lo_close",
                (c, a) -> {
                    c.largeObjects().close(longAt(a, 0));
                    return 0L;
                });
        registry.function(
                "loread",
                (c, a) -> c.largeObjects().read(longAt(a, 0), (int) Math.max(0, longAt(a, 1))));
        registry.function(
                "lowrite",
                (c, a) -> {
                    c.largeObjects().write(longAt(a, 0), bytesAt(a, 1));
                    return (long) bytesAt(a, 1).length();
                });
        registry.function("lo_lseek64", LargeObjectFunctions::seek);
        registry.function("lo_lseek", (c, a) -> narrowed(seek(c, a), "lo_lseek", longAt(a, 0)));
        registry.function("lo_tell64", (c, a) -> c.largeObjects().position(longAt(a, 0)));
        registry.function(
                "lo_tell",
                (c, a) ->
                        narrowed(c.largeObjects().position(longAt(a, 0)), "lo_tell", longAt(a, 0)));
        for (String name : List.of("lo_truncate", "lo_truncate64")) {
            registry.function(
                    name,
                    (c, a) -> {
                        c.largeObjects().truncate(longAt(a, 0), longAt(a, 1));
                        return 0L;
                    });
        }
    }

    private static boolean isWritable(long mode) {
        if ((mode & (INV_READ | INV_WRITE)) == 0) {
            throw invalid("invalid flags for opening a large object: " + mode);
        }
        return (mode & INV_WRITE) != 0;
    }

    private static long seek(CallContext context, @Nullable Object[] arguments) {
        LargeObjectCalls objects = context.largeObjects();
        long descriptor = longAt(arguments, 0);
        long current = objects.position(descriptor);
        int whence = (int) longAt(arguments, 2);
        long origin =
                switch (whence) {
                    case SEEK_SET -> 0;
                    case SEEK_CUR -> current;
                    case SEEK_END -> objects.size(descriptor);
                    default -> throw invalid("invalid whence setting: " + whence);
                };
        long target = origin + longAt(arguments, 1);
        objects.seek(descriptor, target);
        return target;
    }

    private static long narrowed(long position, String function, long descriptor) {
        if (position > Integer.MAX_VALUE) {
            throw new QuorateException(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                    function + " result out of range for large-object descriptor " + descriptor);
        }
        return position;
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
