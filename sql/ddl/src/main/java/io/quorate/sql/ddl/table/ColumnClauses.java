package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.TableStatement.ColumnDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Refuses the clauses of a column's definition that contradict each other.
final class ColumnClauses {
    /// The clauses that give a column its values, in the order in which messages name them.
    private enum Source {
        DEFAULT("default", "multiple default values specified"),
        IDENTITY("identity", "multiple identity specifications"),
        GENERATED("generation expression", "multiple generation clauses specified");

        private final String noun;
        private final String repeated;

        Source(String noun, String repeated) {
            this.noun = noun;
            this.repeated = repeated;
        }
    }

    private ColumnClauses() {}

    /// Throws 42601 for NULL beside NOT NULL, and for a second source of values. A `serial` column
    /// has a default and NOT NULL.
    static void check(ColumnDefinition column, String table) {
        boolean isSerial = TableBuilder.serialType(column) != null;
        Source source = isSerial ? Source.DEFAULT : null;
        List<Constraint> clauses = column.constraints();
        boolean isNotNull = isSerial || clauses.stream().anyMatch(ColumnClauses::impliesNotNull);
        for (Constraint clause : clauses) {
            Source next = sourceOf(clause);
            String conflict = null;
            if (clause instanceof Constraint.Null && isNotNull) {
                conflict = "conflicting NULL/NOT NULL declarations";
            } else if (next != null && source != null) {
                conflict = conflict(source, next);
            }
            if (conflict != null) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR,
                                "%s for column \"%s\" of table \"%s\""
                                        .formatted(conflict, column.name().text(), table))
                        .withPosition(clause.position());
            }
            source = next == null ? source : next;
        }
    }

    private static String conflict(Source first, Source second) {
        if (first.compareTo(second) > 0) {
            return conflict(second, first);
        }
        return first == second
                ? first.repeated
                : "both %s and %s specified".formatted(first.noun, second.noun);
    }

    private static boolean impliesNotNull(Constraint clause) {
        return clause instanceof Constraint.NotNull
                || clause instanceof Constraint.NotNullOn
                || clause instanceof Constraint.Identity;
    }

    private static @Nullable Source sourceOf(Constraint clause) {
        return switch (clause) {
            case Constraint.Default _ -> Source.DEFAULT;
            case Constraint.Identity _ -> Source.IDENTITY;
            case Constraint.Generated _ -> Source.GENERATED;
            default -> null;
        };
    }
}
