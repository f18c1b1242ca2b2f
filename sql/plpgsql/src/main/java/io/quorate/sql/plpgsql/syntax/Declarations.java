package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Parses the DECLARE section of a block.
final class Declarations {
    private final Source source;
    private final Fragments fragments;

    Declarations(Source source, Fragments fragments) {
        this.source = source;
        this.fragments = fragments;
    }

    /// Up to BEGIN.
    List<Command.Declaration> all() {
        List<Command.Declaration> declarations = new ArrayList<>();
        while (!source.at("begin")) {
            if (source.at("<<")) {
                throw Source.refusal("block label must be placed before DECLARE, not after");
            }
            if (!source.accept("declare")) {
                declare(declarations);
                source.expect(";");
            }
        }
        return declarations;
    }

    private void declare(List<Command.Declaration> declarations) {
        int line = source.line();
        String name = newName();
        if (source.accept("alias")) {
            source.expect("for");
            alias(name, source.dottedName());
        } else if (source.atAny("cursor", "scroll", "no")) {
            declarations.add(new Command.Declaration(line, cursor(name), null));
        } else {
            declarations.add(variable(line, name));
        }
    }

    private String newName() {
        if (source.peek().isLabel() && source.names().declares(source.peek().text())) {
            throw source.error("duplicate declaration");
        }
        return source.name();
    }

    private void alias(String name, List<String> of) {
        Names.Found found = source.names().find(of);
        if (found == null || found.field() != null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "variable \"" + String.join(".", of) + "\" does not exist");
        }
        source.setNames(source.names().with(name, found.slot()));
    }

    private Command.Declaration variable(int line, String name) {
        boolean isConstant = source.accept("constant");
        Slot.Type type = type("collate", "not", ":=", "=", "default", ";");
        if (source.accept("collate")) {
            type =
                    new Slot.Collated(
                            type instanceof Slot.Collated earlier ? earlier.type() : type,
                            new QualifiedName(source.dottedName(), 0));
        }
        boolean isNotNull = source.accept("not");
        if (isNotNull) {
            source.expect("null");
        }
        Fragment value =
                source.acceptAssignment() || source.accept("default") ? fragments.value(";") : null;
        if (isNotNull && value == null) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED,
                    "variable \""
                            + name
                            + "\" must have a default value, since it's declared NOT NULL");
        }
        return new Command.Declaration(
                line, source.declare(name, type, isConstant, isNotNull, null), value);
    }

    private Slot cursor(String name) {
        boolean scrolls = scrolls(source);
        source.expect("cursor");
        Names outer = source.names();
        source.setNames(outer.withBlock(name));
        List<Slot> parameters = new ArrayList<>();
        if (source.accept("(")) {
            do {
                parameters.add(source.declare(newName(), type(",", ")"), false, false, null));
            } while (source.accept(","));
            source.expect(")");
        }
        if (!source.accept("is")) {
            source.expect("for");
        }
        Slot.Cursor cursor = new Slot.Cursor(parameters, fragments.statement(";"), scrolls);
        source.setNames(outer);
        return source.declare(
                name, new Slot.Known(BodyType.of(SqlType.REFCURSOR)), false, false, cursor);
    }

    /// Reads an optional `[NO] SCROLL`. A cursor scrolls unless it is told not to.
    static boolean scrolls(Source source) {
        if (source.accept("no")) {
            source.expect("scroll");
            return false;
        }
        source.accept("scroll");
        return true;
    }

    private Slot.Type type(String... ends) {
        List<String> name = source.peekName();
        if (name.isEmpty() || !source.peek(2 * name.size() - 1).is("%")) {
            return new Slot.Named(
                    Parser.parseType(fragments.textUpTo("data type declaration", ends)));
        }
        source.dottedName();
        source.expect("%");
        boolean isRow = source.accept("rowtype");
        if (!isRow) {
            source.expect("type");
        }
        for (String word : List.of("[", "array")) {
            source.refuseAt(word, "an array of %TYPE or %ROWTYPE");
        }
        if (isRow) {
            return new Slot.OfRow(new QualifiedName(name, 0));
        }
        Names.Found variable = source.names().find(name);
        if (variable != null && variable.field() == null) {
            return variable.slot().type();
        }
        if (name.size() == 1) {
            throw Source.refusal("invalid type name \"" + name.getFirst() + "%TYPE\"");
        }
        return new Slot.OfColumn(
                new QualifiedName(name.subList(0, name.size() - 1), 0), name.getLast());
    }
}
