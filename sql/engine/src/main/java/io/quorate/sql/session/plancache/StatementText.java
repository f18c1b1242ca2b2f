package io.quorate.sql.session.plancache;

import io.quorate.common.check.Check;
import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.encoding.TypeText;
import java.util.BitSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A statement's text, taken apart into its shape and its values. For one thread, which reuses it.
///
/// The plan of a shape takes the client's parameters, followed by one value for each slot. So a plan that is made from the text
/// itself, after a schema change, can run with the same values.
public final class StatementText {
    private static final int LENGTH_MAX = 256 << 10;
    private static final int[] UNDECLARED = {};

    private final TokenScanner tokens = new TokenScanner();
    private final ShapeScanner scanner = new ShapeScanner(tokens);
    private final ValueSlots slots = tokens.slots;
    private final TextKey closed = new TextKey();
    private int[] declared = UNDECLARED;
    private int firstValue;
    private boolean hasListedParameters;

    /// Whether the text has a shape. The other methods are about the last text, if it had one.
    ///
    /// @param types the type OIDs of the parameters, 0 where the statement decides
    public boolean take(String sql, int[] types) {
        if (sql.length() > LENGTH_MAX) {
            return false;
        }
        declared = types;
        tokens.start(sql, types, true);
        boolean isTaken = scanner.scan();
        if (tokens.isOutOfSequence || (isTaken && tokens.parameters < types.length)) {
            tokens.start(sql, types, false);
            isTaken = scanner.scan();
            tokens.key.add(Marks.DECLARED);
            for (int oid : types) {
                tokens.key.addNumber(oid);
            }
        }
        tokens.key.close();
        int parameterSlots = 0;
        hasListedParameters = false;
        for (int slot = 0; tokens.parameters > 0 && slot < slots.count; slot++) {
            if (slots.kind(slot) == Marks.PARAMETER) {
                parameterSlots++;
                hasListedParameters |= slots.column(slot) != slot;
            }
        }
        firstValue = Math.max(parameterSlots, Math.max(tokens.parameters, types.length));
        return isTaken && !tokens.key.hasOverflowed();
    }

    /// Drops the reference to the text.
    public void release() {
        declared = UNDECLARED;
        tokens.start("", UNDECLARED, true);
    }

    /// The same for all statements of a shape, whatever the lengths of their lists.
    public static String withoutLists(String sql) {
        StatementText text = new StatementText();
        return text.take(sql, UNDECLARED) ? new ShapeText(text, null).sql() : sql;
    }

    String sql() {
        return tokens.sql;
    }

    int[] declared() {
        return declared;
    }

    TextKey shape() {
        return tokens.key;
    }

    ValueSlots slots() {
        return slots;
    }

    /// The index of the first slot among the values of a plan.
    int firstValue() {
        return firstValue;
    }

    /// Whether the numbers of parameters vary within the shape, so that a plan reads them from their slots.
    boolean hasListedParameters() {
        return hasListedParameters;
    }

    /// Empty for a slot that is no literal.
    String textOf(int slot) {
        return slots.isLiteral(slot) ? sql().substring(slots.start(slot), slots.end(slot)) : "";
    }

    /// The texts of the literals that are not open; null if they are too long. Good until the next call.
    @Nullable TextKey closedTexts(BitSet open) {
        closed.clear();
        for (int slot = open.nextClearBit(0);
                slot < slots.count;
                slot = open.nextClearBit(slot + 1)) {
            if (slots.isLiteral(slot)) {
                closed.addNumber(slots.end(slot) - slots.start(slot));
                closed.add(sql(), slots.start(slot), slots.end(slot));
            }
        }
        closed.close();
        return closed.hasOverflowed() ? null : closed;
    }

    /// Whether the slot is such a string, or an array with one.
    boolean hasString(int slot, Predicate<String> test) {
        if (slots.kind(slot) != Marks.ARRAY) {
            return slots.kind(slot) == Marks.STRING && test.test(string(slots, slot));
        }
        ValueSlots all = scanner.elements;
        return IntStream.range(all.firstFrom(slots.start(slot)), all.firstFrom(slots.end(slot)))
                .anyMatch(each -> all.kind(each) == Marks.STRING && test.test(string(all, each)));
    }

    /// Throws what a type refuses a literal with.
    ///
    /// @param holes by slot; null for one that the plan does not read from the text
    TextValues values(@Nullable Hole[] holes, Supplier<SessionFormat> format) {
        @Nullable Object[] values = new Object[firstValue + slots.count];
        int[] parameters = hasListedParameters ? new int[values.length] : null;
        for (int slot = 0; slot < slots.count; slot++) {
            Hole hole = holes[slot];
            if (hole != null) {
                values[firstValue + slot] =
                        slots.isPadding(slot)
                                ? values[firstValue + slots.column(slot)]
                                : value(slots, slot, hole, format);
            } else if (parameters != null && slots.kind(slot) == Marks.PARAMETER) {
                parameters[firstValue + slot] = slots.number(slot) + 1;
            }
        }
        return new TextValues(values, parameters);
    }

    private @Nullable Object value(
            ValueSlots from, int slot, Hole hole, Supplier<SessionFormat> format) {
        int start = from.start(slot);
        int end = from.end(slot);
        return switch (from.kind(slot)) {
            case Marks.NULL -> null;
            case Marks.VALUES -> (long) from.number(slot);
            case Marks.BOOLEAN -> (sql().charAt(start) | 0x20) == 't';
            case Marks.STRING -> hole.read(string(from, slot), format.get());
            case Marks.ARRAY -> {
                int first = scanner.elements.firstFrom(start);
                @Nullable Object[] elements = new Object[scanner.elements.firstFrom(end) - first];
                for (int i = 0; i < elements.length; i++) {
                    elements[i] = value(scanner.elements, first + i, hole, format);
                }
                yield SqlArray.of(
                        Check.present(hole.element(), "it was bound as an array"), elements);
            }
            default -> {
                if (hole.type().kind() != TypeKind.NUMERIC) {
                    long value = Long.parseLong(sql(), start, end, 10);
                    yield hole.negative() ? -value : value;
                }
                String digits = sql().substring(start, end);
                yield TypeText.decode(
                        SqlType.NUMERIC,
                        hole.negative() ? "-" + digits : digits,
                        SessionFormat.DEFAULT);
            }
        };
    }

    private String string(ValueSlots from, int slot) {
        int start = from.start(slot);
        if (sql().charAt(start) != '\'') {
            return new Lexer(sql().substring(start, from.end(slot))).next().text();
        }
        String text = sql().substring(start + 1, from.end(slot) - 1);
        return text.indexOf('\'') < 0 ? text : text.replace("''", "'");
    }
}
