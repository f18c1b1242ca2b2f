package io.quorate.sql.function.textsearch;

import static io.quorate.sql.function.registry.Args.textAt;
import static io.quorate.sql.function.textsearch.TsQueryFunctions.queryAt;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.textsearch.TsQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ts_rewrite`, with one rule or with those that a query returns.
public final class Rewriting {
    /// Null once the query is empty.
    private @Nullable QueryTree tree;

    private Rewriting(TsQuery query) {
        tree = QueryTree.of(query);
    }

    public static void register(Registry registry) {
        registry.function(
                "tsquery_rewrite", (c, a) -> byRule(queryAt(a, 0), queryAt(a, 1), queryAt(a, 2)));
        registry.function(
                "tsquery_rewrite_query", (c, a) -> byRules(queryAt(a, 0), textAt(a, 1), c));
    }

    private static TsQuery byRule(TsQuery query, TsQuery target, TsQuery substitute) {
        if (target.isEmpty()) {
            return query;
        }
        Rewriting rewriting = new Rewriting(query);
        rewriting.canonicalize();
        rewriting.apply(target, substitute);
        return rewriting.result();
    }

    private static TsQuery byRules(TsQuery query, String sql, CallContext context) {
        if (query.isEmpty()) {
            return query;
        }
        Rewriting rewriting = new Rewriting(query);
        rewriting.canonicalize();
        context.forEachRow(
                sql,
                List.of(TextSearchTypes.TSQUERY, TextSearchTypes.TSQUERY),
                "ts_rewrite query must return two tsquery columns",
                row -> {
                    if (row[0] instanceof TsQuery target && row[1] instanceof TsQuery substitute) {
                        rewriting.apply(target, substitute);
                        rewriting.canonicalize();
                    }
                });
        return rewriting.result();
    }

    private void canonicalize() {
        tree = tree == null ? null : tree.canonical();
    }

    private void apply(TsQuery target, TsQuery substitute) {
        QueryTree wanted = QueryTree.of(target);
        if (tree != null && wanted != null) {
            tree = tree.replace(wanted.canonical(), QueryTree.of(substitute));
        }
    }

    private TsQuery result() {
        return tree == null ? TsQuery.EMPTY : tree.toQuery();
    }
}
