package io.quorate.sql.parse.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.Window;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.parse.ast.kind.SqlJson.Behavior;
import io.quorate.sql.parse.ast.kind.SqlJson.Format;
import io.quorate.sql.parse.ast.kind.SqlJson.Quotes;
import io.quorate.sql.parse.ast.kind.SqlJson.Wrapper;
import io.quorate.sql.parse.cursor.Tokens;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the calls of SQL/JSON. Each begins like an ordinary call, so this parser takes over at the first token that
/// an ordinary call cannot have.
public final class JsonGrammar {
    private final Tokens tokens;
    private final Parts parts;

    /// The parsers of the rest of the grammar. The last three accept the absence of their clause.
    public record Parts(
            Supplier<Expression> expression,
            Supplier<TypeName> type,
            Supplier<List<SortItem>> orderBy,
            Supplier<@Nullable Expression> filter,
            Supplier<@Nullable Window> over) {}

    public JsonGrammar(Tokens tokens, Parts parts) {
        this.tokens = tokens;
        this.parts = parts;
    }

    /// Parses what follows the query in `JSON_ARRAY(SELECT …)`.
    public Json arrayOfQuery(Query read, int position) {
        Json.Input query = new Json.Input(new Compound.ScalarQuery(read, position), format());
        Json.Output output = returning();
        tokens.expect(")");
        return new Json.Constructor(
                SqlJson.JSON_ARRAY,
                List.of(),
                query,
                true,
                false,
                output,
                Json.Aggregation.NONE,
                position);
    }

    /// Parses the rest of a call.
    ///
    /// @param read the arguments before the current token
    /// @param orderBy empty unless it has been read too
    public Json rest(
            SqlJson function, List<Expression> read, List<SortItem> orderBy, int position) {
        require(orderBy.isEmpty() || function == SqlJson.JSON_ARRAYAGG);
        return switch (function) {
            case JSON_EXISTS, JSON_QUERY, JSON_VALUE, JSON_TABLE ->
                    withPath(function, read, position);
            case JSON, JSON_SERIALIZE, JSON_ARRAY, JSON_ARRAYAGG, JSON_OBJECT, JSON_OBJECTAGG ->
                    constructor(function, inputs(function, read), orderBy, position);
            case JSON_SCALAR -> throw tokens.syntaxError();
        };
    }

    private List<Json.Input> inputs(SqlJson function, List<Expression> read) {
        boolean takesList = function == SqlJson.JSON_ARRAY || function == SqlJson.JSON_OBJECT;
        if (takesList && read.isEmpty()) {
            return List.of();
        }
        require(read.size() == 1 || function == SqlJson.JSON_ARRAY);
        List<Json.Input> inputs = new ArrayList<>();
        read.subList(0, read.size() - 1).forEach(each -> inputs.add(Json.Input.plain(each)));
        inputs.addAll(element(function, read.getLast()));
        while (takesList && tokens.accept(",")) {
            inputs.addAll(element(function, parts.expression().get()));
        }
        return inputs;
    }

    /// One value, or a key and its value.
    private List<Json.Input> element(SqlJson function, Expression first) {
        if (!function.makesObject()) {
            return List.of(new Json.Input(first, format()));
        }
        tokens.expectAny(":", "value");
        return List.of(Json.Input.plain(first), input());
    }

    private Json constructor(
            SqlJson function, List<Json.Input> inputs, List<SortItem> readOrder, int position) {
        List<SortItem> orderBy =
                function == SqlJson.JSON_ARRAYAGG && readOrder.isEmpty()
                        ? parts.orderBy().get()
                        : readOrder;
        boolean absentOnNull = function.makesArray();
        if ((function.makesArray() || function.makesObject())
                && (tokens.at("null") || tokens.atWord("absent"))) {
            absentOnNull = !tokens.next().is("null");
            tokens.expect("on", "null");
        }
        boolean uniqueKeys =
                (function.makesObject() || function == SqlJson.JSON) && uniqueKeys(tokens);
        Json.Output output = function == SqlJson.JSON ? null : returning();
        tokens.expect(")");
        Json.Aggregation aggregation =
                function.isAggregate()
                        ? new Json.Aggregation(orderBy, parts.filter().get(), parts.over().get())
                        : Json.Aggregation.NONE;
        return new Json.Constructor(
                function, inputs, null, absentOnNull, uniqueKeys, output, aggregation, position);
    }

    /// Parses `[{WITH | WITHOUT} UNIQUE [KEYS]]`.
    public static boolean uniqueKeys(Tokens tokens) {
        boolean isUnique = tokens.accept("with", "unique");
        if (isUnique || tokens.accept("without", "unique")) {
            tokens.acceptWord("keys");
        }
        return isUnique;
    }

    private Json withPath(SqlJson function, List<Expression> read, int position) {
        require(read.size() == 1 || read.size() == 2);
        Json.Input document = Json.Input.plain(read.getFirst());
        Expression path = read.getLast();
        if (read.size() == 1) {
            document = new Json.Input(read.getFirst(), format());
            tokens.expect(",");
            path = parts.expression().get();
        }
        Json call =
                function == SqlJson.JSON_TABLE
                        ? table(document, path, position)
                        : new Json.Search(
                                function,
                                document,
                                path,
                                passing(),
                                function == SqlJson.JSON_EXISTS ? null : returning(),
                                handling(function),
                                position);
        tokens.expect(")");
        return call;
    }

    private Json table(Json.Input document, Expression path, int position) {
        if (!(path instanceof Expression.StringLiteral text)) {
            throw Tokens.refusal(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "only string constants are supported in JSON_TABLE path specification",
                    path.position());
        }
        Name name = pathName();
        return new Json.Table(
                document,
                passing(),
                new Json.Column.Nested(text.value(), name, columns()),
                handling(SqlJson.JSON_TABLE).onError(),
                position);
    }

