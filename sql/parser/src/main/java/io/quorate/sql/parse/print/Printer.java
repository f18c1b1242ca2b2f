package io.quorate.sql.parse.print;

import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The text under construction, and the printers that write to it and call each other.
final class Printer {
    final ExpressionPrinter expressions;
    final QueryPrinter queries;
    final DataPrinter data;
    private final StringBuilder text = new StringBuilder();

    /// Whether clauses get lines of their own, as in PostgreSQL's definitions.
    final boolean laidOut;

    /// Whether redundant parentheses are left out.
    final boolean pretty;

    boolean inDomain;
    private int indent;

    Printer() {
        this(false, false);
    }

    Printer(boolean laidOut, boolean pretty) {
        this.laidOut = laidOut;
        this.pretty = pretty;
        expressions = new ExpressionPrinter(this);
        queries = new QueryPrinter(this);
        data = new DataPrinter(this);
    }

    String text() {
        return text.toString();
    }

    Printer add(String piece) {
        text.append(piece);
        return this;
    }

    Printer name(String name) {
        return add(Identifiers.quote(name));
    }

    Printer names(List<String> parts) {
        return add(Identifiers.quote(parts));
    }

    Printer expression(Expression expression) {
        expressions.print(expression);
        return this;
    }

    /// ` keyword expression`, or nothing.
    Printer clause(String keyword, @Nullable Expression expression) {
        return expression == null ? this : add(" ").add(keyword).add(" ").bare(expression);
    }

    <T> Printer list(List<T> elements, Consumer<T> print) {
        boolean first = true;
        for (T element : elements) {
            if (!first) {
                add(", ");
            }
            first = false;
            print.accept(element);
        }
        return this;
    }

    Printer expressions(List<? extends Expression> list) {
        return list(list, this::bare);
    }

    /// `(a, b)`.
    Printer bracketedNames(List<Name> names) {
        return add("(").list(names, name -> name(name.text())).add(")");
    }

    /// ` (a, b)`, or nothing.
    Printer optionalNames(List<Name> names) {
        return names.isEmpty() ? this : add(" ").bracketedNames(names);
    }

    /// An expression in a place where it needs no parentheses around it.
    Printer bare(Expression expression) {
        int start = text.length();
        expression(expression);
        if (pretty && ExpressionPrinter.isOperator(expression)) {
            text.deleteCharAt(start).setLength(text.length() - 1);
        }
        return this;
    }

    /// Where text is laid out, begins a line `offset` columns from the current indentation.
    Printer line(int offset) {
        if (!laidOut) {
            return this;
        }
        while (!text.isEmpty() && text.charAt(text.length() - 1) == ' ') {
            text.setLength(text.length() - 1);
        }
        if (text.isEmpty() || text.charAt(text.length() - 1) != '\n') {
            add("\n");
        }
        return add(" ".repeat(Math.max(0, indent + offset)));
    }

    /// As [#clause], on a line of its own.
    Printer clauseLine(int offset, String keyword, @Nullable Expression expression) {
        return expression == null ? this : line(offset).clause(keyword, expression);
    }

    void indented(int by, Runnable print) {
        indent += by;
        print.run();
        indent -= by;
    }
}
