package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Attributes;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.RoutineCommand.Attribute;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.lex.BackslashStrings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The clauses of CREATE or ALTER FUNCTION.
final class RoutineClauses {
    private static final Set<String> OF_PROCEDURES = Set.of("as", "language", "security");

    private final List<RoutineCommand.Clause> clauses;
    private final RoutineSession session;
    private final Map<String, Attribute> attributes = new LinkedHashMap<>();

    RoutineClauses(List<RoutineCommand.Clause> clauses, RoutineSession session) {
        this.clauses = clauses;
        this.session = session;
        for (RoutineCommand.Clause clause : clauses) {
            if (clause instanceof Attribute attribute
                    && attributes.put(attribute.name(), attribute) != null) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(attribute.position());
            }
        }
    }

    /// Null unless it is written.
    @Nullable String get(String name) {
        Attribute attribute = attributes.get(name);
        return attribute == null ? null : attribute.value();
    }

    Attributes applyTo(Attributes before, RoutineDescriptor.Kind kind, boolean returnsSet) {
        for (Attribute attribute : attributes.values()) {
            if (kind == RoutineDescriptor.Kind.PROCEDURE
                    && !OF_PROCEDURES.contains(attribute.name())) {
                throw RoutineBuilder.invalid("invalid attribute in procedure definition")
                        .withPosition(attribute.position());
            }
        }
        if ("true".equals(get("leakproof")) && !session.principal().isSuperuser()) {
            throw Principal.refusal("only superuser can define a leakproof function");
        }
        float rows = value("rows", text -> positive("ROWS", text), before.rows());
        if (get("rows") != null && !returnsSet) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "ROWS is not applicable when function does not return a set");
        }
        return new Attributes(
                value(
                        "volatility",
                        text -> Volatility.valueOf(text.toUpperCase(Locale.ROOT)),
                        before.volatility()),
                value("strict", Boolean::parseBoolean, before.isStrict()),
                value("security", "definer"::equals, before.isSecurityDefiner()),
                value("leakproof", Boolean::parseBoolean, before.isLeakproof()),
                value("parallel", RoutineClauses::parallel, before.parallel()),
                value("cost", text -> positive("COST", text), before.cost()),
                rows,
                settings(before.settings()));
    }

    /// Returns the routine with its quoted body in standard syntax, so that the body means the same for
    /// every caller. The routine's own `standard_conforming_strings` decides how the body is read.
    ///
    /// @param defaultMode the value of that setting for a routine without a clause for it
    static RoutineDescriptor withStandardBody(RoutineDescriptor routine, String defaultMode) {
        String mode =
                routine.attributes().settings().stream()
                        .filter(each -> each.name().equals(BackslashStrings.SETTING))
                        .map(RoutineDescriptor.Setting::value)
                        .findAny()
                        .orElse(defaultMode);
        return mode.equals("off") && routine.body() instanceof RoutineDescriptor.Source source
                ? routine.withBody(
                        new RoutineDescriptor.Source(
                                source.language(),
                                BackslashStrings.toStandard(source.text(), _ -> {})))
                : routine;
    }

    private <T> T value(String name, Function<String, T> read, T otherwise) {
        String text = get(name);
        return text == null ? otherwise : read.apply(text);
    }

    static char parallel(String word) {
        if (!List.of("safe", "restricted", "unsafe").contains(word)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
        }
        return word.charAt(0);
    }

    private static float positive(String clause, String number) {
        float value = Float.parseFloat(number);
        if (value <= 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, clause + " must be positive");
        }
        return value;
    }

    private List<RoutineDescriptor.Setting> settings(List<RoutineDescriptor.Setting> before) {
        Map<String, String> settings = new LinkedHashMap<>();
        before.forEach(setting -> settings.put(setting.name(), setting.value()));
        Map<String, String> changed = settings;
        for (RoutineCommand.Clause clause : clauses) {
            if (clause instanceof RoutineCommand.Setting(SessionStatement change)) {
                changed = session.changedClauses(changed, change);
            } else if (clause instanceof RoutineCommand.CurrentSetting(String name)) {
                // A number is taken as it is, where a text may be quoted as an element of a list.
                SessionStatement.SettingValue value =
                        new SessionStatement.SettingValue.Number(session.setting(name), 0);
                changed =
                        session.changedClauses(
                                changed, new SessionStatement.Set(false, name, List.of(value), 0));
            }
        }
        return changed.entrySet().stream()
                .map(each -> new RoutineDescriptor.Setting(each.getKey(), each.getValue()))
                .toList();
    }
}
