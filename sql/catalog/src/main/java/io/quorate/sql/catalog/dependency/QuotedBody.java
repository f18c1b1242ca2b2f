package io.quorate.sql.catalog.dependency;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the objects that the quoted body of a routine may use.
///
/// The names in such a body are resolved at each call, so this class goes by their places among the
/// tokens, and errs towards too many objects. An unqualified name is looked up in the routine's own
/// schema, in `public` and in the routine's `search_path`, and failing that in all schemas.
final class QuotedBody {
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_$]+");
    private static final Pattern OPERATOR = Pattern.compile("[-+*/<>=~!@#%^&|`?]+");
    private static final Token NO_TOKEN = new Token(TokenKind.END, "", null, 0, 0, 0);

    private final Schema schema;
    private final List<Token> tokens = new ArrayList<>();
    private final Set<String> likelySchemas = new HashSet<>(Set.of(Schema.PUBLIC));
    private final Set<String> words = new HashSet<>();
    private final Set<CatalogObject> used = new LinkedHashSet<>();
    private final Set<CatalogObject> read = new LinkedHashSet<>();
    private final Set<String> searched = new LinkedHashSet<>();
    private final boolean isDynamic;
    private final boolean guesses;

    /// @param guesses whether an unqualified name may be in any schema
    QuotedBody(RoutineDescriptor routine, String text, Schema schema, boolean guesses) {
        this.guesses = guesses;
        this.schema = schema;
        likelySchemas.add(routine.schema());
        routine.attributes().settings().stream()
                .filter(setting -> setting.name().equals("search_path"))
                .forEach(setting -> likelySchemas.addAll(wordsIn(setting.value())));
        scan(text);
        isDynamic = tokens.stream().anyMatch(token -> token.is("execute"));
        boolean isInDeclarations = false;
        for (int at = 0; at < tokens.size(); at++) {
            Cancellation.step();
            Token token = tokens.get(at);
            isInDeclarations = token.is("declare") || (isInDeclarations && !token.is("begin"));
            if (token.kind() == TokenKind.STRING) {
                wordsIn(token.text()).forEach(this::addWordOfString);
                if (isDynamic) {
                    OPERATOR.matcher(token.text())
                            .results()
                            .forEach(symbol ->
                                    used.addAll(named(CatalogKind.OPERATOR, null, symbol.group())));
                }
            } else if (token.kind() == TokenKind.OPERATOR || token.kind() == TokenKind.SYMBOL) {
                used.addAll(named(CatalogKind.OPERATOR, null, token.text()));
            } else if (token.isLabel()) {
                addName(at, isInDeclarations);
            }
        }
        if (routine.attributes().settings().stream()
                .anyMatch(setting -> setting.name().equals("search_path"))) {
            searched.clear();
        }
    }

    /// The routines, operators, types, collations and text search configurations. A relation among
    /// them stands for its row type.
    Set<CatalogObject> used() {
        return used;
    }

    /// The tables and views whose rows the body may read.
    Set<CatalogObject> read() {
        return read;
    }

    /// The schemas in which the body finds unqualified names through its caller's `search_path`.
    Set<String> searched() {
        return searched;
    }

    /// Whether the body may name a column.
    boolean names(String column) {
        return words.contains(column);
    }

    /// Whether the body has EXECUTE, and so can compute further names.
    boolean isDynamic() {
        return isDynamic;
    }

    private void scan(String text) {
        Lexer lexer = new Lexer(text);
        try {
            for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
                tokens.add(token);
            }
        } catch (QuorateException malformed) {
            // A body that was stored unchecked. Each call of it fails, so it has no results.
            Cancellation.check();
            tokens.clear();
        }
    }

    private void addName(int at, boolean isInDeclarations) {
        String name = tokens.get(at).text();
        boolean isQualified = token(at - 1).is(".") && token(at - 2).isLabel();
        String qualifier = isQualified ? token(at - 2).text() : null;
        int start = isQualified ? at - 2 : at;
        Token previous = token(start - 1);
        Token next = token(at + 1);
        words.add(name);
        if (next.is("(")) {
            used.addAll(named(CatalogKind.ROUTINE, qualifier, name));
        } else if (token(at - 1).is(".")) {
            // A function of one row can be called as if it were a field.
            used.addAll(named(CatalogKind.ROUTINE, null, name));
        }
        if (previous.is("collate")) {
            used.addAll(named(CatalogKind.COLLATION, qualifier, name));
        }
        boolean followsColumnName =
                previous.isColumnName() && (token(start - 2).is("(") || token(start - 2).is(","));
        boolean isDeclaredType = isInDeclarations && followsVariable(start);
        boolean mayBeType =
                isDeclaredType
                        || followsColumnName
                        || previous.is("::")
                        || previous.is("as")
                        || next.kind() == TokenKind.STRING;
        if (mayBeType && !next.is(".")) {
            used.addAll(named(CatalogKind.TYPE, qualifier, name));
            used.addAll(named(CatalogKind.TABLE, qualifier, name));
        } else if (next.is("(")) {
            used.addAll(named(CatalogKind.TYPE, qualifier, name));
        }
        if (isDeclaredType || previous.is("from") || previous.is("join") || previous.is(",")) {
            read.addAll(named(CatalogKind.TABLE, qualifier, name));
        }
    }

    /// Whether a token of a DECLARE section is in the place of a variable's type.
    private boolean followsVariable(int at) {
        Token beforeVariable = token(at - 2);
        return beforeVariable.is("declare")
                || beforeVariable.is(";")
                || token(at - 1).text().equals("constant");
    }

    private void addWordOfString(String word) {
        schema.database().searchConfigurations().stream()
                .filter(configuration -> configuration.name().equals(word))
                .forEach(used::add);
        if (isDynamic) {
            words.add(word);
            read.addAll(named(CatalogKind.TABLE, null, word));
            for (CatalogKind kind :
                    List.of(CatalogKind.ROUTINE, CatalogKind.TYPE, CatalogKind.TABLE)) {
                used.addAll(
                        guesses ? schema.objectsNamed(kind, null, word) : named(kind, null, word));
            }
        }
    }

    private List<CatalogObject> named(CatalogKind kind, @Nullable String qualifier, String name) {
        if (qualifier != null) {
            return schema.objectsNamed(kind, qualifier, name);
        }
        List<CatalogObject> likely =
                likelySchemas.stream()
                        .sorted()
                        .flatMap(each -> schema.objectsNamed(kind, each, name).stream())
                        .toList();
        List<CatalogObject> found =
                likely.isEmpty() && guesses ? schema.objectsNamed(kind, null, name) : likely;
        for (CatalogObject each : found) {
            if (each instanceof CatalogObject.InSchema placed) {
                searched.add(placed.schema());
            }
        }
        return found;
    }

    private Token token(int at) {
        return at >= 0 && at < tokens.size() ? tokens.get(at) : NO_TOKEN;
    }

    /// Returns each word as it is written and in lower case, since it may or may not be quoted.
    private static List<String> wordsIn(String text) {
        return WORD.matcher(text)
                .results()
                .flatMap(word -> Stream.of(word.group(), word.group().toLowerCase(Locale.ROOT)))
                .distinct()
                .toList();
    }
}
