package io.quorate.sql.system;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.system.pgcatalog.Definitions;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// `pg_relation_is_updatable` and `pg_column_is_updatable`.
///
/// @param countsTriggers whether INSTEAD OF triggers make a view updatable
record Updatability(Definitions definitions, long relation, boolean countsTriggers) {
    private static final long UPDATE_BIT = 4;
    private static final long INSERT_BIT = 8;
    private static final long DELETE_BIT = 16;

    /// The commands that the relation takes, as a bit mask.
    long commands() {
        return (takes(Event.UPDATE, _ -> true) ? UPDATE_BIT : 0)
                | (takes(Event.INSERT, _ -> true) ? INSERT_BIT : 0)
                | (takes(Event.DELETE, _ -> true) ? DELETE_BIT : 0);
    }

    /// As in the SQL standard, an updatable column needs a relation that also takes DELETE.
    boolean ofColumn(long number) {
        return number > 0
                && takes(Event.UPDATE, index -> index == number - 1)
                && takes(Event.DELETE, _ -> true);
    }

    /// @param columns the indexes of the columns, one of which must be assignable
    private boolean takes(Event event, IntPredicate columns) {
        return switch (definitions.names().schema().relation(relation)) {
            case TableDescriptor table -> table.query() == null;

            case ViewDescriptor view -> {
                List<Boolean> assignable =
                        definitions.assignableColumns(view, countsTriggers ? event : null);
                yield assignable != null
                        && (event == Event.DELETE
                                || IntStream.range(0, assignable.size())
                                        .filter(columns)
                                        .anyMatch(assignable::get));
            }
            case null, default -> false;
        };
    }
}
