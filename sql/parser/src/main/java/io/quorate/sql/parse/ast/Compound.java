package io.quorate.sql.parse.ast;

import io.quorate.sql.parse.ast.kind.SqlJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The expressions with a grammar of their own that are no conditions.
public sealed interface Compound extends Expression {
    /// `CASE [operand] WHEN … THEN … [ELSE …] END`.
    record Case(
            @Nullable Expression operand,
            List<When> branches,
            @Nullable Expression otherwise,
            int position)
            implements Compound {
        public Case {
            branches = List.copyOf(branches);
        }
    }

    record When(Expression condition, Expression result, int position) implements Node {}

    record Coalesce(List<Expression> arguments, int position) implements Compound {
        public Coalesce {
            arguments = List.copyOf(arguments);
        }
    }

    record Greatest(List<Expression> arguments, int position) implements Compound {
        public Greatest {
            arguments = List.copyOf(arguments);
        }
    }

    record Least(List<Expression> arguments, int position) implements Compound {
        public Least {
            arguments = List.copyOf(arguments);
        }
    }

    record NullIf(Expression left, Expression right, int position) implements Compound {}

    /// `ROW(…)` or, with at least two elements, `(a, b)`.
    record Row(List<Expression> elements, boolean explicit, int position) implements Compound {
        public Row {
            elements = List.copyOf(elements);
        }
    }

    /// `ARRAY[…]`. In a nested `ARRAY[[1], [2]]` the inner brackets are constructors too.
    record ArrayConstructor(List<Expression> elements, int position) implements Compound {
        public ArrayConstructor {
            elements = List.copyOf(elements);
        }
    }

    /// `ARRAY(SELECT …)`.
    record ArrayQuery(Query query, int position) implements Compound {}

    /// `(SELECT …)` as a value.
    record ScalarQuery(Query query, int position) implements Compound {}

    /// `GROUPING(a, b)`.
    record Grouping(List<Expression> arguments, int position) implements Compound {
        public Grouping {
            arguments = List.copyOf(arguments);
        }
    }

    /// A function of SQL/JSON. One without any clause is parsed as a [FunctionCall], since it may mean a user's function.
    sealed interface Json extends Compound {
        SqlJson function();

        /// JSON, JSON_SCALAR, JSON_SERIALIZE, JSON_OBJECT, JSON_ARRAY, or an aggregate.
        ///
        /// @param query takes the place of the inputs in `JSON_ARRAY(SELECT …)`
        record Constructor(
                SqlJson function,
                List<Input> inputs,
                @Nullable Input query,
                boolean absentOnNull,
                boolean uniqueKeys,
                @Nullable Output output,
                Aggregation aggregation,
                int position)
                implements Json {
            public Constructor {
                inputs = List.copyOf(inputs);
            }
        }

        /// JSON_EXISTS, JSON_QUERY or JSON_VALUE.
        record Search(
                SqlJson function,
                Input document,
                Expression path,
                List<Variable> passing,
                @Nullable Output output,
                Handling handling,
                int position)
                implements Json {
            public Search {
                passing = List.copyOf(passing);
            }
        }

        /// JSON_TABLE, which is valid only as a function in FROM.
        record Table(
                Input document,
                List<Variable> passing,
                Column.Nested root,
                @Nullable Fallback onError,
                int position)
                implements Json {
            public Table {
                passing = List.copyOf(passing);
            }

            @Override
            public SqlJson function() {
                return SqlJson.JSON_TABLE;
            }
        }

        /// `value [FORMAT JSON]`.
        record Input(Expression value, SqlJson.Format format) {
            public static Input plain(Expression value) {
                return new Input(value, SqlJson.Format.NONE);
            }
        }

        /// `RETURNING type [FORMAT JSON]`.
        record Output(TypeName type, SqlJson.Format format) {}

        /// `PASSING value AS name`.
        record Variable(Input value, String name) {}

        /// The clauses that only aggregates have.
        record Aggregation(
                List<SortItem> orderBy, @Nullable Expression filter, @Nullable Window over) {
            public static final Aggregation NONE = new Aggregation(List.of(), null, null);
        }

        /// What becomes of the items that a path finds.
        record Handling(
                SqlJson.Wrapper wrapper,
                SqlJson.Quotes quotes,
                @Nullable Fallback onEmpty,
                @Nullable Fallback onError) {
            public static final Handling NONE =
                    new Handling(
                            SqlJson.Wrapper.UNSPECIFIED, SqlJson.Quotes.UNSPECIFIED, null, null);
        }

        /// What precedes ON EMPTY or ON ERROR.
        ///
        /// @param value null unless the behavior is DEFAULT
        record Fallback(SqlJson.Behavior behavior, @Nullable Expression value, int position) {}

        /// An element of COLUMNS.
        sealed interface Column {
            record Ordinality(Name name) implements Column {}

            /// @param path null for the member with the column's name
            record Value(
                    Name name,
                    Output output,
                    boolean exists,
                    @Nullable String path,
                    Handling handling)
                    implements Column {}

            /// A path that gives a row for each of its items.
            record Nested(String path, @Nullable Name name, List<Column> columns)
                    implements Column {}
        }
    }

    /// `CURRENT_DATE` and the others that are called without brackets.
    ///
    /// @param precision of the four that take one; null unless written
    record ValueFunction(Kind kind, @Nullable Integer precision, int position) implements Compound {
        public enum Kind {
            CURRENT_DATE,
            CURRENT_TIME,
            CURRENT_TIMESTAMP,
            LOCALTIME,
            LOCALTIMESTAMP,
            CURRENT_ROLE,
            CURRENT_USER,
            USER,
            SESSION_USER,
            CURRENT_CATALOG,
            CURRENT_SCHEMA
        }
    }
}
