package io.quorate.sql.parse.cursor;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/// The tokens of one text as the parsers look at them: a cursor with any lookahead, and the two
/// errors of syntax. Keywords and symbols are asked for by their text, so that the parsers read
/// like
/// the grammar.
public final class Tokens {
    /// How deep the parsers may call themselves; brackets around a query take two levels. This fits the launcher's stack of
    /// 8 MiB. On a smaller one, an overflow ends in the same error.
    public static final int DEPTH_MAX = 5_000;

    /// How high a tree may grow: besides nesting, one level for each operator of a chain like
    /// `a || b || c`. Whoever walks the tree may do so recursively.
    private static final int HEIGHT_MAX = 5_000;

    /// A token, until it is forgotten.
    private static final long TOKEN_BYTES = 40;

    // What a token adds to the syntax tree.
    private static final long PUNCTUATION_BYTES = 8;
    private static final long NODE_BYTES = 80;

    /// A longer statement can be cancelled while it is parsed.
    private static final int UNCHECKED_TOKENS = 1_000;

    private final String source;
    private final boolean isSent;
    private final Lexer lexer;
    private final List<Token> read = new ArrayList<>();
    private int at;
    private int depth;
    private int halfReadAt = -1;
    private int halfReadTokens;

    /// By depth: the height of the tree read so far at that depth.
    private int[] heights = new int[16];

    /// @param isSent whether the source is the text of a client
    public Tokens(String source, boolean isSent) {
        this.source = source;
        this.isSent = isSent;
        this.lexer = new Lexer(source);
    }

    public Token peek() {
        return peek(0);
    }

    /// The token `ahead` of the current one.
    public Token peek(int ahead) {
        while (at + ahead >= read.size()) {
            Token token = lexer.next();
            if (isSent) {
                StatementMemory.addToSyntax(TOKEN_BYTES + treeBytes(token));
                if (read.size() >= UNCHECKED_TOKENS) {
                    Cancellation.step();
                }
            }
            read.add(token);
        }
        return read.get(at + ahead);
    }

    private static long treeBytes(Token token) {
        return token.is(",") || token.is("(") || token.is(")")
                ? PUNCTUATION_BYTES
                : NODE_BYTES + 2L * (token.end() - token.start());
    }

    public Token next() {
        Token token = peek();
        at++;
        return token;
    }

    /// The token before the current one.
    public Token previous() {
        return read.get(at - 1);
    }

    /// Lets go of the tokens before the current one; [#previous()] has none then.
    public void forget() {
        heights[0] = 0;
        halfReadAt = -1;
        if (isSent) {
            StatementMemory.addToSyntax(-TOKEN_BYTES * at);
        }
        read.subList(0, at).clear();
        at = 0;
    }

    public String source(int start, int end) {
        return source.substring(start, end);
    }

    public String source() {
        return source;
    }

    /// Where a literal begins in the text of a client, or [Expression#NOT_SENT].
    public int sentStart(Token token) {
        return isSent ? token.start() : Expression.NOT_SENT;
    }

    public boolean at(String first) {
        return peek().is(first);
    }

    public boolean at(String first, String second) {
        if (!at(first)) {
            return false;
        }
        boolean there = peek(1).is(second);
        if (!there && !isOneWord(first, second)) {
            halfRead(1);
        }
        return there;
    }

    /// Whether PostgreSQL's lexer looks at the second word before it makes a token of the first.
    private static boolean isOneWord(String first, String second) {
        return first.equals("nulls")
                || (first.equals("with") && (second.equals("time") || second.equals("ordinality")));
    }

    public boolean at(TokenKind kind) {
        return peek().kind() == kind;
    }

    public boolean atAny(String... choices) {
        for (String choice : choices) {
            if (at(choice)) {
                return true;
            }
        }
        return false;
    }

    /// Whether the current token is this word, whether or not it is a keyword of PostgreSQL.
    public boolean atWord(String word) {
        return atWord(0, word);
    }

    public boolean atWord(int ahead, String word) {
        Token token = peek(ahead);
        return token.isLabel() && token.text().equals(word) && source.charAt(token.start()) != '"';
    }

    public boolean accept(String first) {
        boolean there = at(first);
        if (there) {
            at++;
        }
        return there;
    }

    public boolean accept(String first, String second) {
        boolean there = at(first, second);
        if (there) {
            at += 2;
        }
        return there;
    }

    public boolean accept(String first, String second, String third) {
        if (!at(first, second)) {
            return false;
        }
        boolean there = peek(2).is(third);
        if (there) {
            at += 3;
        } else {
            halfRead(2);
        }
        return there;
    }

