package io.quorate.sql.parse;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.RoutineCommand.Attribute;
import io.quorate.sql.parse.ast.RoutineCommand.Clause;
import io.quorate.sql.parse.ast.RoutineCommand.DefinitionOption;
import io.quorate.sql.parse.ast.RoutineCommand.Parameter;
import io.quorate.sql.parse.ast.RoutineCommand.Signature;
import io.quorate.sql.parse.ast.RoutineCommand.StandardBody;
import io.quorate.sql.parse.ast.RoutineCommand.WrittenType;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The statements that define functions, procedures and aggregates.
final class RoutineStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    RoutineStatements(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
    }

    static boolean isRoutine(ObjectKind kind) {
        return kind == ObjectKind.FUNCTION
                || kind == ObjectKind.PROCEDURE
                || kind == ObjectKind.ROUTINE
                || kind == ObjectKind.AGGREGATE;
    }

    /// From FUNCTION, PROCEDURE or AGGREGATE on.
    Statement create(boolean orReplace, int position) {
        ObjectKind kind = kind();
        QualifiedName name = name();
        if (kind == ObjectKind.AGGREGATE) {
            return createAggregate(orReplace, name, position);
        }
        List<Parameter> parameters = new ArrayList<>(parameters(true));
        WrittenType result = null;
        if (kind == ObjectKind.FUNCTION && tokens.at("returns") && !tokens.peek(1).is("null")) {
            tokens.next();
            if (tokens.accept("table")) {
                tokens.expect("(");
                parameters.addAll(
                        grammar.names.commaList(
                                () -> new Parameter("table", parameterName(), type(), null)));
                tokens.expect(")");
            } else {
                result = type();
            }
        }
        List<Clause> clauses = clauses(true);
        return new ObjectStatement.OnRoutines(
                new RoutineCommand.Create(
                        kind, orReplace, name, parameters, result, clauses, standardBody()),
                position);
    }

    /// From the kind on.
    Statement alter(int position) {
        ObjectKind kind = kind();
        Signature routine = signature();
        AlterAction.Common action = new AlterActions(grammar).common();
        if (action != null) {
            return new ObjectStatement.OnRoutines(
                    new RoutineCommand.Move(kind, routine, action), position);
        }
        if (tokens.atAny("depends", "no")) {
            return grammar.statements.unsupported(
                    "alter " + kind.sql() + " depends on extension", position);
        }
        List<Clause> clauses = kind == ObjectKind.AGGREGATE ? List.of() : clauses(false);
        if (clauses.isEmpty()) {
            throw tokens.syntaxError();
        }
        tokens.accept("restrict");
        return new ObjectStatement.OnRoutines(
                new RoutineCommand.Alter(kind, routine, clauses), position);
    }

    /// What follows the kind.
    Statement drop(ObjectKind kind, int position) {
        boolean ifExists = tokens.accept("if", "exists");
        List<Signature> routines = grammar.names.commaList(this::signature);
        return new ObjectStatement.OnRoutines(
                new RoutineCommand.Drop(kind, ifExists, routines, grammar.objects.cascade()),
                position);
    }

    /// What follows the kind.
    Statement comment(ObjectKind kind, int position) {
        Signature routine = signature();
        tokens.expect("is");
        return new ObjectStatement.OnRoutines(
                new RoutineCommand.Comment(
                        kind, routine, tokens.accept("null") ? null : tokens.string()),
                position);
    }

    Signature signature() {
        QualifiedName name = name();
        return new Signature(name, tokens.at("(") ? parameters(false) : null);
    }

    private ObjectKind kind() {
        return ObjectKind.valueOf(tokens.next().text().toUpperCase(Locale.ROOT));
    }

    private QualifiedName name() {
        return grammar.names.dotted(
                tokens.peek().isTypeOrFunctionName() ? tokens.label() : tokens.name());
    }

    /// The `(*)` of an aggregate is an empty list.
    private List<Parameter> parameters(boolean withDefaults) {
        tokens.expect("(");
        List<Parameter> parameters =
                tokens.at(")") || tokens.accept("*")
                        ? List.of()
                        : grammar.names.commaList(() -> parameter(withDefaults));
        if (tokens.at("order")) {
            throw orderedSet();
        }
        tokens.expect(")");
        return parameters;
    }

    private Parameter parameter(boolean withDefault) {
        if (tokens.at("order")) {
            throw orderedSet();
        }
        String mode = mode();
        Name name = atParameterName() ? parameterName() : null;
        if (mode == null && name != null) {
            mode = mode();
        }
        WrittenType type = type();
        boolean hasDefault = withDefault && (tokens.accept("default") || tokens.accept("="));
        return new Parameter(
                mode, name, type, hasDefault ? grammar.expressions.expression() : null);
    }

    private QuorateException orderedSet() {
        return Tokens.refusal(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                "a user-defined ordered-set aggregate is not supported",
                tokens.position());
    }

    private @Nullable String mode() {
        if (tokens.accept("in")) {
            return tokens.accept("out") ? "inout" : "in";
        }
        return tokens.atAny("out", "inout", "variadic") ? tokens.next().text() : null;
    }

    /// A name is followed by a word that does not continue a type.
    private boolean atParameterName() {
        Token next = tokens.peek(1);
        return tokens.peek().isTypeOrFunctionName()
                && !grammar.types.atBuiltIn()
                && next.isLabel()
                && !next.is("default")
                && !next.is("array")
                && !next.is("order");
    }

    private Name parameterName() {
        if (!tokens.peek().isTypeOrFunctionName()) {
            throw tokens.syntaxError();
        }
        return tokens.label();
    }

    private WrittenType type() {
        TypeName type = grammar.types.type();
        return new WrittenType(type, type.name().parts().size() > 1 && tokens.accept("%", "type"));
    }

    private List<Clause> clauses(boolean isCreate) {
        List<Clause> clauses = new ArrayList<>();
        while (true) {
            Clause clause = isCreate ? definitionClause() : null;
            clause = clause != null ? clause : commonClause();
            if (clause == null) {
                return clauses;
            }
            clauses.add(clause);
        }
    }

    private @Nullable Clause definitionClause() {
        int position = tokens.position();
        if (tokens.accept("as")) {
            String text = tokens.string();
            if (tokens.at(",")) {
                throw unsupported("a function in an object file", position);
            }
            return new Attribute("as", text, position);
        }
        if (tokens.accept("language")) {
            return new Attribute(
                    "language",
                    tokens.at(TokenKind.STRING) ? tokens.string() : tokens.label().text(),
                    position);
        }
        if (tokens.atAny("window", "transform")) {
            throw unsupported(
                    "a " + tokens.peek().text().toUpperCase(Locale.ROOT) + " function", position);
        }
        return null;
    }

    private @Nullable Clause commonClause() {
        int position = tokens.position();
        if (tokens.atAny("immutable", "stable", "volatile")) {
            return new Attribute("volatility", tokens.next().text(), position);
        }
        if (tokens.accept("strict")) {
            return new Attribute("strict", "true", position);
        }
        if (tokens.at("called") || tokens.at("returns", "null")) {
            boolean isStrict = tokens.accept("returns", "null");
            tokens.accept("called");
            tokens.expect("on", "null");
            tokens.expect("input");
            return new Attribute("strict", Boolean.toString(isStrict), position);
        }
        if (tokens.accept("external", "security") || tokens.accept("security")) {
            return new Attribute("security", tokens.expectAny("definer", "invoker"), position);
        }
        if (tokens.at("leakproof") || tokens.at("not", "leakproof")) {
            boolean isLeakproof = !tokens.accept("not");
            return new Attribute(tokens.next().text(), Boolean.toString(isLeakproof), position);
        }
        if (tokens.atAny("cost", "rows")) {
            return new Attribute(tokens.next().text(), tokens.signedNumber(), position);
        }
        if (tokens.accept("parallel")) {
            return new Attribute("parallel", tokens.name().text(), position);
        }
        if (tokens.at("support")) {
            throw unsupported("a SUPPORT function", position);
        }
        if (tokens.at("reset")) {
            return new RoutineCommand.Setting(grammar.session.reset());
        }
        return tokens.accept("set") ? setting(position) : null;
    }

    private Clause setting(int position) {
        int words = 1;
        while (tokens.peek(words).is(".")) {
            words += 2;
        }
        if (!tokens.peek(words).is("from")) {
            return new RoutineCommand.Setting(grammar.session.setting(false, position));
        }
        String name = String.join(".", grammar.names.qualified().parts());
        tokens.expect("from", "current");
        return new RoutineCommand.CurrentSetting(name);
    }

    private @Nullable StandardBody standardBody() {
        if (tokens.at("return")) {
            return new StandardBody(true, List.of(bodyStatement()));
        }
        if (!tokens.accept("begin", "atomic")) {
            return null;
        }
        List<Statement> statements = new ArrayList<>();
        tokens.enter();
        while (!tokens.accept("end")) {
            if (!tokens.at(";")) {
                statements.add(bodyStatement());
            }
            tokens.expect(";");
        }
        tokens.leave();
        return new StandardBody(false, statements);
    }

    private Statement bodyStatement() {
        return tokens.accept("return")
                ? io.quorate.sql.parse.ast.build.Statements.selectValues(
                        List.of(grammar.expressions.expression()))
                : grammar.statements.statement();
    }

    /// In the old syntax the options follow the name, and BASETYPE among them gives the only argument.
    private Statement createAggregate(boolean orReplace, QualifiedName name, int position) {
        boolean isOld = tokens.peek(2).is("=");
        List<Parameter> parameters = new ArrayList<>(isOld ? List.of() : parameters(false));
        List<DefinitionOption> options = new ArrayList<>();
        for (DefinitionOption option : definition()) {
            TypeName type = option.type();
            if (!isOld || !option.name().text().equals("basetype")) {
                options.add(option);
            } else if (type != null && !type.name().last().equalsIgnoreCase("any")) {
                parameters.add(new Parameter(null, null, new WrittenType(type, false), null));
            } else if (type == null && !"any".equalsIgnoreCase(option.text())) {
                throw Tokens.refusal(
                        "BASETYPE must be the name of a type", option.name().position());
            }
        }
        return new ObjectStatement.OnRoutines(
                new RoutineCommand.CreateAggregate(orReplace, name, parameters, options), position);
    }

    /// Reads `(name = value, …)`.
    List<DefinitionOption> definition() {
        tokens.expect("(");
        List<DefinitionOption> options = grammar.names.commaList(this::definitionOption);
        tokens.expect(")");
        return options;
    }

    private DefinitionOption definitionOption() {
        Name name = tokens.label();
        if (!tokens.accept("=")) {
            return new DefinitionOption(name, null, null, null);
        }
        if (tokens.at("operator", "(")
                || (grammar.names.atBareOperator()
                        && (tokens.peek(1).is(",") || tokens.peek(1).is(")")))) {
            return new DefinitionOption(name, null, grammar.names.operator(), null);
        }
        return tokens.peek().isTypeOrFunctionName() || grammar.types.atBuiltIn()
                ? new DefinitionOption(name, grammar.types.type(), null, null)
                : new DefinitionOption(name, null, null, grammar.options.scalar());
    }

    private static QuorateException unsupported(String what, int position) {
        return Tokens.refusal(
                ErrorCode.FEATURE_NOT_SUPPORTED, what + " is not supported", position);
    }
}
