package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.SystemTime;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parameter in place of the literal of AS OF SYSTEM TIME. Its value is read as that literal would be.
final class TimeParameters {
    private TimeParameters() {}

    /// Null if the statement has no such clause.
    static @Nullable SystemTime timeOf(Statement statement) {
        return switch (statement) {
            case UtilityStatement.AsOf asOf -> asOf.time();
            case UtilityStatement.Flashback flashback -> flashback.time();
            case TransactionStatement.Begin begin -> begin.modes().asOf();
            case TransactionStatement.SetTransaction set -> set.modes().asOf();
            case TableStatement.CreateTableAs create -> timeOf(create.source());
            default -> null;
        };
    }

    /// The declared types, with `text` for the time's parameter unless it has one.
    static List<@Nullable SqlType> declare(SystemTime time, List<@Nullable SqlType> declared) {
        List<@Nullable SqlType> types = new ArrayList<>(declared);
        if (time.parameter() > 0
                && new ParameterTypes(declared)
                        .reference(time.parameter())
                        .type()
                        .sameTypeAs(SqlType.UNKNOWN)) {
            while (types.size() < time.parameter()) {
                types.add(null);
            }
            types.set(time.parameter() - 1, SqlType.TEXT);
        }
        return types;
    }

    /// The handle's statement with a literal in place of the time's parameter.
    static Statement bind(StatementHandle handle, @Nullable Object[] values) {
        Statement statement = handle.statement();
        SystemTime time = timeOf(statement);
        if (time == null || time.parameter() == 0) {
            return statement;
        }
        if (time.parameter() > values.length) {
            throw Expr.Parameter.undefined(time.parameter());
        }
        Object value = values[time.parameter() - 1];
        if (value == null) {
            throw new QuorateException(
                            ErrorCode.NULL_VALUE_NOT_ALLOWED, "AS OF SYSTEM TIME must not be null")
                    .withPosition(time.position());
        }
        SqlType type = handle.parameters().get(time.parameter() - 1);
        SystemTime literal =
                new SystemTime(
                        TypeText.encode(type, value, SessionFormat.DEFAULT), 0, time.position());
        return Trees.rewrite(statement, node -> node instanceof SystemTime ? literal : node);
    }
}
