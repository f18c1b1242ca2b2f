package io.quorate.sql.parse;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.AttributeAction;
import io.quorate.sql.parse.ast.ObjectStatement.DomainAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement.AlterTable;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ALTER of everything but roles. The actions upon tables are in [AlterActions].
final class AlterStatements {
    private final Grammar grammar;
    private final Tokens tokens;
    private final AlterActions actions;

    AlterStatements(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
        this.actions = new AlterActions(grammar);
    }

    Statement alter() {
        int position = tokens.expect("alter").position();
        ObjectKind generic = new ObjectKinds(grammar).acceptGeneric();
        if (generic != null) {
            return object(generic, position);
        }
        Token word = tokens.peek();
        return switch (word.text()) {
            case "table" -> relation(ObjectKind.TABLE, position);
            case "index" -> relation(ObjectKind.INDEX, position);
            case "view" -> relation(ObjectKind.VIEW, position);
            case "sequence" -> sequence(position);
            case "materialized" -> {
                tokens.next();
                if (!tokens.at("view")) {
                    throw tokens.syntaxError();
                }
                yield relation(ObjectKind.MATERIALIZED_VIEW, position);
            }
            case "schema" -> object(new ObjectKinds(grammar).kind(), position);
            case "type" -> type(position);
            case "domain" -> domain(position);
            case "extension" -> extension(position);
            case "statistics" -> new TuningStatements(grammar).alterStatistics(position);
            case "operator" -> {
                tokens.next();
                yield new OperatorStatements(grammar).alter(position);
            }
            case "large" -> largeObject(position);

            case "database" -> database(position);
            case "default" -> grammar.roles.defaultPrivileges(position);
            case "role", "user", "group" ->
                    tokens.peek(1).is("mapping")
                            ? unsupported(position)
                            : grammar.roles.alter(position);
            case "function", "procedure", "routine", "aggregate" ->
                    grammar.routines.alter(position);
            case "trigger" -> grammar.triggers.alter(position);
            case "policy" -> grammar.policies.alter(position);
            case "text" -> new TextSearchStatements(grammar).alter(position);
            case "subscription" -> new PublicationStatements(grammar).alterSubscription(position);
            case "publication" -> new PublicationStatements(grammar).alter(position);
            case "node" -> node(position);
            case "system" -> system(position);
            default -> otherObject(position);
        };
    }

    private Statement extension(int position) {
        tokens.next();
        Name name = tokens.name();
        if (tokens.accept("set", "schema")) {
            return new ObjectStatement.AlterObject(
                    ObjectKind.EXTENSION,
                    new QualifiedName(List.of(name.text()), name.position()),
                    new AlterAction.SetSchema(tokens.name(), position),
                    position);
        }
        return tokens.accept("update")
                ? new ObjectStatement.UpdateExtension(
                        name, tokens.accept("to") ? grammar.options.scalar() : null, position)
                : grammar.statements.unsupported("alter extension", position);
    }

    private Statement largeObject(int position) {
        tokens.expect("large", "object");
        QualifiedName oid = new ObjectKinds(grammar).largeObject();
        tokens.expect("owner", "to");
        return new ObjectStatement.AlterObject(
                ObjectKind.LARGE_OBJECT,
                oid,
                new AlterAction.OwnerTo(grammar.names.role(), position),
                position);
    }

    private Statement system(int position) {
        tokens.next();
        return new UtilityStatement.AlterSystem(
                tokens.at("reset")
                        ? grammar.session.reset()
                        : grammar.session.setting(false, tokens.expect("set").position()),
                position);
    }

    private Statement node(int position) {
        tokens.next();
        int node = tokens.integer();
        if (tokens.acceptWord("resume")) {
            return new UtilityStatement.DrainNode(node, true, null, null, null, position);
        }
        if (tokens.acceptWord("drain")) {
            Integer delay = tokens.acceptWord("delay") ? tokens.integer() : null;
            Integer connections = timeout("connection");
            Integer transactions = timeout("transaction");
            return new UtilityStatement.DrainNode(
                    node, false, delay, connections, transactions, position);
        }
        boolean decommission = tokens.acceptWord("decommission");
        if (!decommission) {
            tokens.expectWord("recommission");
        }
        return new UtilityStatement.AlterNode(node, decommission, position);
    }

