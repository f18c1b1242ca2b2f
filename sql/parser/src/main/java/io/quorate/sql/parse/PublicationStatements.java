package io.quorate.sql.parse;

import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.OnSubscription.Verb;
import io.quorate.sql.parse.ast.ObjectStatement.PublishedObjects;
import io.quorate.sql.parse.ast.ObjectStatement.PublishedTable;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.cursor.Tokens;
import java.util.ArrayList;
import java.util.List;

/// CREATE and ALTER of publications and subscriptions, and REPLICA IDENTITY.
final class PublicationStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    PublicationStatements(Grammar grammar) {
        this.grammar = grammar;
        tokens = grammar.tokens;
    }

    /// From PUBLICATION on.
    Statement create(int position) {
        tokens.expect("publication");
        Name name = tokens.name();
        boolean hasObjects = tokens.accept("for");
        boolean isForAllTables = hasObjects && tokens.accept("all");
        if (isForAllTables) {
            tokens.expect("tables");
        }
        return new ObjectStatement.CreatePublication(
                name,
                isForAllTables,
                hasObjects && !isForAllTables ? objects() : none(),
                grammar.options.storage(),
                position);
    }

    /// From PUBLICATION on.
    Statement alter(int position) {
        tokens.expect("publication");
        Name name = tokens.name();
        if (tokens.atAny("rename", "owner")) {
            return alterObject(ObjectKind.PUBLICATION, name, position);
        }
        String verb = tokens.expectAny("add", "set", "drop");
        return verb.equals("set") && tokens.at("(")
                ? new ObjectStatement.AlterPublication(
                        name, verb, none(), grammar.options.parameters(), position)
                : new ObjectStatement.AlterPublication(name, verb, objects(), List.of(), position);
    }

    /// From SUBSCRIPTION on.
    Statement createSubscription(int position) {
        tokens.expect("subscription");
        Name name = tokens.name();
        tokens.expect("connection");
        String connection = tokens.string();
        tokens.expect("publication");
        return new ObjectStatement.OnSubscription(
                Verb.CREATE,
                name,
                connection,
                grammar.names.nameList(),
                grammar.options.storage(),
                position);
    }

    /// From SUBSCRIPTION on.
    Statement alterSubscription(int position) {
        tokens.expect("subscription");
        Name name = tokens.name();
        if (tokens.atAny("rename", "owner")) {
            return alterObject(ObjectKind.SUBSCRIPTION, name, position);
        }
        Verb verb =
                switch (tokens.expectAny(
                        "enable",
                        "disable",
                        "connection",
                        "skip",
                        "refresh",
                        "add",
                        "drop",
                        "set")) {
                    case "enable" -> Verb.ENABLE;
                    case "disable" -> Verb.DISABLE;
                    case "connection" -> Verb.CONNECTION;
                    case "skip" -> Verb.SKIP;
                    case "refresh" -> Verb.REFRESH;
                    case "add" -> Verb.ADD_PUBLICATION;
                    case "drop" -> Verb.DROP_PUBLICATION;
                    default -> tokens.at("(") ? Verb.SET : Verb.SET_PUBLICATION;
                };
        String connection = verb == Verb.CONNECTION ? tokens.string() : "";
        List<Name> publications = List.of();
        List<Option> options = List.of();
        switch (verb) {
            case SET, SKIP -> options = grammar.options.parameters();
            case REFRESH, SET_PUBLICATION, ADD_PUBLICATION, DROP_PUBLICATION -> {
                tokens.expect("publication");
                publications = verb == Verb.REFRESH ? List.of() : grammar.names.nameList();
                options = grammar.options.storage();
            }
            case CREATE, ENABLE, DISABLE, CONNECTION -> {}
        }
        return new ObjectStatement.OnSubscription(
                verb, name, connection, publications, options, position);
    }

    private Statement alterObject(ObjectKind kind, Name name, int position) {
        AlterAction.Common action = new AlterActions(grammar).common();
        if (action == null) {
            throw tokens.syntaxError();
        }
        return new ObjectStatement.AlterObject(
                kind, new QualifiedName(List.of(name.text()), name.position()), action, position);
    }

    private PublishedObjects none() {
        return new PublishedObjects(List.of(), List.of(), false, tokens.position());
    }

    /// An item without TABLE or TABLES IN SCHEMA is of the kind before it.
    private PublishedObjects objects() {
        int position = tokens.position();
        if (!tokens.at("table") && !tokens.at("tables", "in")) {
            throw Tokens.refusal("invalid publication object list", position)
                    .withDetail(
                            "One of TABLE or TABLES IN SCHEMA must be specified before a standalone table or schema name.");
        }
        List<PublishedTable> tables = new ArrayList<>();
        List<Name> schemas = new ArrayList<>();
        boolean hasCurrentSchema = false;
        boolean isSchema = false;
        do {
            if (tokens.accept("tables", "in")) {
                tokens.expect("schema");
                isSchema = true;
            } else if (tokens.accept("table")) {
                isSchema = false;
            }
            if (!isSchema) {
                tables.add(table());
            } else if (tokens.accept("current_schema")) {
                hasCurrentSchema = true;
            } else {
                schemas.add(tokens.name());
            }
        } while (tokens.accept(","));
        return new PublishedObjects(tables, schemas, hasCurrentSchema, position);
    }

    private PublishedTable table() {
        int position = tokens.position();
        TableExpression.TableReference table = grammar.from.relation();
        List<Name> columns = grammar.names.optionalBracketedNames();
        Expression where = null;
        if (tokens.accept("where")) {
            tokens.expect("(");
            where = grammar.expressions.expression();
            tokens.expect(")");
        }
        return new PublishedTable(table, columns, where, position);
    }

    /// From REPLICA on.
    AlterAction replicaIdentity(int position) {
        tokens.expect("replica");
        tokens.expect("identity");
        return tokens.accept("using", "index")
                ? new AlterAction.SetReplicaIdentity("index", tokens.name(), position)
                : new AlterAction.SetReplicaIdentity(
                        tokens.expectAny("default", "full", "nothing"), null, position);
    }
}
