package io.quorate.sql.exec.expression;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.TypedDatum;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets through the values that a domain has, and refuses all others.
final class DomainChecks {
    private DomainChecks() {}

    /// @param conditions in the order of the domain's checks, over a row of the value alone
    /// @param parts in the order of its part checks
    static Evaluator evaluator(
            Expr.DomainValue domain, Evaluator operand, Evaluator[] conditions, Evaluator[] parts) {
        if (!Exprs.returnsSet(domain)) {
            return (frame, row) ->
                    checked(frame, operand.evaluate(frame, row), domain, conditions, parts);
        }
        return (frame, row) -> {
            if (!(operand.evaluate(frame, row) instanceof Iterator<?> set)) {
                return null;
            }
            return new Iterator<@Nullable Object>() {
                @Override
                public boolean hasNext() {
                    return set.hasNext();
                }

                @Override
                public @Nullable Object next() {
                    return checked(frame, set.next(), domain, conditions, parts);
                }
            };
        };
    }

    private static @Nullable Object checked(
            Frame frame,
            @Nullable Object value,
            Expr.DomainValue domain,
            Evaluator[] conditions,
            Evaluator[] parts) {
        for (int i = 0; i < parts.length; i++) {
            checkPart(frame, value, domain.parts().get(i).field(), parts[i]);
        }
        if (value == null && domain.notNull()) {
            throw new QuorateException(
                            ErrorCode.NOT_NULL_VIOLATION,
                            "domain " + domain.name() + " does not allow null values")
                    .withObject(objectOf(domain, null));
        }
        String schema = domain.schema();
        if (schema != null && conditions.length > 0) {
            frame.call()
                    .checkDomain(
                            schema, domain.name(), () -> check(frame, value, domain, conditions));
        }
        return value;
    }

    private static void check(
            Frame frame, @Nullable Object value, Expr.DomainValue domain, Evaluator[] conditions) {
        @Nullable Object[] values = {value};
        for (int i = 0; i < conditions.length; i++) {
            if (Boolean.FALSE.equals(conditions[i].evaluate(frame, values))) {
                throw new QuorateException(
                                ErrorCode.CHECK_VIOLATION,
                                "value for domain "
                                        + domain.name()
                                        + " violates check constraint \""
                                        + domain.checks().get(i).name()
                                        + "\"")
                        .withObject(objectOf(domain, domain.checks().get(i).name()));
            }
        }
    }

    private static ErrorObject objectOf(Expr.DomainValue domain, @Nullable String constraint) {
        return new ErrorObject(domain.schema(), null, null, domain.name(), constraint);
    }

    private static void checkPart(Frame frame, @Nullable Object value, int field, Evaluator check) {
        if (value instanceof SqlArray array) {
            for (int i = 0; i < array.size(); i++) {
                Cancellation.step();
                check.evaluate(frame, new @Nullable Object[] {array.get(i)});
            }
        } else if (value instanceof List<?> fields && field < fields.size()) {
            // A routine's variable may be older than the last attribute.
            check.evaluate(
                    frame, new @Nullable Object[] {((TypedDatum) fields.get(field)).value()});
        }
    }
}
