package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.SessionUse;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A body while it is parsed: its tokens, and the variables and labels at the current one.
final class Source {
    private final Header header;
    private final String text;
    private final Lexer lexer;
    private final List<Token> tokens = new ArrayList<>();
    private final List<Slot> slots = new ArrayList<>();
    private int at;
    private int fragments;
    private boolean needsSession;
    private Names names;

    // How far lines are counted.
    private int countedTo;
    private int line = 1;

    Source(Header header, String text) {
        this.header = header;
        this.text = text;
        lexer = new Lexer(text);
        names = Names.ofRoutine(header.name());
    }

    Header header() {
        return header;
    }

    // Tokens.

    Token peek() {
        return peek(0);
    }

    Token peek(int ahead) {
        while (at + ahead >= tokens.size()) {
            Cancellation.step();
            tokens.add(lexer.next());
        }
        return tokens.get(at + ahead);
    }

    Token next() {
        Token token = peek();
        at++;
        return token;
    }

    Token previous() {
        return tokens.get(at - 1);
    }

    /// Whether a token is this symbol, operator or unquoted word.
    boolean is(Token token, String word) {
        return switch (token.kind()) {
            case KEYWORD, SYMBOL, OPERATOR -> token.text().equals(word);
            case IDENTIFIER -> token.text().equals(word) && text.charAt(token.start()) != '"';
            default -> false;
        };
    }

    boolean at(String word) {
        return is(peek(), word);
    }

    boolean atAny(String... words) {
        return Arrays.stream(words).anyMatch(this::at);
    }

    boolean accept(String word) {
        boolean isThere = at(word);
        if (isThere) {
            at++;
        }
        return isThere;
    }

    void expect(String word) {
        if (!accept(word)) {
            throw error("syntax error");
        }
    }

    boolean acceptAssignment() {
        return accept(":=") || accept("=");
    }

    /// A word, or `$1`.
    String name() {
        if (!isName(peek())) {
            throw error("syntax error");
        }
        return nameOf(next());
    }

    static boolean isName(Token token) {
        return token.isLabel() || token.kind() == TokenKind.PARAMETER;
    }

    private static String nameOf(Token token) {
        return token.kind() == TokenKind.PARAMETER ? "$" + token.text() : token.text();
    }

    /// The dotted name that begins here, which has `2 * size - 1` tokens; empty if there is none.
    List<String> peekName() {
        List<String> parts = new ArrayList<>();
        while (isName(peek(2 * parts.size()))
                && (parts.isEmpty() || peek(2 * parts.size() - 1).is("."))) {
            parts.add(nameOf(peek(2 * parts.size())));
        }
        return parts;
    }

    List<String> dottedName() {
        List<String> parts = peekName();
        if (parts.isEmpty()) {
            throw error("syntax error");
        }
        at += 2 * parts.size() - 1;
        return parts;
    }

    /// Of the current token.
    int line() {
        for (int end = peek().start(); countedTo < end; countedTo++) {
            line += text.charAt(countedTo) == '\n' ? 1 : 0;
        }
        return line;
    }

    String text(int start, int end) {
        return text.substring(start, end);
    }

    /// At the current token.
    QuorateException error(String message) {
        Token token = peek();
        return refusal(
                token.kind() == TokenKind.END
                        ? message + " at end of input"
                        : message + " at or near \"" + text(token.start(), token.end()) + "\"");
    }

    static QuorateException refusal(String message) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, message);
    }

    /// Throws 0A000 if the current token is this word, with which a missing feature begins.
    void refuseAt(String word, String feature) {
        if (at(word)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, feature + " is not supported");
        }
    }

    // Variables.

    Names names() {
        return names;
    }

    void setNames(Names inScope) {
        names = inScope;
    }

    /// Adds a variable to the innermost block.
    Slot declare(
            String name,
            Slot.Type type,
            boolean isConstant,
            boolean isNotNull,
            Slot.@Nullable Cursor cursor) {
        Slot slot = new Slot(slots.size(), name, type, isConstant, isNotNull, cursor);
        slots.add(slot);
        names = names.with(name, slot);
        return slot;
    }

    Slot declare(String name, BodyType type) {
        return declare(name, new Slot.Known(type), false, false, null);
    }

    /// A variable or field that takes a value.
    Names.Found target() {
        return target(dottedName());
    }

    Names.Found target(List<String> name) {
        Names.Found found = names.find(name);
        if (found == null) {
            throw refusal("\"" + String.join(".", name) + "\" is not a known variable");
        }
        if (found.slot().isConstant()) {
            throw new QuorateException(
                    ErrorCode.ERROR_IN_ASSIGNMENT,
                    "variable \"" + found.slot().name() + "\" is declared CONSTANT");
        }
        return found;
    }

    List<Names.Found> targets() {
        List<Names.Found> targets = new ArrayList<>();
        do {
            targets.add(target());
        } while (accept(","));
        return targets;
    }

    List<Slot> slots() {
        return slots;
    }

    int nextFragment() {
        return fragments++;
    }

    void noteSessionUse() {
        needsSession = true;
    }

    boolean needsSession() {
        return needsSession || SessionUse.isLikelyIn(text);
    }

    int fragments() {
        return fragments;
    }
}
