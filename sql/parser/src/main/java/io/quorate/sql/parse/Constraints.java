package io.quorate.sql.parse;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Constraint.ActionKind;
import io.quorate.sql.parse.ast.Constraint.Deferral;
import io.quorate.sql.parse.ast.Constraint.Match;
import io.quorate.sql.parse.ast.Constraint.NumberKind;
import io.quorate.sql.parse.ast.Constraint.ReferentialAction;
import io.quorate.sql.parse.ast.Constraint.SequenceOption;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Constraints of columns, tables and domains, and the clauses of sequences, which identity columns
/// share.
final class Constraints {
    private final Grammar grammar;
    private final Tokens tokens;

    Constraints(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
    }

    /// All constraints of a column.
    List<Constraint> ofColumn() {
        List<Constraint> constraints = new ArrayList<>();
        while (true) {
            Constraint constraint = columnConstraint();
            if (constraint == null) {
                return constraints;
            }
            constraints.add(constraint);
        }
    }

    /// Whether a constraint of a table starts here, and not a column.
    boolean atTableConstraint() {
        return tokens.atAny("constraint", "check", "unique", "primary", "foreign")
                || tokens.at("not", "null")
                || (tokens.at("exclude") && (tokens.peek(1).is("(") || tokens.peek(1).is("using")));
    }

    Constraint ofTable() {
        Name name = name();
        int position = tokens.position();
        if (tokens.accept("not", "null")) {
            Name column = tokens.name();
            Attributes attributes = attributes();
            refuseMark(
                    attributes.deferral != Deferral.NOT_DEFERRABLE,
                    "NOT NULL",
                    "DEFERRABLE",
                    position);
            refuseMark(attributes.notEnforced, "NOT NULL", "NOT ENFORCED", position);
            return new Constraint.NotNullOn(
                    name, column, attributes.noInherit, attributes.notValid, position);
        }
        return switch (tokens.expectAny("check", "unique", "primary", "foreign", "exclude")) {
            case "check" -> tableCheck(name, position);
            case "unique" -> tableKey(name, false, position);
            case "primary" -> {
                tokens.expect("key");
                yield tableKey(name, true, position);
            }
            case "foreign" -> {
                tokens.expect("key");
                List<Name> columns = keyColumns();
                tokens.expect("references");
                yield references(name, columns, position);
            }
            default -> exclude(name, position);
        };
    }

    /// `START WITH 1 INCREMENT BY 2 …`, as many as there are.
    List<SequenceOption> sequenceOptions() {
        List<SequenceOption> options = new ArrayList<>();
        while (true) {
            SequenceOption option = sequenceOption();
            if (option == null) {
                return options;
            }
            options.add(option);
        }
    }

    /// `GENERATED {ALWAYS|BY DEFAULT} AS IDENTITY [(…)]`, or a generated column's expression.
    Constraint generated(@Nullable Name name) {
        int position = tokens.expect("generated").position();
        int kind = tokens.position();
        boolean always = always();
        tokens.expect("as");
        if (tokens.accept("identity")) {
            List<SequenceOption> options = List.of();
            if (tokens.accept("(")) {
                options = sequenceOptions();
                while (tokens.atAny("logged", "unlogged")) {
                    int at = tokens.position();
                    options.add(new SequenceOption.Logging(tokens.next().is("logged"), at));
                    options.addAll(sequenceOptions());
                }
                tokens.expect(")");
            }
            return new Constraint.Identity(name, always, options, position);
        }
        tokens.expect("(");
        Expression value = grammar.expressions.expression();
        tokens.expect(")");
        boolean isVirtual = tokens.acceptWord("virtual") || !tokens.accept("stored");
        if (!always) {
            throw Tokens.refusal(
                    "for a generated column, GENERATED ALWAYS must be specified", kind);
        }
        return new Constraint.Generated(name, value, isVirtual, position);
    }

    /// ALWAYS or BY DEFAULT.
    boolean always() {
        if (tokens.accept("always")) {
            return true;
        }
        tokens.expect("by", "default");
        return false;
    }

