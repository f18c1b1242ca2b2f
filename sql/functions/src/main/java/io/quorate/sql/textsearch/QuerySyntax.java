package io.quorate.sql.textsearch;

import io.quorate.sql.textsearch.QueryNormalizer.Part;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQueryText;

/// The four ways to make a `tsquery` of a text.
public enum QuerySyntax {
    /// The operators of `tsquery` between words.
    OPERATORS("to_tsquery"),
    /// All the words.
    PLAIN("plainto_tsquery"),
    /// The words in their order.
    PHRASE("phraseto_tsquery"),
    WEB_SEARCH("websearch_to_tsquery");

    private final String functionName;

    QuerySyntax(String functionName) {
        this.functionName = functionName;
    }

    public String functionName() {
        return functionName;
    }

    public TsQuery parse(String text, Configuration configuration, Analyzer.Notices notices) {
        QueryNormalizer normalizer =
                new QueryNormalizer(
                        configuration, notices, this == PLAIN ? Operator.AND : Operator.PHRASE);
        Part query =
                switch (this) {
                    case OPERATORS -> TsQueryText.parse(text, normalizer);
                    case PLAIN, PHRASE ->
                            text.isEmpty() ? null : normalizer.operand(text, 0, false);
                    case WEB_SEARCH -> new WebSearch(text, normalizer).parse();
                };
        if (query == null) {
            notices.send(
                    "00000", "text-search query doesn't contain lexemes: \"" + text + "\"", null);
            return TsQuery.EMPTY;
        }
        if (query.node() == null) {
            notices.send(
                    "00000",
                    "text-search query contains only stop words or doesn't contain lexemes, ignored",
                    null);
        }
        return TsQuery.of(query.node());
    }
}
