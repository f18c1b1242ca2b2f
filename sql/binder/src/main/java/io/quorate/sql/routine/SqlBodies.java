package io.quorate.sql.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.stored.BuiltInNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The text of a routine in the language `sql`.
public final class SqlBodies {
    private SqlBodies() {}

    /// In characters.
    public static int length(RoutineDescriptor routine) {
        return routine.body() instanceof RoutineDescriptor.Standard standard
                ? standard.texts().stream().mapToInt(String::length).sum()
                : ((RoutineDescriptor.Source) routine.body()).text().length();
    }

    /// A string is parsed as a client's text, so it cannot contain bound SQL.
    public static List<ParsedStatement> parse(RoutineDescriptor routine) {
        return routine.body() instanceof RoutineDescriptor.Standard standard
                ? standard.texts().stream()
                        .map(text -> new ParsedStatement(parseStored(text), text, 0, text.length()))
                        .toList()
                : Parser.parseScript(((RoutineDescriptor.Source) routine.body()).text());
    }

    /// Parses a statement of an unquoted body. Users' types are oids there, so a plain name means a
    /// built-in type.
    public static Statement parseStored(String text) {
        return Trees.rewrite(
                Parser.parseStatement(text),
                node -> node instanceof TypeName type ? BuiltInNames.qualified(type) : node);
    }

    /// Whether the columns of a last statement can become the routine's result.
    ///
    /// @param columns null if it returns no rows
    public static boolean fitsResult(TypedRoutine routine, @Nullable List<OutputColumn> columns) {
        try {
            SqlResult _ = new SqlResult(routine, columns, (_, _) -> null);
            return true;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.INVALID_FUNCTION_DEFINITION) {
                throw error;
            }
            return false;
        }
    }
}