    private @Nullable Name pathName() {
        return tokens.accept("as") ? tokens.name() : null;
    }

    private List<Json.Column> columns() {
        tokens.enter();
        tokens.expect("columns", "(");
        List<Json.Column> columns = new ArrayList<>();
        do {
            columns.add(column());
        } while (tokens.accept(","));
        tokens.expect(")");
        tokens.leave();
        return List.copyOf(columns);
    }

    private Json.Column column() {
        if (tokens.atWord("nested")
                && (tokens.atWord(1, "path") || tokens.peek(1).kind() == TokenKind.STRING)) {
            tokens.next();
            tokens.acceptWord("path");
            return new Json.Column.Nested(string(), pathName(), columns());
        }
        Name name = tokens.name();
        if (tokens.accept("for", "ordinality")) {
            return new Json.Column.Ordinality(name);
        }
        Json.Output output = new Json.Output(parts.type().get(), format());
        boolean exists = output.format() == Format.NONE && tokens.accept("exists");
        String path = tokens.acceptWord("path") ? string() : null;
        return new Json.Column.Value(
                name,
                output,
                exists,
                path,
                handling(exists ? SqlJson.JSON_EXISTS : SqlJson.JSON_QUERY));
    }

    private List<Json.Variable> passing() {
        List<Json.Variable> variables = new ArrayList<>();
        while (tokens.accept(variables.isEmpty() ? "passing" : ",")) {
            Json.Input value = input();
            tokens.expect("as");
            variables.add(new Json.Variable(value, tokens.label().text()));
        }
        return variables;
    }

    private Json.Handling handling(SqlJson function) {
        boolean isQuery = function == SqlJson.JSON_QUERY;
        Wrapper wrapper = isQuery ? wrapper() : Wrapper.UNSPECIFIED;
        Quotes quotes = isQuery ? quotes() : Quotes.UNSPECIFIED;
        Json.Fallback onEmpty = null;
        Json.Fallback next = fallback();
        if (next != null
                && (isQuery || function == SqlJson.JSON_VALUE)
                && tokens.acceptWord("empty")) {
            onEmpty = next;
            next = fallback();
        }
        if (next != null) {
            tokens.expectWord("error");
        }
        return new Json.Handling(wrapper, quotes, onEmpty, next);
    }

    private Wrapper wrapper() {
        if (!tokens.atAny("with", "without")) {
            return Wrapper.UNSPECIFIED;
        }
        Wrapper wrapper = Wrapper.WITHOUT;
        if (tokens.next().is("with")) {
            wrapper =
                    Objects.requireNonNullElse(
                            acceptOne(List.of(Wrapper.CONDITIONAL, Wrapper.UNCONDITIONAL)),
                            Wrapper.UNCONDITIONAL);
        }
        tokens.accept("array");
        tokens.expect("wrapper");
        return wrapper;
    }

    private Quotes quotes() {
        Quotes quotes = acceptOne(List.of(Quotes.KEEP, Quotes.OMIT));
        if (quotes == null) {
            return Quotes.UNSPECIFIED;
        }
        tokens.expectWord("quotes");
        if (tokens.accept("on")) {
            tokens.expectWord("scalar");
            tokens.expectWord("string");
        }
        return quotes;
    }

    /// Parses a behavior and the ON after it; null if there is none.
    private Json.@Nullable Fallback fallback() {
        int position = tokens.position();
        Behavior behavior;
        if (tokens.acceptWord("empty")) {
            behavior =
                    tokens.accept("array") || !tokens.accept("object")
                            ? Behavior.EMPTY_ARRAY
                            : Behavior.EMPTY_OBJECT;
        } else {
            behavior =
                    acceptOne(
                            List.of(
                                    Behavior.ERROR,
                                    Behavior.NULL,
                                    Behavior.TRUE,
                                    Behavior.FALSE,
                                    Behavior.UNKNOWN,
                                    Behavior.DEFAULT));
        }
        if (behavior == null) {
            return null;
        }
        Expression value = behavior == Behavior.DEFAULT ? parts.expression().get() : null;
        tokens.expect("on");
        return new Json.Fallback(behavior, value, position);
    }

    private Json.Input input() {
        return new Json.Input(parts.expression().get(), format());
    }

    private Json.@Nullable Output returning() {
        return tokens.accept("returning") ? new Json.Output(parts.type().get(), format()) : null;
    }

    /// Whether FORMAT JSON stands here. At the end of a query, its first word is no alias.
    public static boolean atFormat(Tokens tokens) {
        return tokens.atWord("format") && tokens.atWord(1, "json");
    }

    private Format format() {
        if (!tokens.acceptWord("format")) {
            return Format.NONE;
        }
        tokens.expectWord("json");
        if (!tokens.accept("encoding")) {
            return Format.JSON;
        }
        Name name = tokens.name();
        return Stream.of(Format.UTF8, Format.UTF16, Format.UTF32)
                .filter(each -> each.name().equalsIgnoreCase(name.text()))
                .findAny()
                .orElseThrow(() ->
                        Tokens.refusal(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "unrecognized JSON encoding: " + name.text(),
                                name.position()));
    }

    /// Reads the name of one of the constants; null if another token stands here.
    private <E extends Enum<E>> @Nullable E acceptOne(List<E> choices) {
        for (E choice : choices) {
            if (tokens.acceptWord(choice.name().toLowerCase(Locale.ROOT))) {
                return choice;
            }
        }
        return null;
    }

    private String string() {
        require(tokens.at(TokenKind.STRING));
        return tokens.next().text();
    }

    private void require(boolean fits) {
        if (!fits) {
            throw tokens.syntaxError();
        }
    }
}
