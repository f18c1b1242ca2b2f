package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Finds the end of the SQL inside a command, and has the SQL parser read it.
final class Fragments {
    private final Source source;

    Fragments(Source source) {
        this.source = source;
    }

    /// An expression up to one of these words outside brackets, which is left to the caller.
    Fragment.Value value(String... ends) {
        return valueOf(textUpTo("expression", ends));
    }

    Fragment.Value valueOf(String text) {
        return new Fragment.Value(source.nextFragment(), text, source.names(), select(text), false);
    }

    Fragment.Sql statement(String... ends) {
        return statementOf(textUpTo("SQL statement", ends));
    }

    Fragment.Sql statementOf(String text) {
        Statement tree = Parser.parseStatement(text);
        if (BodyRunner.needsSession(tree)) {
            source.noteSessionUse();
        }
        return new Fragment.Sql(source.nextFragment(), text, source.names(), tree);
    }

    /// A query, or `EXECUTE text [USING values]`.
    Command.Rows rows(String end) {
        if (!source.accept("execute")) {
            return new Command.Written(statement(end));
        }
        Fragment text = value("using", end);
        return new Command.Dynamic(text, source.accept("using") ? values(",", end) : List.of());
    }

    /// Expressions between commas.
    ///
    /// @param ends include the comma
    List<Fragment> values(String... ends) {
        List<Fragment> values = new ArrayList<>();
        do {
            values.add(value(ends));
        } while (source.accept(","));
        return values;
    }

    /// Whether a variable, or a part of one, is about to be assigned to.
    boolean atAssignment() {
        List<String> name = source.peekName();
        if (name.isEmpty()) {
            return false;
        }
        Token after = source.peek(2 * name.size() - 1);
        return after.is(":=") || after.is("=") || after.is("[");
    }

    Command assignment(int line) {
        int start = source.peek().start();
        List<String> name = source.dottedName();
        int known = name.size();
        while (known > 1 && source.names().find(name.subList(0, known)) == null) {
            known--;
        }
        List<String> variable = name.subList(0, known);
        Names.Found target = source.target(source.names().find(variable) == null ? name : variable);
        List<Expression.Accessor> path = new ArrayList<>();
        name.subList(known, name.size())
                .forEach(field -> path.add(new Expression.Accessor.Field(field, 0)));
        if (source.at("[")) {
            if (!(Parser.parseExpression("x" + textUpTo("expression", ":=", "="))
                    instanceof Expression.Indirection subscripts)) {
                throw source.error("syntax error");
            }
            path.addAll(subscripts.accessors());
        }
        source.next();
        Query value = select(textUpTo("expression", ";"));
        String text = source.text(start, source.previous().end());
        source.next();
        return new Command.Assign(
                line,
                target,
                path.isEmpty()
                        ? new Fragment.Value(
                                source.nextFragment(), text, source.names(), value, true)
                        : new Fragment.Part(
                                source.nextFragment(),
                                text,
                                source.names(),
                                new Expression.ColumnReference(variable, 1),
                                new DataStatement.Target(new Name(variable.getLast(), 1), path),
                                asExpression(value)));
    }

    private static Expression asExpression(Query query) {
        return query.isPlain()
                        && query.body() instanceof Query.Select select
                        && select.items().size() == 1
                        && select.from().isEmpty()
                        && select.where() == null
                        && select.groupBy() == null
                        && select.having() == null
                ? select.items().getFirst().expression()
                : new Compound.ScalarQuery(query, query.position());
    }

    private static Query select(String text) {
        if (Parser.parseStatement("SELECT " + text) instanceof Query query) {
            return query;
        }
        throw new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED, "AS OF SYSTEM TIME is not allowed in a function");
    }

    /// A statement of SQL with its semicolon. Its INTO clause is replaced by blanks.
    Command sqlCommand(int line) {
        int start = source.peek().start();
        boolean definesRoutine = atRoutineDefinition();
        Command.Into into = null;
        int intoStart = 0;
        int intoEnd = 0;
        int depth = 0;
        for (Token last = null; depth > 0 || !source.at(";"); last = source.previous()) {
            if (source.peek().kind() == TokenKind.END) {
                throw source.error("unexpected end of function definition");
            }
            if (source.at("into")
                    && !(last != null
                            && (last.is("insert")
                                    || last.is("merge")
                                    || last.is(".")
                                    || last.is("as")))) {
                if (into != null) {
                    throw source.error("INTO specified more than once");
                }
                intoStart = source.next().start();
                into = into();
                intoEnd = source.peek().start();
                continue;
            }
            if (source.at("(") || (definesRoutine && source.atAny("begin", "case"))) {
                depth++;
            } else if (depth > 0 && (source.at(")") || (definesRoutine && source.at("end")))) {
                depth--;
            }
            source.next();
        }
        int end = source.next().start();
        String text =
                into == null
                        ? source.text(start, end)
                        : source.text(start, intoStart)
                                + " ".repeat(intoEnd - intoStart)
                                + source.text(intoEnd, end);
        return new Command.Run(line, statementOf(text.stripTrailing()), into);
    }

    /// Its body may be `BEGIN ATOMIC`, with semicolons inside.
    private boolean atRoutineDefinition() {
        Token kind = source.peek(source.peek(1).is("or") ? 3 : 1);
        return source.at("create") && (kind.is("function") || kind.is("procedure"));
    }

    /// After the word INTO.
    Command.Into into() {
        boolean isStrict = source.accept("strict");
        return new Command.Into(source.targets(), isStrict);
    }

    /// @param what as an error calls it
    String textUpTo(String what, String... ends) {
        int start = source.peek().start();
        int depth = 0;
        while (depth > 0 || !source.atAny(ends)) {
            if (source.atAny("(", "[")) {
                depth++;
            } else if (source.atAny(")", "]") && --depth < 0) {
                throw source.error("mismatched parentheses");
            } else if (source.at(";") || source.peek().kind() == TokenKind.END) {
                throw depth > 0
                        ? source.error("mismatched parentheses")
                        : Source.refusal(
                                "missing \""
                                        + ends[ends.length - 1].toUpperCase(Locale.ROOT)
                                        + "\" at end of SQL "
                                        + (what.equals("expression") ? what : "statement"));
            }
            source.next();
        }
        if (source.peek().start() == start) {
            throw source.error("missing " + what);
        }
        return source.text(start, source.previous().end());
    }
}
