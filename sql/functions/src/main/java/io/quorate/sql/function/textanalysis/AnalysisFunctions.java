package io.quorate.sql.function.textanalysis;

import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.present;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonPiece;
import io.quorate.sql.textsearch.Analyzer;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.QuerySyntax;
import io.quorate.sql.textsearch.Stemming;
import io.quorate.sql.textsearch.Vectorizer;
import io.quorate.sql.textsearch.headline.Headline;
import io.quorate.sql.textsearch.headline.HeadlineOptions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.textsearch.Matcher;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The functions that make vectors, queries and headlines of text and JSON.
public final class AnalysisFunctions {
    private AnalysisFunctions() {}

    @FunctionalInterface
    private interface Configured {
        /// @param arguments without the configuration
        Object call(CallContext context, Configuration configuration, @Nullable Object[] arguments);
    }

    public static void register(Registry registry) {
        configured(registry, "to_tsvector", (c, config, a) -> vector(c, config, textAt(a, 0)));
        configured(registry, "json_to_tsvector", AnalysisFunctions::jsonVector);
        for (QuerySyntax syntax : QuerySyntax.values()) {
            configured(
                    registry,
                    syntax.functionName(),
                    (c, config, a) -> syntax.parse(textAt(a, 0), config, c::notice));
        }

        headlines(
                registry, "ts_headline", (document, headline) -> headline.apply((String) document));
        headlines(
                registry,
                "ts_headline_json",
                (document, headline) ->
                        JsonTexts.replace(JsonPiece.parse((String) document), headline));
        headlines(
                registry,
                "ts_headline_jsonb",
                (document, headline) -> JsonTexts.replace((Json) document, headline));
        configured(
                registry,
                "ts_match_tq",
                (c, config, a) ->
                        Matcher.matches((TsQuery) present(a, 1), vector(c, config, textAt(a, 0))));
        configured(
                registry,
                "ts_match_tt",
                (c, config, a) ->
                        Matcher.matches(
                                QuerySyntax.PLAIN.parse(textAt(a, 1), config, c::notice),
                                vector(c, config, textAt(a, 0))));
        configured(registry, "get_current_ts_config", (c, config, a) -> config.oid());
        configured(registry, "ts_debug", (c, config, a) -> Inspection.debug(config, textAt(a, 0)));
        Inspection.register(registry);
    }

    /// For the overloads with a configuration as their first argument, and those that use the default.
    private static void configured(Registry registry, String name, Configured function) {
        registry.binding(name, signature -> configured(signature, function));
    }

    private static Implementation configured(Signature signature, Configured function) {
        UnaryOperator<Configuration> stems = BuiltIns.edition(stemmingOf(signature));
        return signature.argumentTypes().stream().anyMatch(SqlType.REGCONFIG::sameTypeAs)
                ? (c, a) ->
                        function.call(
                                c,
                                stems.apply(Configurations.byOid(c, longAt(a, 0))),
                                Arrays.copyOfRange(a, 1, a.length))
                : (c, a) -> function.call(c, stems.apply(Configurations.current(c)), a);
    }

    /// @param ofTexts replaces each text of a document by its headline
    private static void headlines(
            Registry registry,
            String name,
            BiFunction<Object, UnaryOperator<String>, Object> ofTexts) {
        registry.binding(
                name,
                call ->
                        configured(
                                call,
                                (c, config, a) ->
                                        ofTexts.apply(
                                                present(a, 0),
                                                headline(
                                                        c, config, a, call.revision().isNewer()))));
    }

    static Stemming stemmingOf(Signature call) {
        return new Stemming(call.revision().isNewer(), call.revision().isExact());
    }

    private static TsVector vector(CallContext context, Configuration configuration, String text) {
        Vectorizer vectorizer = new Vectorizer(configuration, context::notice);
        vectorizer.add(text);
        return vectorizer.build();
    }

    private static TsVector jsonVector(
            CallContext context, Configuration configuration, @Nullable Object[] arguments) {
        Vectorizer vectorizer = new Vectorizer(configuration, context::notice);
        JsonTexts texts =
                arguments.length > 1
                        ? JsonTexts.selectedBy((Json) present(arguments, 1))
                        : JsonTexts.STRINGS;
        if (arguments[0] instanceof Json binary) {
            texts.forEach(binary, vectorizer::addApart);
        } else {
            texts.forEach(JsonPiece.parse(textAt(arguments, 0)), vectorizer::addApart);
        }
        return vectorizer.build();
    }

    private static UnaryOperator<String> headline(
            CallContext context,
            Configuration configuration,
            @Nullable Object[] arguments,
            boolean hasNewerCovers) {
        Headline headline =
                new Headline(
                        (TsQuery) present(arguments, 1),
                        arguments.length > 2
                                ? HeadlineOptions.parse(textAt(arguments, 2))
                                : HeadlineOptions.DEFAULT,
                        hasNewerCovers);
        Analyzer analyzer = new Analyzer(configuration, context::notice);
        return document -> headline.of(document, analyzer);
    }
}