    private @Nullable Integer timeout(String keyword) {
        if (!tokens.accept(keyword)) {
            return null;
        }
        tokens.expectWord("timeout");
        return tokens.integer();
    }

    /// ALTER of a kind that Quorate knows by its words only.
    private Statement otherObject(int position) {
        if (!tokens.atAny(
                "access",
                "conversion",
                "event",
                "foreign",
                "language",
                "procedural",
                "rule",
                "server",
                "tablespace")) {
            throw tokens.syntaxError();
        }
        return unsupported(position);
    }

    private Statement unsupported(int position) {
        return grammar.statements.unsupported("alter " + tokens.next().text(), position);
    }

    private Statement relation(ObjectKind kind, int position) {
        tokens.next();
        if (tokens.at("all", "in")) {
            return new TuningStatements(grammar).setTablespace("ALTER " + kind.sql(), position);
        }
        boolean ifExists = tokens.accept("if", "exists");
        boolean only = kind == ObjectKind.TABLE && tokens.accept("only");
        QualifiedName name = grammar.names.qualified();
        if (kind == ObjectKind.TABLE && !only) {
            tokens.accept("*");
        }
        return new AlterTable(kind, ifExists, only, name, actions.actions(), position);
    }

    private Statement sequence(int position) {
        tokens.next();
        boolean ifExists = tokens.accept("if", "exists");
        QualifiedName name = grammar.names.qualified();
        if (tokens.atAny("rename", "owner") || isSetOfRelation()) {
            return new AlterTable(
                    ObjectKind.SEQUENCE, ifExists, false, name, actions.actions(), position);
        }
        List<Constraint.SequenceOption> options = grammar.constraints.sequenceOptions();
        if (options.isEmpty()) {
            throw tokens.syntaxError();
        }
        return new ObjectStatement.AlterSequence(ifExists, name, options, position);
    }

    private boolean isSetOfRelation() {
        return tokens.at("set", "schema")
                || tokens.at("set", "logged")
                || tokens.at("set", "unlogged");
    }

    private Statement object(ObjectKind kind, int position) {
        QualifiedName name = grammar.names.qualified();
        AlterAction.Common action = actions.common();
        if (action != null) {
            return new ObjectStatement.AlterObject(kind, name, action, position);
        }
        if (kind != ObjectKind.COLLATION) {
            throw tokens.syntaxError();
        }
        tokens.expect("refresh", "version");
        return new ObjectStatement.RefreshCollation(name, position);
    }

    private Statement type(int position) {
        tokens.next();
        QualifiedName name = grammar.names.qualified();
        if (tokens.accept("add", "value")) {
            return addEnumValue(name, position);
        }
        if (tokens.accept("rename", "value")) {
            String from = tokens.string();
            tokens.expect("to");
            return new ObjectStatement.RenameEnumValue(name, from, tokens.string(), position);
        }
        if (isAttributeAction()) {
            return new ObjectStatement.AlterComposite(
                    name, grammar.names.commaList(this::attributeAction), position);
        }
        AlterAction.Common action = actions.common();
        if (action == null) {
            if (!tokens.atAny("add", "drop", "alter", "set", "rename")) {
                throw tokens.syntaxError();
            }
            return grammar.statements.unsupported("alter type", position);
        }
        return new ObjectStatement.AlterObject(ObjectKind.TYPE, name, action, position);
    }

    private boolean isAttributeAction() {
        return tokens.at("add", "attribute")
                || tokens.at("drop", "attribute")
                || tokens.at("alter", "attribute")
                || tokens.at("rename", "attribute");
    }

