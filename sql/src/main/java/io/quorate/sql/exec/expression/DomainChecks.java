package io.quorate.sql.exec.expression;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.runtime.Evaluator;
import org.jspecify.annotations.Nullable;

/// Lets through the values that a domain has, and refuses all others.
final class DomainChecks {
    private DomainChecks() {}

    /// @param conditions in the order of the domain's checks, over a row of the value alone
    static Evaluator evaluator(Expr.DomainValue domain, Evaluator operand, Evaluator[] conditions) {
        return (frame, row) -> {
            Object value = operand.evaluate(frame, row);
            if (value == null && domain.notNull()) {
                throw new QuorateException(
                        ErrorCode.NOT_NULL_VIOLATION,
                        "domain " + domain.name() + " does not allow null values");
            }
            @Nullable Object[] values = {value};
            for (int i = 0; i < conditions.length; i++) {
                if (Boolean.FALSE.equals(conditions[i].evaluate(frame, values))) {
                    throw new QuorateException(
                            ErrorCode.CHECK_VIOLATION,
                            "value for domain "
                                    + domain.name()
                                    + " violates check constraint \""
                                    + domain.checks().get(i).name()
                                    + "\"");
                }
            }
            return value;
        };
    }
}
