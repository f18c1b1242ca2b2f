package io.quorate.sql.parse.cursor;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.SystemTime;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import org.jspecify.annotations.Nullable;

/// `AS OF SYSTEM TIME`. After a FROM clause it holds for the whole statement, so it is lifted out of the query.
public final class SystemTimes {
    private final Tokens tokens;
    private @Nullable Found found;

    private record Found(SystemTime time, int selectPosition) {}

    public SystemTimes(Tokens tokens) {
        this.tokens = tokens;
    }

    /// `of` alone could be an alias.
    public boolean atClause() {
        return tokens.at("as", "of") && tokens.peek(2).is("system") && tokens.peek(3).is("time");
    }

    public SystemTime clause() {
        int position = tokens.position();
        tokens.expect("as", "of");
        tokens.expect("system", "time");
        if (tokens.at(TokenKind.PARAMETER)) {
            Token token = tokens.next();
            int number = Token.fitsInt(token.text()) ? Integer.parseInt(token.text()) : 0;
            if (number == 0) {
                throw Tokens.refusal(
                        ErrorCode.UNDEFINED_PARAMETER,
                        "there is no parameter $" + token.text(),
                        token.position());
            }
            return new SystemTime("", number, position);
        }
        if (!tokens.at(TokenKind.STRING)
                && !tokens.at(TokenKind.INTEGER)
                && !tokens.at(TokenKind.DECIMAL)) {
            throw tokens.syntaxError()
                    .withHint("AS OF SYSTEM TIME takes a literal, such as '-10s', or a parameter.");
        }
        return new SystemTime(tokens.next().text(), 0, position);
    }

    /// Reads the clause if it follows the FROM clause of the SELECT at that position.
    public void acceptAfterFrom(int selectPosition) {
        if (atClause()) {
            SystemTime time = clause();
            if (found != null) {
                throw misplaced(time);
            }
            found = new Found(time, selectPosition);
        }
    }

    /// The statement just parsed, with its clause if it had one.
    public Statement around(Statement statement) {
        Found clause = found;
        found = null;
        if (clause == null) {
            return statement;
        }
        if (statement instanceof TableStatement.CreateTableAs create
                && !create.materializedView()) {
            Statement source = lifted(clause, create.source());
            return (Statement)
                    Trees.mapChildren(create, child -> child instanceof Query ? source : child);
        }
        return lifted(clause, statement);
    }

    private static Statement lifted(Found clause, Statement statement) {
        if (statement instanceof Query query
                && query.body() instanceof Query.Select select
                && select.position() == clause.selectPosition()
                && select.into() == null) {
            return new UtilityStatement.AsOf(clause.time(), query, query.position());
        }
        throw misplaced(clause.time());
    }

    private static QuorateException misplaced(SystemTime time) {
        return Tokens.refusal(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "AS OF SYSTEM TIME is allowed only in the outermost SELECT of a query or of CREATE TABLE AS",
                        time.position())
                .withHint("Use BEGIN AS OF SYSTEM TIME for other statements that read.");
    }
}
