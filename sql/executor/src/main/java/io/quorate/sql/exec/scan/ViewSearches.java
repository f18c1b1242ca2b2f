package io.quorate.sql.exec.scan;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.pattern.NamePattern;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ViewSearch;
import io.quorate.sql.type.SqlArray;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates the search of a system view for one run of its scan.
final class ViewSearches {
    private static final PlanNode BATCH_KEYS = new PlanNode.BatchKeys(1, 1);

    /// The set of a longer array would take memory that is not counted, and save little.
    private static final int ELEMENTS_MAX = 16_384;

    /// Stands for the value of an operand that failed.
    private enum Unknown {
        VALUE
    }

    private ViewSearches() {}

    /// Null if the scan has to read the whole view.
    static SystemView.@Nullable Search evaluate(ViewSearch search, Frame frame) {
        Set<Object> values =
                search.form() == ViewSearch.Form.BATCH ? batchKeys(frame) : new LinkedHashSet<>();
        if (search.form() == ViewSearch.Form.BATCH && values.isEmpty()) {
            return null;
        }
        for (Scalar operand : search.operands()) {
            Object value = valueOf(operand, frame);
            if (value == Unknown.VALUE
                    || (value instanceof SqlArray array && array.size() > ELEMENTS_MAX)) {
                return null;
            }
            if (value != null) {
                add(search.form(), value, values);
            }
        }
        Object schema = search.schema() == null ? null : valueOf(search.schema(), frame);
        return new SystemView.Search(
                search.key(), values, schema instanceof String name ? name : null);
    }

    private static Set<Object> batchKeys(Frame frame) {
        Set<Object> values = new LinkedHashSet<>();
        Operator keys = frame.operator(BATCH_KEYS);
        keys.open();
        for (@Nullable Object[] key = keys.next(); key != null; key = keys.next()) {
            values.add(Check.present(key[0], "the keys of a batch have no NULL"));
        }
        keys.close();
        return values;
    }

    private static @Nullable Object valueOf(Scalar operand, Frame frame) {
        try {
            return frame.evaluate(operand, Evaluator.NO_ROW);
        } catch (QuorateException failure) {
            Cancellation.check();
            if (!operand.subplans().isEmpty() && !failure.code().isDeterministic()) {
                throw failure;
            }
            // Another condition may protect the operand. If none does, the filter raises the error.
            return Unknown.VALUE;
        }
    }

    private static void add(ViewSearch.Form form, Object value, Set<Object> values) {
        switch (form) {
            case VALUES, BATCH -> values.add(value);
            case LIKE -> values.add(NamePattern.ofLike((String) value));
            case REGEX -> values.add(NamePattern.ofRegex((String) value));
            case ARRAY -> {
                for (Object element : ((SqlArray) value).toArray()) {
                    if (element != null) {
                        values.add(element);
                    }
                }
            }
        }
    }
}
