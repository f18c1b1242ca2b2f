package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The PGP functions of `pgcrypto`.
final class PgpFunctions {
    private PgpFunctions() {}

    static void register(Registry registry) {
        registry.function("pgp_sym_encrypt", PgpFunctions::encryptWithPassword);
        registry.function("pgp_pub_encrypt", PgpFunctions::encryptWithPublicKey);
        registry.function("pgp_sym_decrypt_text", (c, a) -> decryptWithPassword(a, true));
        registry.function("pgp_sym_decrypt_bytea", (c, a) -> decryptWithPassword(a, false));
        registry.function("pgp_pub_decrypt_text", (c, a) -> decryptWithSecretKey(a, true));
        registry.function("pgp_pub_decrypt_bytea", (c, a) -> decryptWithSecretKey(a, false));
        registry.function("pgp_key_id_w", (c, a) -> PgpKeys.idIn(Args.bytesAt(a, 0)));
        registry.function(
                "pg_armor", (c, a) -> Armor.encode(Args.bytesAt(a, 0), texts(a, 1), texts(a, 2)));
        registry.function("pg_dearmor", (c, a) -> new Armor(Args.textAt(a, 0)).data());
        registry.function("pgp_armor_headers", (c, a) -> new Armor(Args.textAt(a, 0)).headers());
    }

    private static ByteSlice encryptWithPassword(CallContext context, @Nullable Object[] a) {
        PgpOptions options = options(a, 2);
        return new PgpEncryption(options, context.random())
                .withPassword(plaintext(a, options), a[0] instanceof String, password(a));
    }

    private static ByteSlice encryptWithPublicKey(CallContext context, @Nullable Object[] a) {
        PgpOptions options = options(a, 2);
        PgpSubkey key = PgpKeys.publicSubkey(Args.bytesAt(a, 1));
        return new PgpEncryption(options, context.random())
                .withPublicKey(plaintext(a, options), a[0] instanceof String, key);
    }

    private static Object decryptWithPassword(@Nullable Object[] a, boolean asText) {
        PgpOptions options = options(a, 2);
        return decrypt(PgpDecryption.withPassword(password(a)), a, asText, options);
    }

    private static Object decryptWithSecretKey(@Nullable Object[] a, boolean asText) {
        PgpOptions options = options(a, 3);
        PgpSubkey key =
                PgpKeys.secretSubkey(Args.bytesAt(a, 1), a.length > 2 ? Bytes.at(a, 2) : null);
        return decrypt(PgpDecryption.withSecretKey(key), a, asText, options);
    }

    private static Object decrypt(
            PgpDecryption decryption, @Nullable Object[] a, boolean asText, PgpOptions options) {
        ByteSlice data = decryption.decrypt(Args.bytesAt(a, 0), asText, options);
        if (!asText) {
            return data;
        }
        String text = CharacterEncoding.UTF8.decode(data);
        return options.convertsCrlf ? text.replace("\r\n", "\n") : text;
    }

    private static byte[] plaintext(@Nullable Object[] arguments, PgpOptions options) {
        return options.convertsCrlf && arguments[0] instanceof String text
                ? text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8)
                : Bytes.at(arguments, 0);
    }

    private static byte[] password(@Nullable Object[] arguments) {
        byte[] password = Bytes.at(arguments, 1);
        if (password.length == 0) {
            throw CryptoFailure.ILLEGAL_ARGUMENT.error();
        }
        return password;
    }

    private static PgpOptions options(@Nullable Object[] arguments, int index) {
        return new PgpOptions(index < arguments.length ? Args.textAt(arguments, index) : "");
    }

    private static SqlArray texts(@Nullable Object[] arguments, int index) {
        return index < arguments.length
                ? Args.arrayAt(arguments, index)
                : SqlArray.empty(SqlType.TEXT);
    }
}