    /// Parses what follows ALTER CONSTRAINT and the name.
    AlterAction alteration(Name name, int position) {
        Attributes attributes = attributes();
        refuseMark(attributes.notValid, "FOREIGN KEY", "NOT VALID", position);
        if (attributes.noInherit) {
            throw Tokens.refusal(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "ALTER CONSTRAINT ... NO INHERIT is not supported",
                            position)
                    .withHint("Drop the constraint, and add it again with NO INHERIT.");
        }
        boolean setsEnforced = attributes.enforced || attributes.notEnforced;
        boolean keepsDeferral = !attributes.hasTiming() && setsEnforced;
        return new AlterAction.AlterConstraint(
                name,
                keepsDeferral ? null : attributes.deferral,
                setsEnforced ? Boolean.valueOf(!attributes.notEnforced) : null,
                position);
    }

    Deferral triggerDeferral() {
        return keyDeferral("TRIGGER");
    }

    private Deferral keyDeferral(String kind) {
        int position = tokens.position();
        Attributes attributes = attributes();
        refuseMark(attributes.notValid, kind, "NOT VALID", position);
        refuseMark(attributes.noInherit, kind, "NO INHERIT", position);
        refuseMark(attributes.notEnforced, kind, "NOT ENFORCED", position);
        return attributes.deferral;
    }

    private static void refuseMark(boolean isMarked, String kind, String mark, int position) {
        if (isMarked) {
            throw Tokens.refusal(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    kind + " constraints cannot be marked " + mark,
                    position);
        }
    }

    private List<Name> keyColumns() {
        tokens.expect("(");
        List<Name> columns = grammar.names.nameList();
        if (tokens.at("without", "overlaps")
                || (columns.getLast().text().equals("period") && tokens.peek().isColumnName())) {
            throw Tokens.refusal(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "WITHOUT OVERLAPS and PERIOD are not supported",
                            tokens.position())
                    .withHint("An EXCLUDE constraint prevents overlaps.");
        }
        tokens.expect(")");
        return columns;
    }

    private @Nullable Name name() {
        return tokens.accept("constraint") ? tokens.name() : null;
    }

    private @Nullable Constraint columnConstraint() {
        Name name = name();
        int position = tokens.position();
        if (tokens.accept("not", "null")) {
            return tokens.accept("no", "inherit")
                    ? new Constraint.NotNullOn(name, null, true, false, position)
                    : new Constraint.NotNull(name, position);
        }
        if (tokens.accept("null")) {
            return new Constraint.Null(name, position);
        }
        if (tokens.accept("default")) {
            return new Constraint.Default(name, grammar.expressions.restricted(), position);
        }
        if (tokens.accept("check")) {
            Expression condition = bracketed();
            boolean noInherit = tokens.accept("no", "inherit");
            boolean notEnforced = !tokens.acceptWord("enforced") && acceptNotEnforced();
            return new Constraint.Check(name, condition, noInherit, false, notEnforced, position);
        }
        if (tokens.accept("unique")) {
            return key(name, false, List.of(), position);
        }
        if (tokens.accept("primary", "key")) {
            return key(name, true, List.of(), position);
        }
        if (tokens.accept("references")) {
            return references(name, List.of(), position);
        }
        if (tokens.at("generated")) {
            return generated(name);
        }
        if (name != null) {
            throw tokens.syntaxError();
        }
        return null;
    }

    private Constraint tableCheck(@Nullable Name name, int position) {
        Expression condition = bracketed();
        Attributes attributes = attributes();
        refuseMark(attributes.deferral != Deferral.NOT_DEFERRABLE, "CHECK", "DEFERRABLE", position);
        return new Constraint.Check(
                name,
                condition,
                attributes.noInherit,
                attributes.notValid,
                attributes.notEnforced,
                position);
    }

    private Constraint tableKey(@Nullable Name name, boolean primary, int position) {
        if (tokens.accept("using", "index")) {
            Name index = tokens.name();
            return new Constraint.Key(
                    name,
                    primary,
                    List.of(),
                    List.of(),
                    false,
                    List.of(),
                    null,
                    index,
                    keyDeferral(primary ? "PRIMARY KEY" : "UNIQUE"),
                    position);
        }
        boolean nullsNotDistinct = !primary && nullsNotDistinct();
        List<Name> columns = keyColumns();
        return keyRest(name, primary, columns, nullsNotDistinct, position);
    }

    private Constraint key(@Nullable Name name, boolean primary, List<Name> columns, int position) {
        boolean nullsNotDistinct = !primary && nullsNotDistinct();
        return keyRest(name, primary, columns, nullsNotDistinct, position);
    }

