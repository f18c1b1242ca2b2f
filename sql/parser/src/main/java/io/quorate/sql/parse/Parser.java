package io.quorate.sql.parse;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.OperatorCommand;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.TokenKind;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.parse.source.PasswordText;
import java.util.ArrayList;
import java.util.List;

/// Text to tree. All methods throw `QuorateException` with 42601 and a position where the text is
/// no
/// SQL, worded as PostgreSQL words it, and 54001 where it nests too deeply.
///
/// What is parsed is what PostgreSQL 15 parses. Whether it means something is decided later.
public final class Parser {
    private Parser() {}

    /// The text of a client: all statements between semicolons; none for a text of blanks, comments and semicolons.
    public static List<ParsedStatement> parseScript(String sql) {
        try {
            return statements(sql);
        } catch (QuorateException error) {
            throw PasswordText.redacted(error, sql);
        }
    }

    private static List<ParsedStatement> statements(String sql) {
        Tokens tokens = new Tokens(sql, true);
        Grammar grammar = new Grammar(tokens);
        List<ParsedStatement> statements = new ArrayList<>();
        while (true) {
            while (tokens.accept(";")) {
                tokens.forget();
            }
            if (tokens.at(TokenKind.END)) {
                tokens.forget();
                return statements;
            }
            int start = tokens.peek().start();
            Statement statement = statement(grammar);
            if (!tokens.at(";") && !tokens.at(TokenKind.END)) {
                throw tokens.syntaxError();
            }
            int end = tokens.previous().end();
            statements.add(new ParsedStatement(statement, tokens.source(start, end), start, end));
        }
    }

    /// Exactly one statement; a semicolon behind it does no harm.
    public static Statement parseStatement(String sql) {
        Grammar grammar = new Grammar(sql);
        Statement statement = statement(grammar);
        while (grammar.tokens.accept(";")) {
            grammar.tokens.forget();
        }
        return whole(grammar, statement);
    }

    /// An expression alone, such as a stored default.
    public static Expression parseExpression(String sql) {
        Grammar grammar = new Grammar(sql);
        return whole(grammar, grammar.tokens.parse(grammar.expressions::expression));
    }

    /// A type alone, such as the argument of `regtype`.
    public static TypeName parseType(String sql) {
        Grammar grammar = new Grammar(sql);
        return whole(grammar, grammar.types.type());
    }

    /// The name of a relation alone.
    public static QualifiedName parseName(String sql) {
        Grammar grammar = new Grammar(sql);
        return whole(grammar, grammar.names.qualified());
    }

    /// A routine's name with or without its parameters, such as the argument of `regprocedure`.
    public static RoutineCommand.Signature parseSignature(String sql) {
        Grammar grammar = new Grammar(sql);
        return whole(grammar, grammar.routines.signature());
    }

    /// Parses an operator with its operand types, such as `+(int, int)`.
    public static OperatorCommand.Target parseOperator(String sql) {
        Grammar grammar = new Grammar(sql);
        return whole(grammar, new OperatorStatements(grammar).operator());
    }

    private static Statement statement(Grammar grammar) {
        return grammar.tokens.parse(
                () -> grammar.systemTimes.around(grammar.statements.statement()));
    }

    private static <T> T whole(Grammar grammar, T result) {
        if (!grammar.tokens.at(TokenKind.END)) {
            throw grammar.tokens.syntaxError();
        }
        return result;
    }
}
