package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Parses the commands that contain no others.
final class SimpleCommands {
    private static final List<String> RAISE_OPTIONS =
            List.of(
                    "errcode",
                    "message",
                    "detail",
                    "hint",
                    "column",
                    "constraint",
                    "datatype",
                    "table",
                    "schema");

    private final Source source;
    private final Fragments fragments;
    private final CursorCommands cursors;

    SimpleCommands(Source source, Fragments fragments, CursorCommands cursors) {
        this.source = source;
        this.fragments = fragments;
        this.cursors = cursors;
    }

    /// With its semicolon.
    Command command(int line) {
        if (!source.peek().isLabel()) {
            throw source.error("syntax error");
        }
        if (!source.atAny(
                "return",
                "raise",
                "assert",
                "perform",
                "execute",
                "get",
                "open",
                "fetch",
                "move",
                "close",
                "commit",
                "rollback")) {
            return fragments.sqlCommand(line);
        }
        String word = source.next().text();
        Command command =
                switch (word) {
                    case "return" -> returning(line);
                    case "raise" -> raise(line);
                    case "assert" ->
                            new Command.Assert(
                                    line,
                                    fragments.value(",", ";"),
                                    source.accept(",") ? fragments.value(";") : null);
                    case "perform" ->
                            new Command.Perform(
                                    line,
                                    fragments.statementOf(
                                            source.at(";")
                                                    ? "SELECT"
                                                    : "SELECT "
                                                            + fragments.textUpTo(
                                                                    "expression", ";")));
                    case "execute" -> execute(line);
                    case "get" -> diagnostics(line);
                    case "open" -> cursors.open(line);
                    case "fetch", "move" -> cursors.fetch(line, word.equals("move"));
                    case "close" -> new Command.Close(line, cursors.variable());
                    default -> endTransaction(line, word.equals("commit"));
                };
        source.expect(";");
        return command;
    }

    private Command returning(int line) {
        Header header = source.header();
        // A function that returns a set has no RETURN with a value.
        boolean isVariable = !header.returnsSet() && source.names().find(source.peekName()) != null;
        if (!isVariable && source.atAny("next", "query")) {
            String word = source.next().text().toUpperCase(Locale.ROOT);
            if (!header.returnsSet()) {
                throw mismatch("cannot use RETURN " + word + " in a non-SETOF function");
            }
            if (word.equals("QUERY")) {
                return new Command.ReturnQuery(line, fragments.rows(";"));
            }
            if (header.hasOutputs() && !source.at(";")) {
                throw mismatch(
                        "RETURN NEXT cannot have a parameter in function with OUT parameters");
            }
            return new Command.Return(
                    line, true, header.hasOutputs() ? null : fragments.value(";"));
        }
        if (!header.returnsSet() && !header.returnsVoid() && !header.hasOutputs()) {
            return new Command.Return(line, false, fragments.value(";"));
        }
        if (source.at(";")) {
            return new Command.Return(line, false, null);
        }
        if (header.returnsSet()) {
            throw mismatch("RETURN cannot have a parameter in function returning set")
                    .withHint("Use RETURN NEXT or RETURN QUERY.");
        }
        if (header.kind() == Header.Kind.PROCEDURE && !header.hasOutputs()) {
            throw Source.refusal("RETURN cannot have a parameter in a procedure");
        }
        throw mismatch(
                "RETURN cannot have a parameter in function "
                        + (header.hasOutputs() ? "with OUT parameters" : "returning void"));
    }

    private static QuorateException mismatch(String message) {
        return new QuorateException(ErrorCode.DATATYPE_MISMATCH, message);
    }

    private Command raise(int line) {
        String level = "ERROR";
        if (source.at(";")) {
            return new Command.Raise(line, level, null, null, List.of(), List.of());
        }
        if (source.atAny("debug", "log", "info", "notice", "warning")) {
            level = source.next().text().toUpperCase(Locale.ROOT);
        } else {
            source.accept("exception");
        }
        String condition = null;
        String format = null;
        List<Fragment> arguments = List.of();
        if (source.peek().kind() == TokenKind.STRING) {
            format = source.next().text();
            arguments = source.accept(",") ? fragments.values(",", "using", ";") : List.of();
            long wanted = format.replace("%%", "").chars().filter(c -> c == '%').count();
            if (wanted != arguments.size()) {
                throw Source.refusal(
                        "too "
                                + (wanted < arguments.size() ? "many" : "few")
                                + " parameters specified for RAISE");
            }
        } else if (source.accept("sqlstate")) {
            condition = sqlState();
        } else if (!source.at("using")) {
            condition = source.name();
            Conditions.statesOf(condition);
        }
        List<Map.Entry<String, Fragment>> options = new ArrayList<>();
        if (source.accept("using")) {
            do {
                options.add(raiseOption());
            } while (source.accept(","));
        }
        return new Command.Raise(line, level, condition, format, arguments, options);
    }

    private Map.Entry<String, Fragment> raiseOption() {
        if (RAISE_OPTIONS.stream().noneMatch(source::at)) {
            throw source.error("unrecognized RAISE statement option");
        }
        String name = source.name();
        if (!source.acceptAssignment()) {
            throw source.error("syntax error, expected \"=\"");
        }
        return Map.entry(name, fragments.value(",", ";"));
    }

    /// After the word SQLSTATE.
    String sqlState() {
        if (source.peek().kind() != TokenKind.STRING) {
            throw source.error("syntax error");
        }
        if (!Conditions.isState(source.peek().text())) {
            throw source.error("invalid SQLSTATE code");
        }
        return source.next().text();
    }

    private Command execute(int line) {
        Fragment text = fragments.value("into", "using", ";");
        Command.Into into = source.accept("into") ? fragments.into() : null;
        List<Fragment> parameters =
                source.accept("using") ? fragments.values(",", "into", ";") : List.of();
        if (into == null && source.accept("into")) {
            into = fragments.into();
        }
        return new Command.Execute(line, new Command.Dynamic(text, parameters), into);
    }

    private Command diagnostics(int line) {
        boolean isStacked = !source.accept("current") && source.accept("stacked");
        source.expect("diagnostics");
        List<Map.Entry<Names.Found, Command.Item>> items = new ArrayList<>();
        do {
            Names.Found target = source.target();
            if (!source.acceptAssignment()) {
                throw source.error("syntax error");
            }
            source.refuseAt("pg_routine_oid", "PG_ROUTINE_OID");
            Command.Item item =
                    Arrays.stream(Command.Item.values())
                            .filter(each -> source.at(each.name().toLowerCase(Locale.ROOT)))
                            .findFirst()
                            .orElseThrow(() -> source.error("unrecognized GET DIAGNOSTICS item"));
            source.next();
            if (item != Command.Item.PG_CONTEXT && isStacked == (item == Command.Item.ROW_COUNT)) {
                throw Source.refusal(
                        "diagnostics item "
                                + item
                                + " is not allowed in GET "
                                + (isStacked ? "STACKED" : "CURRENT")
                                + " DIAGNOSTICS");
            }
            items.add(Map.entry(target, item));
        } while (source.accept(","));
        return new Command.Diagnostics(line, isStacked, items);
    }

    private Command endTransaction(int line, boolean commits) {
        boolean chains = false;
        if (source.accept("and")) {
            chains = !source.accept("no");
            source.expect("chain");
        }
        source.noteSessionUse();
        return new Command.EndTransaction(line, commits, chains);
    }
}
