package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Conditions;
import io.quorate.sql.plpgsql.syntax.Fragment;
import io.quorate.sql.plpgsql.syntax.Names;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeText;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// RAISE, ASSERT and GET DIAGNOSTICS, and the CONTEXT of errors.
final class Reports {
    private static final BodyType TEXT = BodyType.of(SqlType.TEXT);
    private static final BodyType BIGINT = BodyType.of(SqlType.INT8);

    private final Activation activation;

    /// The error of the innermost running handler.
    private @Nullable QuorateException handled;

    /// The last error that has this call's line in its CONTEXT.
    private @Nullable QuorateException located;

    Reports(Activation activation) {
        this.activation = activation;
    }

    /// The error with the place where it reached this call.
    QuorateException located(QuorateException error) {
        QuorateException result =
                error == located ? error : BodyRunner.within(error, activation.place());
        located = result;
        return result;
    }

    /// Notes that an error has this call's line already, from another node.
    void noteLocated(QuorateException error) {
        located = error;
    }

    /// Keeps the error for its handler, and returns that of the enclosing handler.
    @Nullable QuorateException beginHandler(QuorateException error) {
        ErrorObject object = error.object();
        activation.holdOperand(
                ValueSize.ofRow(
                        new @Nullable Object[] {
                            error.detail(),
                            error.hint(),
                            error.context(),
                            object.schema(),
                            object.table(),
                            object.column(),
                            object.dataType(),
                            object.constraint()
                        }));
        QuorateException outer = handled;
        handled = located(error);
        located = null;
        return outer;
    }

    void endHandler(@Nullable QuorateException outer) {
        handled = outer;
    }

    void raise(Command.Raise command) {
        if (command.condition() == null
                && command.format() == null
                && command.options().isEmpty()) {
            QuorateException again = requireHandled("RAISE without parameters");
            located = again;
            throw again;
        }
        Map<String, String> fields = new HashMap<>();
        if (command.condition() != null) {
            fields.put("errcode", command.condition());
        }
        if (command.format() != null) {
            fields.put("message", format(command.format(), command.arguments()));
        }
        for (Map.Entry<String, Fragment> option : command.options()) {
            String value = activation.text(option.getValue());
            if (value == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED, "RAISE statement option cannot be null");
            }
            if (fields.put(option.getKey(), value) != null) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        "RAISE option already specified: "
                                + option.getKey().toUpperCase(Locale.ROOT));
            }
        }
        report(command.level(), fields);
    }

    private void report(String level, Map<String, String> fields) {
        String condition = fields.get("errcode");
        String state = stateOf(condition, level);
        String message = fields.getOrDefault("message", condition == null ? state : condition);
        String detail = fields.get("detail");
        String hint = fields.get("hint");
        if (!level.equals("ERROR")) {
            activation.runner().notice(new Notice(level, state, message, detail, hint));
            return;
        }
        QuorateException error =
                new QuorateException(ErrorCode.RAISE_EXCEPTION, message)
                        .withSqlState(state)
                        .withObject(
                                new ErrorObject(
                                        fields.get("schema"),
                                        fields.get("table"),
                                        fields.get("column"),
                                        fields.get("datatype"),
                                        fields.get("constraint")));
        error = detail == null ? error : error.withDetail(detail);
        throw hint == null ? error : error.withHint(hint);
    }

    private static String stateOf(@Nullable String condition, String level) {
        if (condition != null && !condition.equals(ErrorCode.SUCCESSFUL_COMPLETION.sqlState())) {
            return Conditions.isState(condition)
                    ? condition
                    : Conditions.statesOf(condition).getFirst();
        }
        ErrorCode code =
                switch (level) {
                    case "ERROR" -> ErrorCode.RAISE_EXCEPTION;
                    case "WARNING" -> ErrorCode.WARNING;
                    default -> ErrorCode.SUCCESSFUL_COMPLETION;
                };
        return code.sqlState();
    }

    private String format(String format, List<Fragment> arguments) {
        StringBuilder text = new StringBuilder();
        int used = 0;
        int at = 0;
        while (at < format.length()) {
            boolean isEscape = format.startsWith("%%", at);
            if (isEscape || format.charAt(at) != '%') {
                text.append(format.charAt(at));
            } else {
                String value =
                        Objects.requireNonNullElse(
                                activation.text(arguments.get(used++)), "<NULL>");
                ValueSize.check((long) text.length() + value.length());
                text.append(value);
            }
            at += isEscape ? 2 : 1;
        }
        return text.toString();
    }

    void check(Command.Assert command) {
        String setting = activation.runner().setting("plpgsql.check_asserts");
        boolean isOff =
                setting != null
                        && !setting.isEmpty()
                        && TypeText.decode(SqlType.BOOL, setting, SessionFormat.DEFAULT)
                                .equals(false);
        if (!isOff && !activation.holds(command.condition())) {
            String message = command.message() == null ? null : activation.text(command.message());
            throw new QuorateException(
                    ErrorCode.ASSERT_FAILURE,
                    Objects.requireNonNullElse(message, "assertion failed"));
        }
    }

    void diagnose(Command.Diagnostics command) {
        if (command.isStacked()) {
            QuorateException _ = requireHandled("GET STACKED DIAGNOSTICS");
        }
        for (Map.Entry<Names.Found, Command.Item> item : command.items()) {
            if (item.getValue() == Command.Item.ROW_COUNT) {
                activation.assign(item.getKey(), activation.rowCount(), BIGINT);
            } else {
                activation.assign(
                        item.getKey(),
                        Objects.requireNonNullElse(textOf(item.getValue()), ""),
                        TEXT);
            }
        }
    }

    private @Nullable String textOf(Command.Item item) {
        if (item == Command.Item.PG_CONTEXT) {
            return activation.place() + activation.runner().callers();
        }
        QuorateException error = Check.present(handled, "a handler runs");
        return switch (item) {
            case RETURNED_SQLSTATE -> error.sqlState();
            case MESSAGE_TEXT -> error.message();
            case PG_EXCEPTION_DETAIL -> error.detail();
            case PG_EXCEPTION_HINT -> error.hint();
            case PG_EXCEPTION_CONTEXT -> error.context() + activation.runner().callers();
            case COLUMN_NAME -> error.object().column();
            case CONSTRAINT_NAME -> error.object().constraint();
            case PG_DATATYPE_NAME -> error.object().dataType();
            case TABLE_NAME -> error.object().table();
            case SCHEMA_NAME -> error.object().schema();
            case ROW_COUNT, PG_CONTEXT -> throw Check.unreachable("it is not of an error");
        };
    }

    private QuorateException requireHandled(String what) {
        if (handled == null) {
            throw new QuorateException(
                    ErrorCode.STACKED_DIAGNOSTICS_WITHOUT_HANDLER,
                    what + " cannot be used outside an exception handler");
        }
        return handled;
    }
}
