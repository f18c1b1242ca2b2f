package io.quorate.sql.system.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Kind;
import io.quorate.sql.catalog.RoutineDescriptor.Mode;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.CaseMapping;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A user's routine as `pg_get_functiondef` and its relatives show it.
public record RoutineText(RoutineDescriptor routine, Definitions definitions) {
    public String definition() {
        if (routine.kind() == Kind.AGGREGATE) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "\"" + routine.name() + "\" is an aggregate function");
        }
        String namespace =
                Schema.isTemporary(routine.schema()) ? Schema.TEMPORARY : routine.schema();
        StringBuilder text = new StringBuilder("CREATE OR REPLACE " + routine.kind() + " ");
        text.append(Identifiers.quote(List.of(namespace, routine.name())))
                .append('(')
                .append(arguments(true))
                .append(")\n");
        if (routine.kind() == Kind.FUNCTION) {
            text.append(" RETURNS ").append(result()).append('\n');
        }
        text.append(" LANGUAGE ").append(routine.language()).append('\n');
        String attributes = attributes();
        text.append(attributes).append(attributes.isEmpty() ? "" : "\n");
        for (RoutineDescriptor.Setting setting : routine.attributes().settings()) {
            text.append(" SET ")
                    .append(Identifiers.quote(setting.name()))
                    .append(" TO ")
                    .append(value(setting))
                    .append('\n');
        }
        if (!(routine.body() instanceof RoutineDescriptor.Source source)) {
            return text.append(standardBody()).append('\n').toString();
        }
        String quote = "$" + routine.kind().noun();
        while (source.text().contains(quote)) {
            quote += "x";
        }
        return text + "AS " + quote + "$" + source.text() + quote + "$\n";
    }

    private String attributes() {
        RoutineDescriptor.Attributes attributes = routine.attributes();
        return (attributes.volatility() == Volatility.VOLATILE ? "" : " " + attributes.volatility())
                + (attributes.parallel() == 's'
                        ? " PARALLEL SAFE"
                        : attributes.parallel() == 'r' ? " PARALLEL RESTRICTED" : "")
                + (attributes.isStrict() ? " STRICT" : "")
                + (attributes.isSecurityDefiner() ? " SECURITY DEFINER" : "")
                + (attributes.isLeakproof() ? " LEAKPROOF" : "")
                + (attributes.cost() == RoutineDescriptor.DEFAULT_COST
                        ? ""
                        : " COST " + number(attributes.cost()))
                + (!routine.returnsSet() || attributes.rows() == RoutineDescriptor.DEFAULT_ROWS
                        ? ""
                        : " ROWS " + number(attributes.rows()));
    }

    private String number(float value) {
        return TypeText.encode(SqlType.FLOAT4, value, definitions.format());
    }

    /// Each schema of a search path is a string of its own.
    private static String value(RoutineDescriptor.Setting setting) {
        if (!setting.name().equals("search_path")) {
            return literal(setting.value());
        }
        return Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s,\"]+")
                .matcher(setting.value())
                .results()
                .map(name ->
                        literal(
                                name.group(1) == null
                                        ? CaseMapping.asciiLower(name.group())
                                        : name.group(1).replace("\"\"", "\"")))
                .reduce((left, right) -> left + ", " + right)
                .orElse("''");
    }

    private static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// Null unless it has a `RETURN` or `BEGIN ATOMIC` body.
    public @Nullable String standardBody() {
        if (!(routine.body() instanceof RoutineDescriptor.Standard body)) {
            return null;
        }
        List<Statement> statements = definitions.stored().bodyOf(routine).deparse(body);
        if (body.isReturn()
                && statements.getFirst() instanceof Query query
                && query.body() instanceof Query.Select select) {
            return "RETURN " + AstPrinter.definition(select.items().getFirst().expression(), false);
        }
        return statements.stream()
                .map(each -> " " + AstPrinter.statement(each) + ";\n")
                .collect(Collectors.joining("", "BEGIN ATOMIC\n", "END"));
    }

    public String arguments(boolean withDefaults) {
        return routine.parameters().stream()
                .filter(each -> each.mode() != Mode.TABLE)
                .map(each ->
                        (each.mode() == Mode.IN && routine.kind() != Kind.PROCEDURE
                                        ? ""
                                        : each.mode() + " ")
                                + named(each)
                                + (withDefaults && each.defaultSql() != null
                                        ? " DEFAULT "
                                                + definitions.expression(
                                                        each.defaultSql(), null, false)
                                        : ""))
                .collect(Collectors.joining(", "));
    }

    /// Null for a procedure.
    public @Nullable String result() {
        if (routine.kind() == Kind.PROCEDURE) {
            return null;
        }
        List<String> columns =
                routine.parameters().stream()
                        .filter(each -> each.mode() == Mode.TABLE)
                        .map(this::named)
                        .toList();
        return columns.isEmpty()
                ? (routine.returnsSet() ? "SETOF " : "") + type(routine.typeOid())
                : "TABLE(" + String.join(", ", columns) + ")";
    }

    private String named(Parameter parameter) {
        return (parameter.name().isEmpty() ? "" : quoted(parameter.name()) + " ")
                + type(parameter.typeOid());
    }

    private String quoted(String parameter) {
        boolean isKeyword =
                definitions.names().schema().has(Difference.JSON_KEYWORDS)
                        && (SqlJson.named(List.of(parameter)) != null
                                || parameter.equals("merge_action"));
        return isKeyword ? '"' + parameter + '"' : Identifiers.quote(parameter);
    }

    private String type(long oid) {
        return RoutineTypes.format(
                oid, definitions.names().schema(), definitions.names().searchPath());
    }
}
