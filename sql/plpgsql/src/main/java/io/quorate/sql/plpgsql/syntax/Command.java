package io.quorate.sql.plpgsql.syntax;

import io.quorate.sql.parse.ast.UtilityStatement;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement of PL/pgSQL.
public sealed interface Command {
    /// From 1.
    int line();

    /// As CONTEXT calls it.
    String title();

    /// What EXIT and CONTINUE name. Compared by identity.
    final class Label {}

    /// @param isStrict whether there must be exactly one row
    record Into(List<Names.Found> targets, boolean isStrict) {}

    /// A query that is written out or computed.
    sealed interface Rows {}

    record Written(Fragment.Sql query) implements Rows {}

    record Dynamic(Fragment text, List<Fragment> parameters) implements Rows {}

    /// @param value null for NULL
    record Declaration(int line, Slot slot, @Nullable Fragment value) {}

    /// @param states SQLSTATEs, or [Conditions#OTHERS]
    record Handler(List<String> states, List<Command> body) {}

    /// @param state and `message`: the variables `sqlstate` and `sqlerrm`
    record Handlers(Slot state, Slot message, List<Handler> all) {}

    record Block(
            int line,
            Label label,
            List<Declaration> declarations,
            List<Command> body,
            @Nullable Handlers handlers)
            implements Command {
        @Override
        public String title() {
            return "statement block";
        }
    }

    record Assign(int line, Names.Found target, Fragment value) implements Command {
        @Override
        public String title() {
            return "assignment";
        }
    }

    record Branch(Fragment condition, List<Command> body) {}

    /// IF, or CASE.
    ///
    /// @param operand of a simple CASE, with the variable that its conditions read; otherwise null
    /// @param otherwise null for a CASE without ELSE
    record Choice(
            int line,
            String title,
            @Nullable Declaration operand,
            List<Branch> branches,
            @Nullable List<Command> otherwise)
            implements Command {}

    record Body(Label label, List<Command> commands) {}

    /// A loop of any kind.
    sealed interface Repeated extends Command {
        Body body();
    }

    /// @param condition of WHILE; null for LOOP
    record Loop(int line, @Nullable Fragment condition, Body body) implements Repeated {
        @Override
        public String title() {
            return condition == null ? "LOOP" : "WHILE";
        }
    }

    record ForRange(
            int line,
            Slot counter,
            boolean isReverse,
            Fragment first,
            Fragment last,
            @Nullable Fragment step,
            Body body)
            implements Repeated {
        @Override
        public String title() {
            return "FOR with integer loop variable";
        }
    }

    record ForRows(int line, List<Names.Found> targets, Rows rows, Body body) implements Repeated {
        @Override
        public String title() {
            return rows instanceof Written ? "FOR over SELECT rows" : "FOR over EXECUTE statement";
        }
    }

    record ForCursor(int line, Slot record, Open open, Body body) implements Repeated {
        @Override
        public String title() {
            return "FOR over cursor";
        }
    }

    /// @param slice the dimensions of each part; 0 for elements
    record ForEach(int line, List<Names.Found> targets, int slice, Fragment array, Body body)
            implements Repeated {
        @Override
        public String title() {
            return "FOREACH over array";
        }
    }

    /// EXIT or CONTINUE.
    record Jump(int line, boolean continues, Label label, @Nullable Fragment condition)
            implements Command {
        @Override
        public String title() {
            return continues ? "CONTINUE" : "EXIT";
        }
    }

    /// @param isNext whether it is RETURN NEXT
    record Return(int line, boolean isNext, @Nullable Fragment value) implements Command {
        @Override
        public String title() {
            return isNext ? "RETURN NEXT" : "RETURN";
        }
    }

    record ReturnQuery(int line, Rows rows) implements Command {
        @Override
        public String title() {
            return "RETURN QUERY";
        }
    }

    /// @param level as the protocol spells it
    /// @param condition a name or SQLSTATE; null unless written
    /// @param options by their names in lower case
    record Raise(
            int line,
            String level,
            @Nullable String condition,
            @Nullable String format,
            List<Fragment> arguments,
            List<Map.Entry<String, Fragment>> options)
            implements Command {
        @Override
        public String title() {
            return "RAISE";
        }
    }

    record Assert(int line, Fragment condition, @Nullable Fragment message) implements Command {
        @Override
        public String title() {
            return "ASSERT";
        }
    }

    record Run(int line, Fragment.Sql statement, @Nullable Into into) implements Command {
        @Override
        public String title() {
            return switch (statement.tree()) {
                case UtilityStatement.Call _ -> "CALL";
                case UtilityStatement.Do _ -> "DO";
                default -> "SQL statement";
            };
        }
    }

    record Perform(int line, Fragment.Sql query) implements Command {
        @Override
        public String title() {
            return "PERFORM";
        }
    }

    record Execute(int line, Dynamic statement, @Nullable Into into) implements Command {
        @Override
        public String title() {
            return "EXECUTE";
        }
    }

    enum Item {
        ROW_COUNT,
        PG_CONTEXT,
        RETURNED_SQLSTATE,
        MESSAGE_TEXT,
        PG_EXCEPTION_DETAIL,
        PG_EXCEPTION_HINT,
        PG_EXCEPTION_CONTEXT,
        COLUMN_NAME,
        CONSTRAINT_NAME,
        PG_DATATYPE_NAME,
        TABLE_NAME,
        SCHEMA_NAME
    }

    record Diagnostics(int line, boolean isStacked, List<Map.Entry<Names.Found, Item>> items)
            implements Command {
        @Override
        public String title() {
            return isStacked ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS";
        }
    }

    /// @param arguments for the parameters of a cursor that was declared with its query
    record Open(int line, Slot cursor, List<Declaration> arguments, Rows rows, boolean scrolls)
            implements Command {
        @Override
        public String title() {
            return "OPEN";
        }
    }

    /// @param count null where `rows` says how many
    /// @param targets empty for MOVE
    record Fetch(
            int line,
            Slot cursor,
            UtilityStatement.Fetch.Direction direction,
            long rows,
            @Nullable Fragment count,
            List<Names.Found> targets)
            implements Command {
        @Override
        public String title() {
            return targets.isEmpty() ? "MOVE" : "FETCH";
        }
    }

    record Close(int line, Slot cursor) implements Command {
        @Override
        public String title() {
            return "CLOSE";
        }
    }

    record EndTransaction(int line, boolean commits, boolean chains) implements Command {
        @Override
        public String title() {
            return commits ? "COMMIT" : "ROLLBACK";
        }
    }
}
