package io.quorate.sql.session.prepared;

import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `SELECT … INTO t`, which is a CREATE TABLE AS.
public final class SelectInto {
    private SelectInto() {}

    /// Returns any other statement as it is.
    public static Statement asCreateTable(Statement statement) {
        if (!(statement instanceof Query query)) {
            return statement;
        }
        Query.Into into = intoOf(query);
        return into == null
                ? statement
                : new TableStatement.CreateTableAs(
                        false,
                        into.persistence(),
                        false,
                        into.table(),
                        List.of(),
                        null,
                        List.of(),
                        TableStatement.OnCommit.NONE,
                        null,
                        withoutInto(query),
                        true,
                        query.position());
    }

    private static Query withoutInto(Query query) {
        return switch (query.body()) {
            case Query.Select select -> query.withBody(select.withoutInto());
            case Query.SetOperation operation ->
                    query.withBody(
                            new Query.SetOperation(
                                    operation.kind(),
                                    operation.all(),
                                    withoutInto(operation.left()),
                                    operation.right(),
                                    operation.position()));
            default -> query;
        };
    }

    /// The INTO of the first SELECT of a query, where the grammar has it.
    private static Query.@Nullable Into intoOf(Query query) {
        return switch (query.body()) {
            case Query.Select select -> select.into();
            case Query.SetOperation operation -> intoOf(operation.left());
            default -> null;
        };
    }
}
