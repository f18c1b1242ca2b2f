package io.quorate.sql.parse;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.SystemTime;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.UtilityStatement.CopyEnd;
import io.quorate.sql.parse.ast.UtilityStatement.CopySource;
import io.quorate.sql.parse.ast.UtilityStatement.Fetch;
import io.quorate.sql.parse.ast.UtilityStatement.VacuumTarget;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// COPY, EXPLAIN, prepared statements, cursors and upkeep. Each method reads a whole statement from
/// its first word on.
final class UtilityStatements {
    private static final Set<String> VACUUM_OPTIONS =
            Set.of(
                    "analyse",
                    "analyze",
                    "buffer_usage_limit",
                    "disable_page_skipping",
                    "freeze",
                    "full",
                    "index_cleanup",
                    "only_database_stats",
                    "parallel",
                    "process_main",
                    "process_toast",
                    "skip_database_stats",
                    "skip_locked",
                    "truncate",
                    "verbose");

    private final Grammar grammar;
    private final Tokens tokens;

    UtilityStatements(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
    }

    Statement copy() {
        int position = tokens.next().position();
        List<Option> options = new ArrayList<>();
        if (tokens.at("binary")) {
            options.add(Options.text("format", "binary", tokens.next().position()));
        }
        CopySource source = copySource();
        boolean from =
                source instanceof CopySource.Table
                        ? tokens.expectAny("from", "to").equals("from")
                        : !tokens.expect("to").is("to");
        CopyEnd end = copyEnd();
        if (source instanceof CopySource.Table) {
            int at = tokens.position();
            if (tokens.accept("using")) {
                tokens.expect("delimiters");
                options.add(Options.text("delimiter", tokens.string(), at));
            }
        }
        tokens.accept("with");
        if (tokens.at("(")) {
            options.addAll(grammar.options.list());
        } else {
            legacyCopyOptions(options);
        }
        int at = tokens.position();
        Expression where = tokens.accept("where") ? grammar.expressions.expression() : null;
        if (where != null && !from) {
            throw Tokens.refusal("WHERE clause not allowed with COPY TO", at);
        }
        return new UtilityStatement.Copy(source, from, end, options, where, position);
    }

    Statement explain() {
        int position = tokens.next().position();
        List<Option> options = new ArrayList<>();
        if (tokens.at("(") && !grammar.queries.atBracketedStart()) {
            options.addAll(grammar.options.list());
        } else {
            if (tokens.atAny("analyze", "analyse")) {
                options.add(Options.word("analyze", tokens.next().position()));
            }
            if (tokens.at("verbose")) {
                options.add(Options.word("verbose", tokens.next().position()));
            }
        }
        int start = tokens.peek().start();
        Statement statement = explainable();
        String sent = tokens.source(start, tokens.previous().end());
        return new UtilityStatement.Explain(options, statement, sent, position);
    }

    Statement prepare() {
        if (tokens.peek(1).is("transaction")) {
            return grammar.session.prepareTransaction();
        }
        int position = tokens.next().position();
        Name name = tokens.name();
        List<TypeName> types = List.of();
        if (tokens.accept("(")) {
            types = grammar.names.commaList(grammar.types::type);
            tokens.expect(")");
        }
        tokens.expect("as");
        return new UtilityStatement.Prepare(name, types, grammar.data.queryOrChange(), position);
    }

    UtilityStatement.Execute execute() {
        int position = tokens.expect("execute").position();
        Name name = tokens.name();
        List<Expression> arguments = List.of();
        if (tokens.accept("(")) {
            arguments = grammar.expressions.list();
            tokens.expect(")");
        }
        return new UtilityStatement.Execute(name, arguments, position);
    }

    Statement deallocate() {
        int position = tokens.next().position();
        if (!atEnd(1)) {
            tokens.accept("prepare");
        }
        return new UtilityStatement.Deallocate(
                tokens.accept("all") ? null : tokens.name(), position);
    }