    private Constraint keyRest(
            @Nullable Name name,
            boolean primary,
            List<Name> columns,
            boolean nullsNotDistinct,
            int position) {
        List<Name> include = List.of();
        if (!columns.isEmpty() && tokens.accept("include")) {
            include = grammar.names.bracketedNames();
        }
        List<Option> storage = grammar.options.storage();
        Name tablespace = indexTablespace();
        return new Constraint.Key(
                name,
                primary,
                columns,
                include,
                nullsNotDistinct,
                storage,
                tablespace,
                null,
                keyDeferral(primary ? "PRIMARY KEY" : "UNIQUE"),
                position);
    }

    /// `NULLS [NOT] DISTINCT`; false is the default.
    boolean nullsNotDistinct() {
        if (tokens.accept("nulls", "not", "distinct")) {
            return true;
        }
        tokens.accept("nulls", "distinct");
        return false;
    }

    private Constraint references(@Nullable Name name, List<Name> columns, int position) {
        QualifiedName table = grammar.names.qualified();
        List<Name> referenced = grammar.names.optionalBracketedNames();
        Match match = Match.SIMPLE;
        if (tokens.accept("match")) {
            match =
                    switch (tokens.expectAny("simple", "full", "partial")) {
                        case "simple" -> Match.SIMPLE;
                        case "full" -> Match.FULL;
                        default -> Match.PARTIAL;
                    };
        }
        ReferentialAction onUpdate = ReferentialAction.NO_ACTION;
        ReferentialAction onDelete = ReferentialAction.NO_ACTION;
        List<String> events = new ArrayList<>(List.of("update", "delete"));
        while (!events.isEmpty() && tokens.accept("on")) {
            String event = tokens.expectAny(events.toArray(String[]::new));
            events.remove(event);
            if (event.equals("update")) {
                onUpdate = referentialAction();
            } else {
                onDelete = referentialAction();
            }
        }
        Attributes attributes = attributes();
        refuseMark(attributes.noInherit, "FOREIGN KEY", "NO INHERIT", position);
        return new Constraint.ForeignKey(
                name,
                columns,
                table,
                referenced,
                match,
                onUpdate,
                onDelete,
                attributes.deferral,
                attributes.notValid,
                attributes.notEnforced,
                position);
    }

    private ReferentialAction referentialAction() {
        return switch (tokens.expectAny("no", "restrict", "cascade", "set")) {
            case "no" -> {
                tokens.expect("action");
                yield ReferentialAction.NO_ACTION;
            }
            case "restrict" -> new ReferentialAction(ActionKind.RESTRICT, List.of());
            case "cascade" -> new ReferentialAction(ActionKind.CASCADE, List.of());
            default -> {
                ActionKind kind =
                        tokens.expectAny("null", "default").equals("null")
                                ? ActionKind.SET_NULL
                                : ActionKind.SET_DEFAULT;
                yield new ReferentialAction(kind, grammar.names.optionalBracketedNames());
            }
        };
    }

    private Constraint exclude(@Nullable Name name, int position) {
        String method = tokens.accept("using") ? tokens.name().text() : "btree";
        List<IndexElement> elements = new ArrayList<>();
        List<OperatorName> operators = new ArrayList<>();
        tokens.expect("(");
        do {
            elements.add(grammar.tables.indexElement());
            tokens.expect("with");
            operators.add(grammar.names.operator());
        } while (tokens.accept(","));
        tokens.expect(")");
        List<Name> include = tokens.accept("include") ? grammar.names.bracketedNames() : List.of();
        List<Option> storage = grammar.options.storage();
        Name tablespace = indexTablespace();
        Expression where = tokens.accept("where") ? bracketed() : null;
        return new Constraint.Exclude(
                name,
                method,
                elements,
                operators,
                include,
                storage,
                tablespace,
                where,
                keyDeferral("EXCLUDE"),
                position);
    }

    private @Nullable Name indexTablespace() {
        if (!tokens.accept("using", "index")) {
            return null;
        }
        tokens.expect("tablespace");
        return tokens.name();
    }

    private Expression bracketed() {
        tokens.expect("(");
        Expression expression = grammar.expressions.expression();
        tokens.expect(")");
        return expression;
    }

    /// What may stand behind a constraint, in any order.
    private static final class Attributes {
        private Deferral deferral = Deferral.NOT_DEFERRABLE;
        private boolean notValid;
        private boolean noInherit;
        private boolean notEnforced;
        private boolean enforced;
        private boolean notDeferrable;
        private boolean initiallyImmediate;

