package io.quorate.sql.function.textanalysis;

import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.present;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.textsearch.token.DocumentParser;
import io.quorate.sql.textsearch.token.TokenType;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that show what the parser and the dictionaries do.
final class Inspection {
    private static final SqlType DICTIONARY_ARRAY =
            Objects.requireNonNull(SqlType.arrayOf(SqlType.REGDICTIONARY));

    private Inspection() {}

    static void register(Registry registry) {
        registry.function(
                "ts_token_type",
                (c, a) -> {
                    requireParser(present(a, 0));
                    return Arrays.stream(TokenType.values())
                            .map(type ->
                                    List.of(id(type), text(type.alias()), text(type.description())))
                            .iterator();
                });
        registry.function(
                "ts_parse",
                (c, a) -> {
                    requireParser(present(a, 0));
                    return tokens(textAt(a, 1), (type, token) -> List.of(id(type), text(token)));
                });
        registry.binding(
                "unaccent_dict",
                call -> (_, a) -> firstLexeme(dictionary(longAt(a, 0), call), textAt(a, 1)));
        registry.binding(
                "ts_lexize",
                call -> (_, a) -> lexemes(dictionary(longAt(a, 0), call), textAt(a, 1)));
    }

    /// Each dictionary is shown the token itself, also after a filter.
    static Iterator<?> debug(Configuration configuration, String document) {
        return tokens(
                document,
                (type, token) -> {
                    List<Dictionary> dictionaries = configuration.dictionaries(type);
                    Dictionary chosen =
                            dictionaries.stream()
                                    .filter(each -> lexemes(each, token) != null)
                                    .findFirst()
                                    .orElse(
                                            dictionaries.isEmpty()
                                                    ? null
                                                    : dictionaries.getFirst());
                    List<Long> oids = dictionaries.stream().map(Dictionary::oid).toList();
                    return List.of(
                            text(type.alias()),
                            text(type.description()),
                            text(token),
                            new TypedDatum(
                                    DICTIONARY_ARRAY, SqlArray.of(SqlType.REGDICTIONARY, oids)),
                            new TypedDatum(
                                    SqlType.REGDICTIONARY,
                                    chosen == null ? null : (Long) chosen.oid()),
                            new TypedDatum(
                                    SqlType.TEXT_ARRAY,
                                    chosen == null ? null : lexemes(chosen, token)));
                });
    }

    private static Iterator<?> tokens(
            String document, BiFunction<TokenType, String, List<TypedDatum>> row) {
        DocumentParser parser = new DocumentParser(document);
        return Stream.iterate(parser, DocumentParser::next, same -> same)
                .map(at -> row.apply(at.type(), at.text()))
                .iterator();
    }

    /// Null for a token that a filter leaves unchanged.
    private static @Nullable SqlArray lexemes(Dictionary dictionary, String token) {
        String lexeme = dictionary.lexize(token);
        if (dictionary.isFilter()) {
            return lexeme.equals(token) ? null : SqlArray.of(SqlType.TEXT, List.of(lexeme));
        }
        return SqlArray.of(SqlType.TEXT, lexeme.isEmpty() ? List.of() : List.of(lexeme));
    }

    /// `unaccent` takes any dictionary, and returns a stop word as it is.
    private static String firstLexeme(Dictionary dictionary, String text) {
        String lexeme = dictionary.lexize(text);
        return lexeme.isEmpty() && !dictionary.isFilter() ? text : lexeme;
    }

    private static Dictionary dictionary(long oid, Signature call) {
        Dictionary dictionary = BuiltIns.dictionary(oid);
        if (dictionary == null) {
            throw Configurations.missing("dictionary", oid);
        }
        return dictionary.with(AnalysisFunctions.stemmingOf(call));
    }

    /// @param parser its oid or its name
    private static void requireParser(Object parser) {
        if (parser instanceof Long oid && oid != BuiltIns.PARSER_OID) {
            throw Configurations.missing("parser", oid);
        }
        if (parser instanceof String name
                && !name.matches(
                        "\\s*(((?i:pg_catalog)|\"pg_catalog\")\\.)?((?i:default)|\"default\")\\s*")) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "text search parser \"" + name + "\" does not exist");
        }
    }

    private static TypedDatum id(TokenType type) {
        return new TypedDatum(SqlType.INT4, (long) type.id());
    }

    private static TypedDatum text(String value) {
        return new TypedDatum(SqlType.TEXT, value);
    }
}
