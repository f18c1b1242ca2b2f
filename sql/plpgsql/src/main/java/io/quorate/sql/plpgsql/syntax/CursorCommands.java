package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch.Direction;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses OPEN, FETCH and MOVE.
final class CursorCommands {
    private final Source source;
    private final Fragments fragments;

    /// @param count null where `rows` says how many
    private record Motion(
            Direction direction, long rows, @Nullable Fragment count, boolean isOneRow) {}

    CursorCommands(Source source, Fragments fragments) {
        this.source = source;
        this.fragments = fragments;
    }

    boolean atCursor() {
        Names.Found found = source.names().find(source.peekName());
        return found != null && found.field() == null && isCursor(found.slot());
    }

    private static boolean isCursor(Slot slot) {
        return switch (slot.type()) {
            case Slot.Known known -> known.type().type().sameTypeAs(SqlType.REFCURSOR);
            case Slot.Named(TypeName name) ->
                    !name.isArray() && name.name().last().equals(SqlType.REFCURSOR.name());
            case Slot.OfColumn _, Slot.OfRow _, Slot.Collated _ -> false;
        };
    }

    Slot variable() {
        List<String> name = source.dottedName();
        Names.Found found = source.names().find(name);
        if (found == null) {
            throw Source.refusal("\"" + String.join(".", name) + "\" is not a known variable");
        }
        if (found.field() != null || !isCursor(found.slot())) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "variable \"" + name.getLast() + "\" must be of type cursor or refcursor");
        }
        return found.slot();
    }

    Command open(int line) {
        Slot slot = variable();
        Slot.Cursor bound = slot.cursor();
        if (bound != null) {
            return openBound(line, slot, bound);
        }
        boolean scrolls = Declarations.scrolls(source);
        if (!source.accept("for")) {
            throw source.error("syntax error, expected \"FOR\"");
        }
        return new Command.Open(line, slot, List.of(), fragments.rows(";"), scrolls);
    }

    /// The cursor of a FOR loop.
    Command.Open loopSource(int line) {
        Slot slot = variable();
        Slot.Cursor bound = slot.cursor();
        if (bound == null) {
            throw Source.refusal("cursor FOR loop must use a bound cursor variable");
        }
        return openBound(line, slot, bound);
    }

    private Command.Open openBound(int line, Slot slot, Slot.Cursor cursor) {
        String shown = "cursor \"" + slot.name() + "\"";
        List<Slot> parameters = cursor.parameters();
        if (source.accept("(") == parameters.isEmpty()) {
            throw Source.refusal(
                    shown + (parameters.isEmpty() ? " has no arguments" : " has arguments"));
        }
        List<Command.Declaration> arguments = new ArrayList<>();
        while (arguments.size() < parameters.size()) {
            Slot parameter =
                    source.peek(1).is(":=") || source.peek(1).is("=>")
                            ? named(shown, parameters)
                            : parameters.get(arguments.size());
            if (arguments.stream().anyMatch(each -> each.slot().index() == parameter.index())) {
                throw Source.refusal(
                        "value for parameter \""
                                + parameter.name()
                                + "\" of "
                                + shown
                                + " specified more than once");
            }
            arguments.add(new Command.Declaration(line, parameter, fragments.value(",", ")")));
            boolean isLast = arguments.size() == parameters.size();
            if (source.next().is(")") != isLast) {
                throw Source.refusal(
                        (isLast ? "too many" : "not enough") + " arguments for " + shown);
            }
        }
        return new Command.Open(
                line, slot, arguments, new Command.Written(cursor.query()), cursor.scrolls());
    }

    private Slot named(String shown, List<Slot> parameters) {
        String name = source.name();
        source.next();
        return parameters.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> Source.refusal(shown + " has no argument named \"" + name + "\""));
    }

    Command fetch(int line, boolean moves) {
        Motion motion = atCursor() ? rows(Direction.FORWARD, 1) : motion();
        if (!source.accept("from")) {
            source.accept("in");
        }
        Slot cursor = variable();
        if (!moves) {
            source.expect("into");
            if (!motion.isOneRow()) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "FETCH statement cannot return multiple rows");
            }
        }
        return new Command.Fetch(
                line,
                cursor,
                motion.direction(),
                motion.rows(),
                motion.count(),
                moves ? List.of() : source.targets());
    }

    private Motion motion() {
        if (source.accept("next")) {
            return rows(Direction.FORWARD, 1);
        }
        if (source.accept("prior")) {
            return rows(Direction.BACKWARD, 1);
        }
        if (source.atAny("first", "last")) {
            return rows(Direction.ABSOLUTE, source.next().is("first") ? 1 : -1);
        }
        if (source.atAny("absolute", "relative")) {
            Direction direction =
                    source.next().is("absolute") ? Direction.ABSOLUTE : Direction.RELATIVE;
            return new Motion(direction, 0, fragments.value("from", "in"), true);
        }
        Direction direction =
                !source.accept("forward") && source.accept("backward")
                        ? Direction.BACKWARD
                        : Direction.FORWARD;
        if (source.accept("all")) {
            return new Motion(direction, UtilityStatement.Fetch.ALL, null, false);
        }
        return source.atAny("from", "in") || source.peek(1).is(";") || source.peek(1).is("into")
                ? rows(direction, 1)
                : new Motion(direction, 0, fragments.value("from", "in"), false);
    }

    private static Motion rows(Direction direction, long rows) {
        return new Motion(direction, rows, null, true);
    }
}