    public boolean acceptWord(String word) {
        boolean there = atWord(word);
        if (there) {
            at++;
        }
        return there;
    }

    public Token expect(String expected) {
        if (!at(expected)) {
            throw syntaxError();
        }
        return next();
    }

    public void expect(String first, String second) {
        expect(first);
        expect(second);
    }

    public Token expectWord(String word) {
        if (!atWord(word)) {
            throw syntaxError();
        }
        return next();
    }

    /// One of these words; its text.
    public String expectAny(String... choices) {
        for (String choice : choices) {
            if (accept(choice)) {
                return choice;
            }
        }
        throw syntaxError();
    }

    public Token expect(TokenKind kind) {
        if (!at(kind)) {
            throw syntaxError();
        }
        return next();
    }

    public String string() {
        return expect(TokenKind.STRING).text();
    }

    /// The name of a column, table or other object.
    public Name name() {
        if (!peek().isColumnName()) {
            throw syntaxError();
        }
        return nameOf(next());
    }

    /// A word after AS or a dot.
    public Name label() {
        if (!peek().isLabel()) {
            throw syntaxError();
        }
        return nameOf(next());
    }

    /// Digits that fit in four bytes.
    public int integer() {
        return Integer.parseInt(expect(TokenKind.INTEGER).text());
    }

    /// As [#integer()] with a sign before it.
    public int signedInteger() {
        boolean negative = accept("-");
        if (!negative) {
            accept("+");
        }
        int value = integer();
        return negative ? -value : value;
    }

    /// A number of any kind with its sign, as text.
    public String signedNumber() {
        boolean negative = accept("-");
        if (!negative) {
            accept("+");
        }
        if (!at(TokenKind.INTEGER) && !at(TokenKind.DECIMAL)) {
            throw syntaxError();
        }
        return (negative ? "-" : "") + next().text();
    }

    public int position() {
        return peek().position();
    }

    /// To be called before descending; [#leave()] afterwards. An error leaves everything anyway.
    public void enter() {
        depth++;
        if (depth > DEPTH_MAX) {
            throw tooDeep();
        }
        if (depth == heights.length) {
            heights = Arrays.copyOf(heights, 2 * depth);
        }
        heights[depth] = 0;
    }

    public void leave() {
        int height = heights[depth] + 1;
        depth--;
        heights[depth] = Math.max(heights[depth], height);
    }

    /// To be called when what was read at this depth becomes the child of another node.
    public void grow() {
        heights[depth]++;
        if (heights[depth] > HEIGHT_MAX) {
            throw tooDeep();
        }
    }

    /// Runs a parser over these tokens.
    public <T> T parse(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (StackOverflowError smallStack) {
            throw tooDeep();
        }
    }

    public QuorateException tooDeep() {
        return new QuorateException(ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                .withDetail("The statement nests its expressions or queries too deeply.")
                .withPosition(position());
    }

    /// Remembers that the first tokens here would have fitted, had the next one too. If nobody else
    /// takes them, that next one is the mistake, as it is for a parser of one token lookahead.
    public void halfRead(int fitting) {
        if (at >= halfReadAt + halfReadTokens || (at == halfReadAt && halfReadTokens < fitting)) {
            halfReadAt = at;
            halfReadTokens = fitting;
        }
    }

    /// The error that the current token does not fit, or the one behind a phrase that began here.
    public QuorateException syntaxError() {
        boolean inPhrase = at >= halfReadAt && at < halfReadAt + halfReadTokens;
        return syntaxError(peek(inPhrase ? halfReadAt + halfReadTokens - at : 0));
    }

    public QuorateException syntaxError(Token token) {
        return error("syntax error", token);
    }

    /// An error of the grammar with a message of its own, at a token.
    public QuorateException error(String message, Token token) {
        if (token.kind() == TokenKind.END) {
            return new QuorateException(ErrorCode.SYNTAX_ERROR, message + " at end of input")
                    .withPosition(token.position());
        }
        return lexer.error(ErrorCode.SYNTAX_ERROR, message, token.start(), token.end());
    }

    /// An error that PostgreSQL's grammar raises by itself, without "at or near".
    public static QuorateException refusal(String message, int position) {
        return refusal(ErrorCode.SYNTAX_ERROR, message, position);
    }

    public static QuorateException refusal(ErrorCode code, String message, int position) {
        return new QuorateException(code, message).withPosition(position);
    }

    private static Name nameOf(Token token) {
        return new Name(token.text(), token.position());
    }
}
