package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import org.jspecify.annotations.Nullable;

/// The functions of the extension `pgcrypto`.
public final class CryptoFunctions {
    private static final int RANDOM_BYTES_MAX = 1024;

    private CryptoFunctions() {}

    public static void register(Registry registry) {
        registry.function(
                "pg_digest",
                (c, a) ->
                        ByteSlice.wrap(
                                Digests.finish(Digests.named(Args.textAt(a, 1)), Bytes.at(a, 0))));
        registry.function(
                "pg_hmac",
                (c, a) ->
                        ByteSlice.wrap(
                                Digests.hmac(
                                        Digests.named(Args.textAt(a, 2)),
                                        Bytes.at(a, 1),
                                        Bytes.at(a, 0))));
        registry.function("pg_random_bytes", (c, a) -> random(c, Args.intAt(a, 0)));
        registry.function(
                "pg_gen_salt",
                (c, a) ->
                        PasswordHashes.salt(
                                c.random(),
                                Args.textAt(a, 0),
                                a.length > 1 ? Args.intAt(a, 1) : 0));
        registry.function(
                "pg_crypt", (c, a) -> PasswordHashes.crypt(c, Bytes.at(a, 0), Args.textAt(a, 1)));
        registry.function("pg_check_fipsmode", (c, a) -> false);
        registry.function("pg_encrypt", (c, a) -> encrypt("encrypt", a));
        registry.function("pg_encrypt_iv", (c, a) -> encrypt("encrypt_iv", a));
        registry.function("pg_decrypt", (c, a) -> decrypt("decrypt", a));
        registry.function("pg_decrypt_iv", (c, a) -> decrypt("decrypt_iv", a));
        PgpFunctions.register(registry);
    }

    private static ByteSlice random(CallContext context, int count) {
        if (count < 1 || count > RANDOM_BYTES_MAX) {
            throw CryptoFailure.RANDOM_LENGTH.error();
        }
        return ByteSlice.wrap(Bytes.random(context.random(), count));
    }

    private static ByteSlice encrypt(String function, @Nullable Object[] a) {
        return ByteSlice.wrap(cipher(a).encrypt(function, Bytes.at(a, 0), Bytes.at(a, 1), iv(a)));
    }

    private static ByteSlice decrypt(String function, @Nullable Object[] a) {
        return cipher(a).decrypt(function, Bytes.at(a, 0), Bytes.at(a, 1), iv(a));
    }

    private static RawCipher cipher(@Nullable Object[] arguments) {
        return RawCipher.named(Args.textAt(arguments, arguments.length - 1));
    }

    private static byte[] iv(@Nullable Object[] arguments) {
        return arguments.length > 3 ? Bytes.at(arguments, 2) : new byte[0];
    }
}