        boolean hasTiming() {
            return deferral != Deferral.NOT_DEFERRABLE || notDeferrable || initiallyImmediate;
        }
    }

    private Attributes attributes() {
        Attributes attributes = new Attributes();
        while (true) {
            if (tokens.accept("not", "deferrable")) {
                attributes.notDeferrable = true;
            } else if (tokens.accept("deferrable")) {
                if (attributes.deferral == Deferral.NOT_DEFERRABLE) {
                    attributes.deferral = Deferral.DEFERRABLE;
                }
            } else if (tokens.accept("initially", "deferred")) {
                attributes.deferral = Deferral.INITIALLY_DEFERRED;
            } else if (tokens.accept("initially", "immediate")) {
                attributes.initiallyImmediate = true;
            } else if (!acceptValidity(attributes)) {
                return attributes;
            }
            refuseContradiction(attributes);
        }
    }

    /// Throws 42601 if the attribute that was just read contradicts an earlier one.
    private void refuseContradiction(Attributes attributes) {
        int position = tokens.previous().position();
        boolean isDeferred = attributes.deferral == Deferral.INITIALLY_DEFERRED;
        if (attributes.notDeferrable && isDeferred) {
            throw Tokens.refusal(
                    "constraint declared INITIALLY DEFERRED must be DEFERRABLE", position);
        }
        if ((attributes.notDeferrable && attributes.deferral == Deferral.DEFERRABLE)
                || (attributes.initiallyImmediate && isDeferred)
                || (attributes.enforced && attributes.notEnforced)) {
            throw Tokens.refusal("conflicting constraint properties", position);
        }
    }

    private boolean acceptValidity(Attributes attributes) {
        if (tokens.accept("not", "valid")) {
            attributes.notValid = true;
            return true;
        }
        if (tokens.accept("no", "inherit")) {
            attributes.noInherit = true;
            return true;
        }
        if (acceptNotEnforced()) {
            attributes.notEnforced = true;
            return true;
        }
        if (tokens.acceptWord("enforced")) {
            attributes.enforced = true;
            return true;
        }
        return false;
    }

    private boolean acceptNotEnforced() {
        return tokens.atWord(1, "enforced")
                && tokens.accept("not")
                && tokens.acceptWord("enforced");
    }

    /// One of them; null if none stands here.
    @Nullable SequenceOption sequenceOption() {
        int position = tokens.position();
        if (tokens.accept("as")) {
            return new SequenceOption.As(grammar.types.type(), position);
        }
        if (tokens.accept("start")) {
            tokens.accept("with");
            return number(NumberKind.START, position);
        }
        if (tokens.accept("increment")) {
            tokens.accept("by");
            return number(NumberKind.INCREMENT, position);
        }
        if (tokens.accept("minvalue")) {
            return number(NumberKind.MINVALUE, position);
        }
        if (tokens.accept("maxvalue")) {
            return number(NumberKind.MAXVALUE, position);
        }
        if (tokens.accept("cache")) {
            return number(NumberKind.CACHE, position);
        }
        if (tokens.accept("cycle")) {
            return new SequenceOption.Cycle(true, position);
        }
        if (tokens.accept("no")) {
            return switch (tokens.expectAny("minvalue", "maxvalue", "cycle")) {
                case "minvalue" -> new SequenceOption.NoBound(NumberKind.MINVALUE, position);
                case "maxvalue" -> new SequenceOption.NoBound(NumberKind.MAXVALUE, position);
                default -> new SequenceOption.Cycle(false, position);
            };
        }
        return ownership(position);
    }

    private @Nullable SequenceOption ownership(int position) {
        if (tokens.accept("owned")) {
            tokens.expect("by");
            return new SequenceOption.OwnedBy(
                    tokens.accept("none") ? null : grammar.names.qualified(), position);
        }
        if (tokens.accept("sequence")) {
            tokens.expect("name");
            return new SequenceOption.SequenceName(grammar.names.qualified(), position);
        }
        if (tokens.accept("restart")) {
            boolean valued =
                    tokens.accept("with")
                            || tokens.atAny("+", "-")
                            || tokens.at(TokenKind.INTEGER)
                            || tokens.at(TokenKind.DECIMAL);
            return new SequenceOption.Restart(valued ? tokens.signedNumber() : null, position);
        }
        return null;
    }

    private SequenceOption number(NumberKind kind, int position) {
        return new SequenceOption.Number(kind, tokens.signedNumber(), position);
    }
}
