package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.lex.TokenKind;
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Parses blocks, conditionals and loops. [SimpleCommands] has the commands that contain no others.
final class BlockParser {
    private static final int DEPTH_MAX = 1_000;

    private final Source source;
    private final Fragments fragments;
    private final SimpleCommands simple;
    private final CursorCommands cursors;

    /// The blocks and loops around the current command, innermost first.
    private final Deque<Enclosing> enclosing = new ArrayDeque<>();

    private int depth;

    private record Enclosing(@Nullable String name, Command.Label label, boolean isLoop) {}

    BlockParser(Source source) {
        this.source = source;
        fragments = new Fragments(source);
        cursors = new CursorCommands(source, fragments);
        simple = new SimpleCommands(source, fragments, cursors);
    }

    Program program() {
        Map<String, Slot> predefined = predefine();
        Variables.Precedence precedence = options();
        Command.Block block = block(label());
        source.accept(";");
        if (source.peek().kind() != TokenKind.END) {
            throw source.error("syntax error");
        }
        return new Program(
                source.header(),
                block,
                List.copyOf(source.slots()),
                predefined,
                precedence,
                source.fragments(),
                source.needsSession());
    }

    private Map<String, Slot> predefine() {
        Header header = source.header();
        for (Header.Parameter parameter : header.parameters()) {
            String number = "$" + (source.slots().size() + 1);
            Slot slot =
                    source.declare(
                            parameter.name().isEmpty() ? number : parameter.name(),
                            parameter.type());
            source.setNames(source.names().with(number, slot));
        }
        List<Slot> slots = new ArrayList<>();
        if (header.kind() == Header.Kind.TRIGGER) {
            slots.add(source.declare("new", header.result()));
            slots.add(source.declare("old", header.result()));
            Program.TRIGGER_VARIABLES.forEach(
                    each -> slots.add(source.declare(each.name(), BodyType.of(each.type()))));
        } else if (header.kind() == Header.Kind.FUNCTION && !header.returnsVoid()) {
            slots.add(source.declare("$0", header.result()));
        }
        slots.add(source.declare("found", BodyType.of(SqlType.BOOL)));
        return slots.stream().collect(Collectors.toUnmodifiableMap(Slot::name, slot -> slot));
    }

