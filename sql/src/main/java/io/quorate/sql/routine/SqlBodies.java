package io.quorate.sql.routine;

import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.parse.ParsedStatement;
import io.quorate.sql.parse.Parser;
import java.util.List;

/// The text of a routine in the language `sql`.
public final class SqlBodies {
    private SqlBodies() {}

    /// In characters.
    public static int length(RoutineDescriptor routine) {
        return routine.body() instanceof RoutineDescriptor.Standard standard
                ? standard.statements().stream().mapToInt(String::length).sum()
                : ((RoutineDescriptor.Source) routine.body()).text().length();
    }

    /// A string is parsed as a client's text, so it cannot contain bound SQL.
    public static List<ParsedStatement> parse(RoutineDescriptor routine) {
        return routine.body() instanceof RoutineDescriptor.Standard standard
                ? standard.statements().stream()
                        .map(text ->
                                new ParsedStatement(
                                        Parser.parseStatement(text), text, 0, text.length()))
                        .toList()
                : Parser.parseScript(((RoutineDescriptor.Source) routine.body()).text());
    }
}
