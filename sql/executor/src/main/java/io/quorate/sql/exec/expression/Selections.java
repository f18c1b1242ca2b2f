package io.quorate.sql.exec.expression;

import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.type.LazyValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The expressions that select one of their operands without looking into it. They can leave a long
/// value [unread][Evaluator#leavingUnread].
final class Selections {
    private Selections() {}

    /// A column whose type is no number.
    record ColumnValue(int slot) implements Evaluator {
        @Override
        public @Nullable Object evaluate(Frame frame, @Nullable Object[] row) {
            return LazyValue.resolve(row[slot]);
        }

        @Override
        public Evaluator leavingUnread() {
            return (_, row) -> row[slot];
        }
    }

    static final class Coalesce implements Evaluator {
        private final Evaluator[] children;

        Coalesce(Evaluator[] children) {
            this.children = children;
        }

        @Override
        public @Nullable Object evaluate(Frame frame, @Nullable Object[] row) {
            for (Evaluator child : children) {
                Object value = child.evaluate(frame, row);
                if (value != null) {
                    return value;
                }
            }
            return null;
        }

        @Override
        public Evaluator leavingUnread() {
            return new Coalesce(unread(children));
        }
    }

    static final class Case implements Evaluator {
        /// Pairs of a condition and a result, and then the result of ELSE.
        private final Evaluator[] children;

        Case(Evaluator[] children) {
            this.children = children;
        }

        @Override
        public @Nullable Object evaluate(Frame frame, @Nullable Object[] row) {
            int last = children.length - 1;
            for (int i = 0; i < last; i += 2) {
                if (children[i].holds(frame, row)) {
                    return children[i + 1].evaluate(frame, row);
                }
            }
            return children[last].evaluate(frame, row);
        }

        /// A condition is a boolean, which is never long.
        @Override
        public Evaluator leavingUnread() {
            return new Case(unread(children));
        }
    }

    private static Evaluator[] unread(Evaluator[] evaluators) {
        return Arrays.stream(evaluators).map(Evaluator::leavingUnread).toArray(Evaluator[]::new);
    }
}
