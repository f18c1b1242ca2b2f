package io.quorate.sql.plpgsql.syntax;

import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;

/// SQL inside a body.
public sealed interface Fragment {
    /// From 0, unique in the program.
    int id();

    String text();

    Names names();

    record Sql(int id, String text, Names names, Statement tree) implements Fragment {}

    /// @param text for an assignment, all of it
    record Value(int id, String text, Names names, Query query, boolean isAssignment)
            implements Fragment {}

    /// The value of a variable after an assignment to an element or a field of a field.
    record Part(
            int id,
            String text,
            Names names,
            Expression variable,
            DataStatement.Target part,
            Expression value)
            implements Fragment {}
}