    private AttributeAction attributeAction() {
        String verb = tokens.expectAny("add", "drop", "alter", "rename");
        tokens.expect("attribute");
        AttributeAction action =
                switch (verb) {
                    case "add" -> new AttributeAction.Add(grammar.objects.attribute());
                    case "drop" ->
                            new AttributeAction.Drop(
                                    tokens.accept("if", "exists"),
                                    tokens.name(),
                                    tokens.at("cascade"));
                    case "rename" -> {
                        Name from = tokens.name();
                        tokens.expect("to");
                        yield new AttributeAction.Rename(from, tokens.name());
                    }
                    default -> {
                        Name attribute = tokens.name();
                        tokens.accept("set", "data");
                        tokens.expect("type");
                        yield new AttributeAction.AlterType(attribute, grammar.types.type());
                    }
                };
        grammar.objects.cascade();
        return action;
    }

    private Statement addEnumValue(QualifiedName name, int position) {
        boolean ifNotExists = tokens.accept("if", "not", "exists");
        String label = tokens.string();
        String neighbour = null;
        boolean before = false;
        if (tokens.atAny("before", "after")) {
            before = tokens.next().is("before");
            neighbour = tokens.string();
        }
        return new ObjectStatement.AddEnumValue(
                name, ifNotExists, label, neighbour, before, position);
    }

    private Statement domain(int position) {
        tokens.next();
        QualifiedName name = grammar.names.qualified();
        DomainAction action = domainAction();
        if (action != null) {
            return new ObjectStatement.AlterDomain(name, action, position);
        }
        if (tokens.at("rename", "constraint")) {
            return grammar.statements.unsupported("alter domain rename constraint", position);
        }
        AlterAction.Common common = actions.common();
        if (common == null) {
            throw tokens.syntaxError();
        }
        return new ObjectStatement.AlterObject(ObjectKind.DOMAIN, name, common, position);
    }

    private @Nullable DomainAction domainAction() {
        if (tokens.accept("set", "default")) {
            return new DomainAction.SetDefault(grammar.expressions.expression());
        }
        if (tokens.accept("drop", "default")) {
            return new DomainAction.DropDefault();
        }
        if (tokens.accept("set", "not", "null")) {
            return new DomainAction.SetNotNull();
        }
        if (tokens.accept("drop", "not", "null")) {
            return new DomainAction.DropNotNull();
        }
        if (tokens.accept("add")) {
            if (tokens.at("not", "null") || (tokens.at("constraint") && tokens.peek(2).is("not"))) {
                throw Tokens.refusal(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "ADD NOT NULL on a domain is not supported",
                                tokens.position())
                        .withHint("Use SET NOT NULL.");
            }
            return new DomainAction.AddConstraint(grammar.constraints.ofTable());
        }
        if (tokens.accept("validate", "constraint")) {
            return new DomainAction.ValidateConstraint(tokens.name());
        }
        if (tokens.accept("drop", "constraint")) {
            boolean ifExists = tokens.accept("if", "exists");
            Name constraint = tokens.name();
            return new DomainAction.DropConstraint(ifExists, constraint, grammar.objects.cascade());
        }
        return null;
    }

    private Statement database(int position) {
        tokens.next();
        Name name = tokens.name();
        if (tokens.at("set", "tablespace")) {
            return new TuningStatements(grammar).setTablespace("ALTER DATABASE", position);
        }
        if (tokens.at("set")) {
            return grammar.roles.alterSetting(null, name, position);
        }
        if (tokens.at("reset")) {
            return grammar.roles.alterSetting(null, name, position);
        }
        if (tokens.at("refresh")) {
            return grammar.statements.unsupported(
                    "alter database " + tokens.next().text(), position);
        }
        AlterAction.Common action = actions.common();
        if (action == null) {
            return new ObjectStatement.AlterDatabase(
                    name, grammar.objects.databaseOptions(), position);
        }
        return new ObjectStatement.AlterObject(
                ObjectKind.DATABASE,
                new QualifiedName(List.of(name.text()), name.position()),
                action,
                position);
    }
}
