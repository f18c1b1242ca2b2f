package io.quorate.sql.function.text;

import static io.quorate.sql.function.registry.Args.bytesAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;

/// Conversion between character encodings, and their names.
final class EncodingFunctions {
    private EncodingFunctions() {}

    static void register(Registry registry) {
        registry.function(
                "pg_convert_to", (c, a) -> named(textAt(a, 1), "destination").encode(textAt(a, 0)));
        registry.function(
                "pg_convert_from", (c, a) -> named(textAt(a, 1), "source").decode(bytesAt(a, 0)));
        registry.function(
                "pg_convert",
                (c, a) ->
                        convert(
                                bytesAt(a, 0),
                                named(textAt(a, 1), "source"),
                                named(textAt(a, 2), "destination")));
        registry.function(
                "PG_encoding_to_char",
                (c, a) -> {
                    CharacterEncoding encoding = CharacterEncoding.find(longAt(a, 0));
                    return encoding == null ? "" : encoding.name();
                });
        registry.function(
                "PG_char_to_encoding",
                (c, a) -> {
                    CharacterEncoding encoding = CharacterEncoding.find(textAt(a, 0));
                    return encoding == null ? -1L : (long) encoding.number();
                });
        registry.function(
                "pg_encoding_max_length",
                (c, a) -> {
                    CharacterEncoding encoding = CharacterEncoding.find(longAt(a, 0));
                    return encoding == null ? null : Long.valueOf(encoding.characterBytesMax());
                });
    }

    private static ByteSlice convert(
            ByteSlice bytes, CharacterEncoding from, CharacterEncoding to) {
        // SQL_ASCII stands for the encoding of the other side.
        CharacterEncoding source = from == CharacterEncoding.SQL_ASCII ? to : from;
        return (to == CharacterEncoding.SQL_ASCII ? source : to).encode(source.decode(bytes));
    }

    private static CharacterEncoding named(String name, String side) {
        CharacterEncoding encoding = CharacterEncoding.find(name);
        if (encoding == null) {
            throw FunctionErrors.invalidParameter(
                    "invalid " + side + " encoding name \"" + name + "\"");
        }
        return encoding.requireSupported();
    }
}
