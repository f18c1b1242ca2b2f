package io.quorate.sql.parse;

import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.MappingChange;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.List;

/// CREATE and ALTER of text search objects, from the word TEXT on. Only configurations are supported.
final class TextSearchStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    TextSearchStatements(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
    }

    Statement create(int position) {
        String kind = kind();
        if (!kind.equals("configuration")) {
            return grammar.statements.unsupported("create text search " + kind, position);
        }
        QualifiedName name = grammar.names.qualified();
        tokens.expect("(");
        boolean isCopy = isCopy();
        QualifiedName source = source();
        while (tokens.accept(",")) {
            int at = tokens.position();
            if (isCopy() != isCopy) {
                throw Tokens.refusal("cannot specify both PARSER and COPY options", at);
            }
            source = source();
        }
        tokens.expect(")");
        return new ObjectStatement.CreateSearchConfiguration(name, isCopy, source, position);
    }

    Statement alter(int position) {
        String kind = kind();
        if (!kind.equals("configuration")) {
            return grammar.statements.unsupported("alter text search " + kind, position);
        }
        QualifiedName name = grammar.names.qualified();
        AlterAction.Common action = new AlterActions(grammar).common();
        if (action != null) {
            return new ObjectStatement.AlterObject(
                    ObjectKind.TEXT_SEARCH_CONFIGURATION, name, action, position);
        }
        String verb = tokens.expectAny("add", "alter", "drop");
        tokens.expect("mapping");
        if (verb.equals("drop")) {
            MappingChange change =
                    tokens.accept("if", "exists")
                            ? MappingChange.DROP_IF_EXISTS
                            : MappingChange.DROP;
            return new ObjectStatement.AlterSearchMapping(
                    name, change, tokenTypes(), List.of(), position);
        }
        boolean alters = verb.equals("alter");
        List<Name> types = alters && tokens.at("replace") ? List.of() : tokenTypes();
        if (alters && tokens.accept("replace")) {
            QualifiedName old = grammar.names.qualified();
            tokens.expect("with");
            return new ObjectStatement.AlterSearchMapping(
                    name,
                    MappingChange.REPLACE,
                    types,
                    List.of(old, grammar.names.qualified()),
                    position);
        }
        tokens.expect("with");
        return new ObjectStatement.AlterSearchMapping(
                name,
                alters ? MappingChange.ALTER : MappingChange.ADD,
                types,
                grammar.names.qualifiedList(),
                position);
    }

    private String kind() {
        tokens.expect("text", "search");
        return tokens.expectAny("configuration", "dictionary", "parser", "template");
    }

    private boolean isCopy() {
        Name option = tokens.label();
        if (!option.text().equals("copy") && !option.text().equals("parser")) {
            throw Tokens.refusal(
                    "text search configuration parameter \"" + option.text() + "\" not recognized",
                    option.position());
        }
        return option.text().equals("copy");
    }

    /// A name, which may be a reserved word or a string.
    private QualifiedName source() {
        tokens.expect("=");
        int position = tokens.position();
        return tokens.at(TokenKind.STRING)
                ? new QualifiedName(List.of(tokens.string()), position)
                : grammar.names.dotted(tokens.label());
    }

    private List<Name> tokenTypes() {
        tokens.expect("for");
        return grammar.names.nameList();
    }
}