    private Variables.@Nullable Precedence options() {
        Variables.Precedence precedence = null;
        while (source.accept("#")) {
            if (source.atAny("print_strict_params", "option")) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "#" + source.name() + " is not supported yet");
            }
            source.expect("variable_conflict");
            if (source.accept("use_variable")) {
                precedence = Variables.Precedence.VARIABLE;
            } else if (source.accept("use_column")) {
                precedence = Variables.Precedence.COLUMN;
            } else {
                source.expect("error");
                precedence = Variables.Precedence.NEITHER;
            }
        }
        return precedence;
    }

    private @Nullable String label() {
        if (!source.accept("<<")) {
            return null;
        }
        String name = source.name();
        source.expect(">>");
        return name;
    }

    private Command.Block block(@Nullable String name) {
        Names outer = source.names();
        source.setNames(outer.withBlock(name));
        List<Command.Declaration> declarations =
                source.at("declare") ? new Declarations(source, fragments).all() : List.of();
        int line = source.line();
        source.expect("begin");
        Command.Label label = new Command.Label();
        enclosing.push(new Enclosing(name, label, false));
        List<Command> body = commands();
        Command.Handlers handlers = source.accept("exception") ? handlers() : null;
        source.expect("end");
        endLabel(name);
        enclosing.pop();
        source.setNames(outer);
        return new Command.Block(line, label, declarations, body, handlers);
    }

    private Command.Handlers handlers() {
        Slot.Type text = new Slot.Known(BodyType.of(SqlType.TEXT));
        Slot state = source.declare("sqlstate", text, true, false, null);
        Slot message = source.declare("sqlerrm", text, true, false, null);
        List<Command.Handler> all = new ArrayList<>();
        do {
            source.expect("when");
            List<String> states = new ArrayList<>();
            do {
                if (source.accept("sqlstate")) {
                    states.add(simple.sqlState());
                } else if (source.accept(Conditions.OTHERS)) {
                    states.add(Conditions.OTHERS);
                } else {
                    states.addAll(Conditions.statesOf(source.name()));
                }
            } while (source.accept("or"));
            source.expect("then");
            all.add(new Command.Handler(states, commands()));
        } while (source.at("when"));
        return new Command.Handlers(state, message, all);
    }

    private void endLabel(@Nullable String name) {
        if (!source.peek().isColumnName() || source.atAny("if", "loop")) {
            return;
        }
        String end = source.name();
        if (name == null) {
            throw Source.refusal("end label \"" + end + "\" specified for unlabeled block");
        }
        if (!end.equals(name)) {
            throw Source.refusal(
                    "end label \"" + end + "\" differs from block's label \"" + name + "\"");
        }
    }

    private List<Command> commands() {
        if (++depth > DEPTH_MAX) {
            throw new QuorateException(
                            ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                    .withDetail(
                            "Blocks, loops and conditionals can be nested " + DEPTH_MAX + " deep.");
        }
        List<Command> commands = new ArrayList<>();
        while (fragments.atAssignment()
                || !source.atAny("end", "else", "elsif", "elseif", "when", "exception")) {
            if (source.accept("null")) {
                source.expect(";");
            } else {
                commands.add(command());
            }
        }
        depth--;
        return List.copyOf(commands);
    }

    private Command command() {
        String label = label();
        int line = source.line();
        if (label == null && fragments.atAssignment()) {
            return fragments.assignment(line);
        }
        Command command = labeled(line, label);
        if (command == null && label != null) {
            throw source.error("syntax error");
        }
        if (command == null && source.atAny("if", "case", "exit", "continue")) {
            command =
                    switch (source.next().text()) {
                        case "if" -> conditional(line);
                        case "case" -> cases(line);
                        default -> jump(line, source.is(source.previous(), "continue"));
                    };
        }
        if (command == null) {
            return simple.command(line);
        }
        source.expect(";");
        return command;
    }

    /// Null unless a block or a loop begins here.
    private @Nullable Command labeled(int line, @Nullable String label) {
        if (source.atAny("declare", "begin")) {
            return block(label);
        }
        Names outer = source.names();
        source.setNames(outer.withBlock(label));
        Command loop = null;
        if (source.at("loop")) {
            loop = new Command.Loop(line, null, loopBody(label));
        } else if (source.accept("while")) {
            loop = new Command.Loop(line, fragments.value("loop"), loopBody(label));
        } else if (source.accept("for")) {
            loop = forLoop(line, label);
        } else if (source.accept("foreach")) {
            loop = forEach(line, label);
        }
        source.setNames(outer);
        return loop;
    }

    private Command.Body loopBody(@Nullable String name) {
        source.expect("loop");
        Command.Label label = new Command.Label();
        enclosing.push(new Enclosing(name, label, true));
        List<Command> commands = commands();
        enclosing.pop();
        source.expect("end");
        source.expect("loop");
        endLabel(name);
        return new Command.Body(label, commands);
    }

    private Command forLoop(int line, @Nullable String label) {
        List<List<String>> variables = new ArrayList<>();
        do {
            variables.add(source.dottedName());
        } while (source.accept(","));
        source.expect("in");
        if (source.at("execute")) {
            return new Command.ForRows(
                    line, targetsOf(variables), fragments.rows("loop"), loopBody(label));
        }
        if (cursors.atCursor()) {
            Command.Open open = cursors.loopSource(line);
            Slot record =
                    source.declare(onlyName(variables, "cursor"), BodyType.of(SqlType.RECORD));
            return new Command.ForCursor(line, record, open, loopBody(label));
        }
        boolean isReverse = source.accept("reverse");
        String text = fragments.textUpTo("SQL statement", "..", "loop");
        if (!source.accept("..")) {
            if (isReverse) {
                throw Source.refusal("cannot specify REVERSE in query FOR loop");
            }
            return new Command.ForRows(
                    line,
                    targetsOf(variables),
                    new Command.Written(fragments.statementOf(text)),
                    loopBody(label));
        }
        Fragment first = fragments.valueOf(text);
        Fragment last = fragments.value("by", "loop");
        Fragment step = source.accept("by") ? fragments.value("loop") : null;
        Slot counter = source.declare(onlyName(variables, "integer"), BodyType.of(SqlType.INT4));
        return new Command.ForRange(line, counter, isReverse, first, last, step, loopBody(label));
    }

    private List<Names.Found> targetsOf(List<List<String>> variables) {
        if (variables.size() == 1 && source.names().find(variables.getFirst()) == null) {
            throw Source.refusal(
                    "loop variable of loop over rows must be a record variable or list of scalar"
                            + " variables");
        }
        return variables.stream().map(source::target).toList();
    }

    private static String onlyName(List<List<String>> variables, String kind) {
        if (variables.size() > 1) {
            throw Source.refusal(kind + " FOR loop must have only one target variable");
        }
        return variables.getFirst().getLast();
    }

    private Command forEach(int line, @Nullable String label) {
        List<Names.Found> targets = source.targets();
        int slice = 0;
        if (source.accept("slice")) {
            if (source.peek().kind() != TokenKind.INTEGER) {
                throw source.error("syntax error");
            }
            slice = Integer.parseInt(source.next().text());
        }
        source.expect("in");
        source.expect("array");
        return new Command.ForEach(line, targets, slice, fragments.value("loop"), loopBody(label));
    }

    private Command conditional(int line) {
        List<Command.Branch> branches = new ArrayList<>();
        do {
            branches.add(branch(fragments.value("then")));
        } while (source.accept("elsif") || source.accept("elseif"));
        List<Command> otherwise = source.accept("else") ? commands() : List.of();
        source.expect("end");
        source.expect("if");
        return new Command.Choice(line, "IF", null, branches, otherwise);
    }

    private Command cases(int line) {
        Names outer = source.names();
        Command.Declaration operand = null;
        if (!source.at("when")) {
            Fragment value = fragments.value("when");
            String name = "case operand " + source.slots().size();
            operand =
                    new Command.Declaration(
                            line, source.declare(name, BodyType.of(SqlType.UNKNOWN)), value);
        }
        List<Command.Branch> branches = new ArrayList<>();
        while (source.accept("when")) {
            String text = fragments.textUpTo("expression", "then");
            branches.add(
                    branch(
                            fragments.valueOf(
                                    operand == null
                                            ? text
                                            : "\""
                                                    + operand.slot().name()
                                                    + "\" IN ("
                                                    + text
                                                    + ")")));
        }
        List<Command> otherwise = source.accept("else") ? commands() : null;
        source.expect("end");
        source.expect("case");
        source.setNames(outer);
        return new Command.Choice(line, "CASE", operand, branches, otherwise);
    }

    private Command.Branch branch(Fragment condition) {
        source.expect("then");
        return new Command.Branch(condition, commands());
    }

    private Command jump(int line, boolean continues) {
        String name = source.atAny(";", "when") ? null : source.name();
        Enclosing target =
                enclosing.stream()
                        .filter(each -> name == null ? each.isLoop() : name.equals(each.name()))
                        .findFirst()
                        .orElseThrow(() -> Source.refusal(noTarget(name, continues)));
        if (continues && !target.isLoop()) {
            throw Source.refusal("block label \"" + name + "\" cannot be used in CONTINUE");
        }
        return new Command.Jump(
                line,
                continues,
                target.label(),
                source.accept("when") ? fragments.value(";") : null);
    }

    private static String noTarget(@Nullable String name, boolean continues) {
        if (name != null) {
            return "there is no label \""
                    + name
                    + "\" attached to any block or loop enclosing this statement";
        }
        return continues
                ? "CONTINUE cannot be used outside a loop"
                : "EXIT cannot be used outside a loop, unless it has a label";
    }
}
