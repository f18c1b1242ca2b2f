package io.quorate.sql.plan;

import io.quorate.sql.catalog.SystemView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where the scan of a system view gets the values of a key from. Except for a batch, the scan's filter has the condition too.
///
/// @param operands read no column
/// @param schema the value of the key's schema column; null if the scan demands none
public record ViewSearch(
        SystemView.Key key, Form form, List<Scalar> operands, @Nullable Scalar schema) {
    public enum Form {
        /// Each operand is a value.
        VALUES,
        /// The operand is an array of values.
        ARRAY,
        /// The operand is a LIKE pattern.
        LIKE,
        /// The operand is a regular expression.
        REGEX,
        /// The values are the first column of the [PlanNode.BatchKeys]. There is no operand. Without keys, the whole view is read.
        BATCH;

        public boolean isPattern() {
            return this == LIKE || this == REGEX;
        }
    }
}
