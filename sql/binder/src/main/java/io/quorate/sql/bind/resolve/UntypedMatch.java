package io.quorate.sql.bind.resolve;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.SqlType;
import java.util.regex.Pattern;

/// `@@` between two untyped operands. PostgreSQL takes it for text search, and release 0.2.0 for a JSON path match.
/// It stays a JSON path match unless a literal shows that it is none. Text in a parameter then fails as invalid input,
/// where the other choice would silently give older programs another answer.
public final class UntypedMatch {
    /// A `$` that does not begin a variable.
    private static final Pattern ROOT = Pattern.compile("\\$(?![\\w\"])");

    private UntypedMatch() {}

    /// Whether it is `@@` between literals or parameters.
    public static boolean mayBe(Expression.BinaryOperator written) {
        return written.operator().symbol().equals("@@")
                && mayBeUntyped(written.left())
                && mayBeUntyped(written.right());
    }

    private static boolean mayBeUntyped(Expression operand) {
        return operand instanceof Expression.StringLiteral
                || operand instanceof Expression.Parameter
                || operand instanceof Expression.NullLiteral;
    }

    public static Expr bind(
            Expression.BinaryOperator written,
            Expr left,
            Expr right,
            Binding binding,
            OperatorBinder operators) {
        Coercer coercer = new Coercer(binding);
        boolean isPathMatch =
                Coercer.isUnknown(left)
                        && Coercer.isUnknown(right)
                        && mayBeDocument(left)
                        && mayBePath(right)
                        && !operators.isUserDefined(
                                written.operator(),
                                operators.operand(left),
                                operators.operand(right));
        return operators.infix(
                written.operator(),
                isPathMatch ? coercer.toArgument(left, SqlType.JSONB, written.position()) : left,
                right,
                written.position());
    }

    private static boolean mayBeDocument(Expr operand) {
        return !(operand instanceof Expr.Constant(String text, _))
                || parses(() -> JsonValues.parse(text));
    }

    private static boolean mayBePath(Expr operand) {
        return !(operand instanceof Expr.Constant(String text, _))
                || (ROOT.matcher(text).find() && parses(() -> JsonPath.parse(text)));
    }

    private static boolean parses(Runnable parsing) {
        try {
            parsing.run();
            return true;
        } catch (QuorateException error) {
            if (!error.sqlState().matches("22...|42601")) {
                throw error;
            }
            return false;
        }
    }
}
