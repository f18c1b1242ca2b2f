package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.parse.ast.Constraint.NumberKind;
import io.quorate.sql.parse.ast.Constraint.SequenceOption;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.SqlType;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A sequence from its clauses.
public final class SequenceBuilder {
    private SequenceBuilder() {}

    /// OWNED BY and SEQUENCE NAME are left to the caller.
    public static SequenceDescriptor build(
            long oid,
            String schema,
            String name,
            SqlType defaultType,
            List<SequenceOption> options,
            long ownerTable,
            int ownerColumn) {
        SequenceDescriptor blank =
                new SequenceDescriptor(
                        oid,
                        schema,
                        name,
                        defaultType,
                        1,
                        1,
                        1,
                        1,
                        false,
                        ownerTable,
                        ownerColumn,
                        1);
        SequenceDescriptor sequence = withOptions(blank, options, true);
        Long first = restartValue(options, sequence);
        return first == null
                ? sequence
                : sequence.withRestart(new SequenceDescriptor.Restart(oid, first));
    }

    /// @param isNew whether the bounds and the start that no clause gives are defaults, or those of `old`
    static SequenceDescriptor withOptions(
            SequenceDescriptor old, List<SequenceOption> options, boolean isNew) {
        refuseRepeated(options);
        SqlType type = old.type();
        boolean cycles = old.cycles();
        Map<NumberKind, Long> numbers = new EnumMap<>(NumberKind.class);
        Set<NumberKind> defaults =
                isNew ? EnumSet.allOf(NumberKind.class) : EnumSet.noneOf(NumberKind.class);
        for (SequenceOption option : options) {
            switch (option) {
                case SequenceOption.As as -> type = TypeResolver.resolve(as.type());
                case SequenceOption.Number number ->
                        numbers.put(number.kind(), parse(number.value(), number.position()));
                case SequenceOption.NoBound bound -> defaults.add(bound.kind());
                case SequenceOption.Cycle cycle -> cycles = cycle.cycle();
                case SequenceOption.OwnedBy _,
                        SequenceOption.Restart _,
                        SequenceOption.Logging _,
                        SequenceOption.SequenceName _ -> {
                    // The caller's.
                }
            }
        }
        if (!List.of(SqlType.INT2, SqlType.INT4, SqlType.INT8).contains(type)) {
            throw invalid(
                    (isNew && old.ownerTable() != 0 ? "identity column" : "sequence")
                            + " type must be smallint, integer, or bigint");
        }
        long increment = numbers.getOrDefault(NumberKind.INCREMENT, old.increment());
        if (increment == 0) {
            throw invalid("INCREMENT must not be zero");
        }
        SequenceDescriptor kept = retyped(old, type);
        long maximum =
                numbers.getOrDefault(
                        NumberKind.MAXVALUE,
                        defaults.contains(NumberKind.MAXVALUE)
                                ? (increment > 0 ? highest(type) : -1)
                                : kept.maximum());
        long minimum =
                numbers.getOrDefault(
                        NumberKind.MINVALUE,
                        defaults.contains(NumberKind.MINVALUE)
                                ? (increment > 0 ? 1 : lowest(type))
                                : kept.minimum());
        requireOfType("MAXVALUE", maximum, type);
        requireOfType("MINVALUE", minimum, type);
        if (minimum >= maximum) {
            throw invalid(
                    "MINVALUE (" + minimum + ") must be less than MAXVALUE (" + maximum + ")");
        }
        long start =
                numbers.getOrDefault(
                        NumberKind.START,
                        isNew ? (increment > 0 ? minimum : maximum) : old.start());
        long cache = numbers.getOrDefault(NumberKind.CACHE, old.cache());
        // START does not move a sequence, even one that was never used.
        SequenceDescriptor.Restart restart =
                isNew || start == old.start()
                        ? old.restart()
                        : new SequenceDescriptor.Restart(old.counter(), old.first());
        SequenceDescriptor sequence =
                new SequenceDescriptor(
                        old.oid(),
                        old.schema(),
                        old.name(),
                        type,
                        start,
                        increment,
                        minimum,
                        maximum,
                        cycles,
                        old.ownerTable(),
                        old.ownerColumn(),
                        cache,
                        restart,
                        old.isUnlogged());
        requireInBounds("START", start, sequence);
        if (cache < 1) {
            throw invalid("CACHE (" + cache + ") must be greater than zero");
        }
        return sequence;
    }

    /// The SEQUENCE NAME of an identity column; null without that clause.
    ///
    /// @param schema of the column's table
    static @Nullable QualifiedName nameOf(List<SequenceOption> options, String schema) {
        QualifiedName name = null;
        for (SequenceOption option : options) {
            if (option instanceof SequenceOption.OwnedBy || option instanceof SequenceOption.As) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
            name = option instanceof SequenceOption.SequenceName named ? named.name() : name;
        }
        if (name != null
                && !name.qualifier().isEmpty()
                && !name.qualifier().getLast().equals(schema)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "sequence must be in same schema as table it is linked to");
        }
        return name;
    }

    /// The value that RESTART asks for; null without that clause.
    static @Nullable Long restartValue(List<SequenceOption> options, SequenceDescriptor sequence) {
        for (SequenceOption option : options) {
            if (option instanceof SequenceOption.Restart restart) {
                long value =
                        restart.value() == null
                                ? sequence.start()
                                : parse(restart.value(), restart.position());
                requireInBounds("RESTART", value, sequence);
                return value;
            }
        }
        return null;
    }

    static void requireInBounds(String what, long value, SequenceDescriptor sequence) {
        String message = what + " value (" + value + ") cannot be ";
        if (value < sequence.minimum()) {
            throw invalid(message + "less than MINVALUE (" + sequence.minimum() + ")");
        }
        if (value > sequence.maximum()) {
            throw invalid(message + "greater than MAXVALUE (" + sequence.maximum() + ")");
        }
    }

    private static void requireOfType(String what, long value, SqlType type) {
        if (value < lowest(type) || value > highest(type)) {
            throw invalid(
                    what
                            + " ("
                            + value
                            + ") is out of range for sequence data type "
                            + type.format());
        }
    }

    private static void refuseRepeated(List<SequenceOption> options) {
        Set<Object> seen = new HashSet<>();
        for (SequenceOption option : options) {
            Object kind =
                    switch (option) {
                        case SequenceOption.Number number -> number.kind();
                        case SequenceOption.NoBound bound -> bound.kind();
                        default -> option.getClass();
                    };
            if (!seen.add(kind)) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
        }
    }

    /// For a column whose type changes: bounds that were the old type's are the new one's.
    static SequenceDescriptor retyped(SequenceDescriptor sequence, SqlType type) {
        long minimum = sequence.minimum();
        long maximum = sequence.maximum();
        return sequence.withType(
                type,
                minimum == lowest(sequence.type()) ? lowest(type) : minimum,
                maximum == highest(sequence.type()) ? highest(type) : maximum);
    }

    private static long lowest(SqlType type) {
        return -highest(type) - 1;
    }

    private static long highest(SqlType type) {
        return switch (type.lengthBytes()) {
            case 2 -> Short.MAX_VALUE;
            case 4 -> Integer.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
    }

    private static long parse(String text, int position) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException tooLarge) {
            throw new QuorateException(
                            ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                            "value \"" + text + "\" is out of range for type bigint",
                            tooLarge)
                    .withPosition(position);
        }
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
