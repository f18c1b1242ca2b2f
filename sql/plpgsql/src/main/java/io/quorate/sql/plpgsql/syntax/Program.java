package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A parsed body.
///
/// @param slots all variables by index; the parameters come first
/// @param predefined by name, the variables that it does not declare, such as `found`
/// @param precedence null unless `#variable_conflict` sets it
/// @param fragments how many [Fragment]s it has
/// @param needsSession whether one of them can probably run only in the client's own session
public record Program(
        Header header,
        Command.Block block,
        List<Slot> slots,
        Map<String, Slot> predefined,
        Variables.@Nullable Precedence precedence,
        int fragments,
        boolean needsSession) {
    /// The variables of a trigger function, besides `new` and `old`.
    public static final List<SqlType.Field> TRIGGER_VARIABLES =
            List.of(
                    new SqlType.Field(1, "tg_name", SqlType.NAME),
                    new SqlType.Field(2, "tg_when", SqlType.TEXT),
                    new SqlType.Field(3, "tg_level", SqlType.TEXT),
                    new SqlType.Field(4, "tg_op", SqlType.TEXT),
                    new SqlType.Field(5, "tg_relid", SqlType.OID),
                    new SqlType.Field(6, "tg_relname", SqlType.NAME),
                    new SqlType.Field(7, "tg_table_name", SqlType.NAME),
                    new SqlType.Field(8, "tg_table_schema", SqlType.NAME),
                    new SqlType.Field(9, "tg_nargs", SqlType.INT4),
                    new SqlType.Field(10, "tg_argv", SqlType.TEXT_ARRAY));

    /// Throws 42601 and the like, without a position.
    public static Program parse(Header header, String source) {
        try {
            return new BlockParser(new Source(header, source)).program();
        } catch (QuorateException error) {
            throw error.withPosition(0);
        }
    }
}
