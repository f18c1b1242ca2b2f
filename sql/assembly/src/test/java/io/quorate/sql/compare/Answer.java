package io.quorate.sql.compare;

import java.util.List;
import java.util.stream.Collectors;

/// What a database says to one statement.
public sealed interface Answer {
    /// @param types the OID of each column's type
    /// @param rows the values as text, parted by `|`
    record Rows(List<Integer> types, List<String> rows) implements Answer {
        /// The same rows in an order of their own.
        public Rows sorted() {
            return new Rows(types, rows.stream().sorted().toList());
        }

        @Override
        public String toString() {
            return rows.size()
                    + " rows of "
                    + types
                    + rows.stream().limit(8).collect(Collectors.joining("\n  ", "\n  ", ""));
        }
    }

    record Failure(String sqlState, String message) implements Answer {
        /// The first two digits say what kind of mistake it is.
        public String errorClass() {
            return sqlState.substring(0, 2);
        }

        @Override
        public String toString() {
            return "ERROR " + sqlState + ": " + message;
        }
    }

    /// A database that answers.
    interface Source extends AutoCloseable {
        Answer ask(String sql);

        @Override
        void close();
    }
}