    Statement declare() {
        int position = tokens.next().position();
        Name name = tokens.name();
        boolean binary = false;
        Boolean insensitive = null;
        Boolean scroll = null;
        while (!tokens.at("cursor")) {
            if (tokens.accept("binary")) {
                binary = true;
            } else if (tokens.atAny("insensitive", "asensitive")) {
                insensitive =
                        agreeing(
                                insensitive,
                                tokens.next().is("insensitive"),
                                "ASENSITIVE and INSENSITIVE");
            } else {
                scroll = agreeing(scroll, !tokens.accept("no"), "SCROLL and NO SCROLL");
                tokens.expect("scroll");
            }
        }
        tokens.expect("cursor");
        boolean hold = tokens.accept("with", "hold");
        if (!hold) {
            tokens.accept("without", "hold");
        }
        tokens.expect("for");
        Query query = grammar.queries.query();
        return new UtilityStatement.DeclareCursor(
                name, binary, scroll, Boolean.TRUE.equals(insensitive), hold, query, position);
    }

    /// Returns the value of a cursor's option. Throws if its opposite was written before.
    private static boolean agreeing(@Nullable Boolean earlier, boolean value, String opposites) {
        if (earlier != null && earlier != value) {
            throw new QuorateException(
                    ErrorCode.INVALID_CURSOR_DEFINITION, "cannot specify both " + opposites);
        }
        return value;
    }

    /// FETCH and MOVE.
    Statement fetch() {
        Token word = tokens.next();
        Fetch.Direction direction = Fetch.Direction.FORWARD;
        long count = 1;
        if (tokens.peek().isColumnName() && atEnd(1)) {
            return new Fetch(tokens.name(), word.is("move"), direction, count, word.position());
        }
        if (atCount()) {
            count = tokens.signedInteger();
        } else if (tokens.accept("all")) {
            count = Fetch.ALL;
        } else if (tokens.accept("prior")) {
            direction = Fetch.Direction.BACKWARD;
        } else if (tokens.accept("first")) {
            direction = Fetch.Direction.ABSOLUTE;
        } else if (tokens.accept("last")) {
            direction = Fetch.Direction.ABSOLUTE;
            count = -1;
        } else if (tokens.atAny("absolute", "relative")) {
            direction =
                    tokens.next().is("absolute")
                            ? Fetch.Direction.ABSOLUTE
                            : Fetch.Direction.RELATIVE;
            count = tokens.signedInteger();
        } else if (tokens.atAny("forward", "backward")) {
            direction =
                    tokens.next().is("forward")
                            ? Fetch.Direction.FORWARD
                            : Fetch.Direction.BACKWARD;
            count = atCount() ? tokens.signedInteger() : tokens.accept("all") ? Fetch.ALL : 1;
        } else {
            tokens.accept("next");
        }
        if (!tokens.accept("from")) {
            tokens.accept("in");
        }
        return new Fetch(tokens.name(), word.is("move"), direction, count, word.position());
    }

    Statement close() {
        int position = tokens.next().position();
        return new UtilityStatement.CloseCursor(
                tokens.accept("all") ? null : tokens.name(), position);
    }

    Statement vacuum() {
        int position = tokens.next().position();
        List<Option> options = new ArrayList<>();
        if (tokens.at("(")) {
            options.addAll(optionsOf("VACUUM", VACUUM_OPTIONS));
        } else {
            for (String word : List.of("full", "freeze", "verbose", "analyze")) {
                if (tokens.at(word)) {
                    options.add(Options.word(word, tokens.next().position()));
                }
            }
        }
        return new UtilityStatement.Vacuum(true, options, vacuumTargets(), position);
    }

    Statement analyze() {
        int position = tokens.next().position();
        List<Option> options = new ArrayList<>();
        if (tokens.at("(")) {
            options.addAll(
                    optionsOf("ANALYZE", Set.of("buffer_usage_limit", "skip_locked", "verbose")));
        } else if (tokens.at("verbose")) {
            options.add(Options.word("verbose", tokens.next().position()));
        }
        return new UtilityStatement.Vacuum(false, options, vacuumTargets(), position);
    }

