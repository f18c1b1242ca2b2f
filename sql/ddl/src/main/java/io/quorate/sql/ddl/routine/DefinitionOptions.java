package io.quorate.sql.ddl.routine;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand.DefinitionOption;
import io.quorate.sql.parse.ast.TypeName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The attributes of an operator or range type, by name.
final class DefinitionOptions {
    private final Map<String, DefinitionOption> options = new LinkedHashMap<>();

    /// Throws 42601 for a repeated attribute.
    DefinitionOptions(List<DefinitionOption> written) {
        for (DefinitionOption option : written) {
            if (options.put(option.name().text(), option) != null) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.name().position());
            }
        }
    }

    List<String> namesBesides(Set<String> known) {
        return options.keySet().stream().filter(name -> !known.contains(name)).toList();
    }

    boolean has(String name) {
        return options.containsKey(name);
    }

    /// Whether the value is NONE or missing.
    boolean isNone(String name) {
        DefinitionOption option = get(name);
        return option.type() == null
                && option.operator() == null
                && (option.text() == null || option.text().equals("none"));
    }

    boolean flag(String name) {
        DefinitionOption option = get(name);
        String text = option.type() != null ? option.type().name().last() : option.text();
        return new Option(name, text == null ? null : new Option.Value.Text(text), 0).flag();
    }

    TypeName type(String name) {
        DefinitionOption option = get(name);
        if (option.type() != null) {
            return option.type();
        }
        return new TypeName(
                new QualifiedName(List.of(text(option)), 0), List.of(), List.of(), null, false, 0);
    }

    QualifiedName name(String name) {
        return type(name).name();
    }

    OperatorName operator(String name) {
        return operator(get(name));
    }

    /// An operator may also be written as a string.
    static OperatorName operator(DefinitionOption option) {
        return option.operator() != null ? option.operator() : new OperatorName(text(option), 0);
    }

    private static String text(DefinitionOption option) {
        if (option.text() == null) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, option.name().text() + " requires a parameter");
        }
        return option.text();
    }

    private DefinitionOption get(String name) {
        return Check.present(options.get(name), "the caller has checked for it");
    }
}
