package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates expressions of constants out of all functions, operators and casts there are, and of the
/// forms that have a syntax of their own. Many of them are mistakes, and meant to be.
final class Expressions {
    /// @param template with `{type}` for each operand
    private record Form(String template, String result) {}

    private static final Pattern OPERAND = Pattern.compile("\\{(\\w+)}");
    private static final int DEPTH_MAX = 2;

    /// What depends on more than its arguments, or is about the session.
    private static final Set<String> LEFT_OUT =
            Set.of(
                    "age",
                    "now",
                    "version",
                    "format_type",
                    "set_config",
                    "current_setting",
                    "timeofday");

    private static final List<Form> SYNTAX =
            List.of(
                    new Form("CASE WHEN {bool} THEN {T} ELSE {T} END", "T"),
                    new Form("CASE {U} WHEN {U} THEN {T} WHEN {U} THEN {T} END", "T"),
                    new Form("coalesce({T}, {T})", "T"),
                    new Form("nullif({T}, {T})", "T"),
                    new Form("greatest({T}, {T}, {T})", "T"),
                    new Form("least({T}, {T})", "T"),
                    new Form("{T} BETWEEN {T} AND {T}", "bool"),
                    new Form("{T} IN ({T}, {T})", "bool"),
                    new Form("{T} IS DISTINCT FROM {T}", "bool"),
                    new Form("{T} IS NULL", "bool"),
                    new Form("{bool} IS NOT TRUE", "bool"),
                    new Form("({bool} AND {bool})", "bool"),
                    new Form("({bool} OR {bool})", "bool"),
                    new Form("(NOT {bool})", "bool"),
                    new Form("({T}, {U}) < ({T}, {U})", "bool"),
                    new Form("extract(epoch FROM {interval})", "numeric"),
                    new Form("extract(year FROM {timestamp})", "numeric"),
                    new Form("extract(dow FROM {date})", "numeric"),
                    new Form("extract(microseconds FROM {time})", "numeric"),
                    new Form("substring({text} FROM {int4} FOR {int4})", "text"),
                    new Form("position({text} IN {text})", "int4"),
                    new Form("overlay({text} PLACING {text} FROM {int4})", "text"),
                    new Form("trim(both {text} FROM {text})", "text"),
                    new Form("({timestamp} AT TIME ZONE 'Europe/Berlin')", "timestamptz"),
                    new Form("({timestamptz} AT TIME ZONE 'America/New_York')", "timestamp"),
                    new Form("{text} SIMILAR TO {text}", "bool"),
                    new Form("(ARRAY[{T}, {T}])[{int4}]", "T"),
                    new Form("{int4} = ANY ({_int4})", "bool"),
                    new Form("{text}::varchar(2)", "varchar"),
                    new Form("{text}::char(4)", "bpchar"),
                    new Form("{numeric}::numeric(6, 2)", "numeric"),
                    new Form("{timestamp}::timestamp(1)", "timestamp"),
                    new Form("{interval}::interval(0)", "interval"));

    private static final List<Form> FORMS = forms();

    private final Chance chance;

    private Expressions(Chance chance) {
        this.chance = chance;
    }

    static String expression(long seed, long number) {
        Expressions expressions = new Expressions(new Chance(seed, number));
        return expressions.fill(expressions.chance.oneOf(FORMS), 0);
    }

    private static List<Form> forms() {
        List<Form> forms = new ArrayList<>();
        for (String[] row : rows("/io/quorate/sql/function/resolve/functions.tsv")) {
            List<String> types = row[2].equals("-") ? List.of() : List.of(row[2].split(","));
            boolean plain = row[3].equals("f") && row[7].equals("f") && !row[6].equals("v");
            if (plain && !row[1].startsWith("pg_") && !LEFT_OUT.contains(row[1]) && known(types)) {
                List<String> operands = types.stream().map(Expressions::operand).toList();
                forms.add(new Form(row[1] + "(" + String.join(", ", operands) + ")", row[4]));
            }
        }
        for (String[] row : rows("/io/quorate/sql/function/resolve/operators.tsv")) {
            boolean prefix = row[2].equals("-");
            if (known(prefix ? List.of(row[3]) : List.of(row[2], row[3]))) {
                String left = prefix ? "" : operand(row[2]) + " ";
                forms.add(new Form("(" + left + row[1] + " " + operand(row[3]) + ")", row[4]));
            }
        }
        for (String[] row : rows("/io/quorate/sql/type/casts.tsv")) {
            if (known(List.of(row[0], row[1]))) {
                forms.add(new Form(operand(row[0]) + "::" + row[1], row[1]));
            }
        }
        // As often as the others, though there are fewer.
        for (int i = 0; i < 8; i++) {
            forms.addAll(SYNTAX);
        }
        return forms;
    }

    private static boolean known(List<String> types) {
        return !types.isEmpty()
                && types.stream().allMatch(type -> Values.has(type) || type.startsWith("any"));
    }

    private static String operand(String type) {
        return switch (type) {
            case "anyarray", "anycompatiblearray" -> "{_int4}";
            case "any", "anyelement", "anycompatible", "anynonarray" -> "{int4}";
            default -> "{" + type + "}";
        };
    }

    private static List<String[]> rows(String resource) {
        try (InputStream in = Expressions.class.getResourceAsStream(resource);
                BufferedReader reader =
                        new BufferedReader(
                                new InputStreamReader(
                                        Objects.requireNonNull(in, resource),
                                        StandardCharsets.UTF_8))) {
            return reader.lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split("\t", -1))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String fill(Form form, int depth) {
        String t = chance.oneOf(Values.types());
        String u = chance.oneOf(Values.types());
        Matcher operands = OPERAND.matcher(form.template());
        StringBuilder sql = new StringBuilder();
        while (operands.find()) {
            String type = operands.group(1).equals("T") ? t : operands.group(1);
            String value = operand(type.equals("U") ? u : type, depth + 1);
            operands.appendReplacement(sql, Matcher.quoteReplacement(value));
        }
        return operands.appendTail(sql).toString();
    }

    /// Mostly of that type: what happens to others is part of the question.
    private String operand(String wanted, int depth) {
        String type = chance.in100(5) ? chance.oneOf(Values.types()) : wanted;
        if (depth <= DEPTH_MAX && chance.in100(30)) {
            List<Form> fitting = FORMS.stream().filter(form -> form.result().equals(type)).toList();
            if (!fitting.isEmpty()) {
                return fill(chance.oneOf(fitting), depth);
            }
        }
        return Values.constant(type, chance);
    }
}