    /// Reads a list of options, and refuses a name that the command does not have.
    private List<Option> optionsOf(String command, Set<String> known) {
        List<Option> options = grammar.options.list();
        for (Option option : options) {
            if (!known.contains(option.name())) {
                throw Tokens.refusal(
                        "unrecognized %s option \"%s\"".formatted(command, option.name()),
                        option.position());
            }
        }
        return options;
    }

    Statement admin() {
        int position = tokens.next().position();
        if (tokens.acceptWord("upgrade")) {
            if (tokens.acceptWord("partitions")) {
                return new UtilityStatement.UpgradePartitions(position);
            }
            if (tokens.accept("cluster")) {
                return new UtilityStatement.UpgradeCluster(position);
            }
            tokens.expect("catalog");
            return new UtilityStatement.UpgradeCatalog(position);
        }
        if (tokens.acceptWord("register")) {
            tokens.expect("extension");
            Name name = tokens.name();
            tokens.expect("(");
            List<Option> files = grammar.names.commaList(this::extensionFile);
            tokens.expect(")");
            return new ObjectStatement.RegisterExtension(name, files, position);
        }
        if (tokens.acceptWord("unregister")) {
            tokens.expect("extension");
            return new ObjectStatement.RegisterExtension(tokens.name(), List.of(), position);
        }
        if (tokens.acceptWord("compact")) {
            return new UtilityStatement.Compact(
                    tokens.accept("table") ? grammar.names.qualified() : null, position);
        }
        tokens.expect("check");
        if (tokens.acceptWord("replicas")) {
            return new UtilityStatement.CheckReplicas(
                    tokens.accept("from", "table") ? grammar.names.qualified() : null, position);
        }
        tokens.expect("table");
        return new UtilityStatement.CheckTables(grammar.names.qualifiedList(), position);
    }

    private Option extensionFile() {
        int position = tokens.position();
        String file = tokens.string();
        tokens.expect("=");
        return Options.text(file, tokens.string(), position);
    }

    Statement flashback() {
        int position = tokens.next().position();
        String noun = tokens.expectAny("table", "schema", "database");
        ObjectKind kind = ObjectKind.valueOf(noun.toUpperCase(Locale.ROOT));
        List<QualifiedName> names = new ArrayList<>();
        do {
            names.add(flashbackName(kind));
        } while (kind != ObjectKind.DATABASE && tokens.accept(","));
        UtilityStatement.Flashback.Point point = UtilityStatement.Flashback.Point.SYSTEM_TIME;
        SystemTime time = null;
        if (kind == ObjectKind.TABLE && tokens.accept("to", "before", "truncate")) {
            point = UtilityStatement.Flashback.Point.BEFORE_TRUNCATE;
        } else if (tokens.accept("to")) {
            tokens.expect("before");
            tokens.expect("drop");
            point = UtilityStatement.Flashback.Point.BEFORE_DROP;
        } else {
            time = grammar.systemTimes.clause();
        }
        QualifiedName newName = tokens.accept("rename", "to") ? flashbackName(kind) : null;
        if (newName != null && names.size() > 1) {
            throw Tokens.refusal("RENAME TO takes a single " + noun, newName.position());
        }
        return new UtilityStatement.Flashback(kind, names, point, time, newName, position);
    }

    private QualifiedName flashbackName(ObjectKind kind) {
        QualifiedName name = grammar.names.qualified();
        if (kind != ObjectKind.TABLE && name.parts().size() > 1) {
            throw Tokens.refusal(
                    "the name of a schema or database cannot be qualified", name.position());
        }
        return name;
    }

    Statement reindex() {
        int position = tokens.next().position();
        List<Option> options =
                tokens.at("(")
                        ? optionsOf("REINDEX", Set.of("concurrently", "tablespace", "verbose"))
                        : List.of();
        String kind = tokens.expectAny("index", "table", "schema", "system", "database");
        boolean concurrently =
                tokens.accept("concurrently")
                        || options.stream()
                                .anyMatch(
                                        each -> each.name().equals("concurrently") && each.flag());
        if (List.of("database", "system").contains(kind)
                && (tokens.at(";") || tokens.at(TokenKind.END))) {
            throw Tokens.refusal(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "REINDEX without the database's name is not supported",
                    tokens.position());
        }
        QualifiedName name = grammar.names.qualified();
        return new UtilityStatement.Rebuild("reindex " + kind, concurrently, name, position);
    }

