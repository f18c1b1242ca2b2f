package io.quorate.sql.function.aggregate;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aggregates that keep every value: `string_agg` and `array_agg`.
final class Collecting {
    private Collecting() {}

    /// The delimiter stands before each value but the first.
    static final class Text implements Accumulator {
        private final StringBuilder text = new StringBuilder();
        private boolean any;

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                return;
            }
            if (any && arguments[1] != null) {
                text.append((String) arguments[1]);
            }
            text.append((String) arguments[0]);
            any = true;
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public long keptBytes(@Nullable Object[] arguments) {
            // What grows has room for as much again.
            return 2L * (lengthOf(arguments[0]) + lengthOf(arguments[1]));
        }

        private static int lengthOf(@Nullable Object text) {
            return text == null ? 0 : ((String) text).length();
        }

        @Override
        public @Nullable Object result() {
            return any ? text.toString() : null;
        }
    }

    static final class Bytes implements Accumulator {
        private final ByteWriter bytes = new ByteWriter();
        private boolean any;

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                return;
            }
            if (any && arguments[1] != null) {
                bytes.putRaw((ByteSlice) arguments[1]);
            }
            bytes.putRaw((ByteSlice) arguments[0]);
            any = true;
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public long keptBytes(@Nullable Object[] arguments) {
            return 2L * (lengthOf(arguments[0]) + lengthOf(arguments[1]));
        }

        private static int lengthOf(@Nullable Object bytes) {
            return bytes == null ? 0 : ((ByteSlice) bytes).length();
        }

        @Override
        public @Nullable Object result() {
            return any ? bytes.toSlice() : null;
        }
    }

    /// Nulls are elements too; of no rows at all the result is null.
    static final class Elements implements Accumulator {
        private final SqlType type;
        private final List<@Nullable Object> elements = new ArrayList<>();

        Elements(SqlType type) {
            this.type = type.withTypmod(-1);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            elements.add(arguments[0]);
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public @Nullable Object result() {
            return elements.isEmpty() ? null : SqlArray.of(type, elements);
        }
    }

    /// Arrays of the same shape become one with a dimension more.
    static final class Arrays implements Accumulator {
        private final SqlType elementType;
        private final List<SqlArray> arrays = new ArrayList<>();

        Arrays(SqlType type) {
            this.elementType = Check.present(type.element(), "arrays have elements");
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
            }
            SqlArray array = (SqlArray) arguments[0];
            if (array.size() == 0) {
                throw mismatch("cannot accumulate empty arrays");
            }
            if (!arrays.isEmpty() && !arrays.getFirst().sameShape(array)) {
                throw mismatch("cannot accumulate arrays of different dimensionality");
            }
            arrays.add(array);
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public @Nullable Object result() {
            return arrays.isEmpty() ? null : SqlArray.stack(elementType, arrays);
        }

        private static QuorateException mismatch(String message) {
            return new QuorateException(ErrorCode.ARRAY_SUBSCRIPT_ERROR, message);
        }
    }
}