    Statement checkpoint() {
        return new UtilityStatement.Checkpoint(tokens.next().position());
    }

    Statement doBlock() {
        int position = tokens.next().position();
        Name language = null;
        String code = null;
        while (code == null || tokens.at("language")) {
            if (tokens.accept("language")) {
                language =
                        tokens.at(TokenKind.STRING)
                                ? new Name(tokens.string(), tokens.previous().position())
                                : tokens.name();
            } else {
                code = tokens.string();
            }
        }
        return new UtilityStatement.Do(language, code, position);
    }

    Statement call() {
        int position = tokens.next().position();
        Token name = tokens.peek();
        if (!(grammar.primaries.primary() instanceof Expression.FunctionCall call)) {
            throw tokens.syntaxError(name.kind() == TokenKind.IDENTIFIER ? tokens.peek() : name);
        }
        return new UtilityStatement.Call(call, position);
    }

    private CopySource copySource() {
        int position = tokens.position();
        if (tokens.accept("(")) {
            Statement statement = grammar.data.queryOrChange();
            tokens.expect(")");
            return new CopySource.Rows(statement, position);
        }
        QualifiedName table = grammar.names.qualified();
        return new CopySource.Table(table, grammar.names.optionalBracketedNames(), position);
    }

    /// STDIN and STDOUT may be mixed up: the direction is said already.
    private CopyEnd copyEnd() {
        if (tokens.accept("program")) {
            return new CopyEnd.Program(tokens.string());
        }
        if (tokens.at(TokenKind.STRING)) {
            return new CopyEnd.File(tokens.string());
        }
        tokens.expectAny("stdin", "stdout");
        return new CopyEnd.Client();
    }

    /// `CSV HEADER DELIMITER ',' …` without brackets, from before PostgreSQL 9.0.
    private void legacyCopyOptions(List<Option> options) {
        while (true) {
            int position = tokens.position();
            if (tokens.atAny("binary", "csv")) {
                options.add(Options.text("format", tokens.next().text(), position));
            } else if (tokens.atAny("freeze", "header")) {
                options.add(Options.word(tokens.next().text(), position));
            } else if (tokens.atAny("delimiter", "null", "quote", "escape", "encoding")) {
                String name = tokens.next().text();
                tokens.accept("as");
                options.add(Options.text(name, tokens.string(), position));
            } else if (tokens.accept("force")) {
                options.add(force(position));
            } else {
                return;
            }
        }
    }

    private Option force(int position) {
        String word = tokens.expectAny("quote", "not", "null");
        if (word.equals("not")) {
            tokens.expect("null");
            word = "not_null";
        }
        Option.Value columns;
        if (tokens.accept("*")) {
            columns = new Option.Value.Star();
        } else {
            columns =
                    new Option.Value.Items(
                            grammar.names.nameList().stream().map(Name::text).toList());
        }
        return new Option("force_" + word, columns, position);
    }

    private Statement explainable() {
        Token first = tokens.peek();
        return switch (first.text()) {
            case "create", "declare", "execute", "refresh" -> grammar.statements.statement();
            default -> grammar.data.queryOrChange();
        };
    }

    private boolean atEnd(int ahead) {
        Token token = tokens.peek(ahead);
        return token.kind() == TokenKind.END || token.is(";");
    }

    private boolean atCount() {
        return tokens.at(TokenKind.INTEGER) || tokens.atAny("+", "-");
    }

    private List<VacuumTarget> vacuumTargets() {
        if (!tokens.peek().isColumnName() && !tokens.at("only")) {
            return List.of();
        }
        return grammar.names.commaList(() -> {
            if (tokens.at("only")) {
                throw Tokens.refusal(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "ONLY in VACUUM or ANALYZE is not supported",
                        tokens.position());
            }
            QualifiedName table = grammar.names.qualified();
            return new VacuumTarget(
                    table, grammar.names.optionalBracketedNames(), table.position());
        });
    }
}
