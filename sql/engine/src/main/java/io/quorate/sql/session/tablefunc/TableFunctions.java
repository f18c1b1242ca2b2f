package io.quorate.sql.session.tablefunc;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.routine.Language;
import io.quorate.sql.routine.TypedRoutine;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements the functions of `tablefunc` that have `LANGUAGE c`. Their queries run as their caller, and cannot write.
public final class TableFunctions implements Language {
    private static final Set<String> SYMBOLS =
            Set.of("crosstab", "crosstab_by_category", "connectby", "connectby_in_order");

    /// Whether a routine with `LANGUAGE c` is one of these functions.
    public static boolean includes(RoutineDescriptor routine) {
        return SYMBOLS.contains(symbolOf(routine));
    }

    private static String symbolOf(RoutineDescriptor routine) {
        return routine.body() instanceof RoutineDescriptor.Source source ? source.text() : "";
    }

    /// Accepts the body, since only the extension's script can define one.
    @Override
    public void validate(TypedRoutine routine, BodyRunner runner) {}

    @Override
    public @Nullable Object call(
            TypedRoutine routine, @Nullable Object[] arguments, BodyRunner runner) {
        throw Check.unreachable("all functions of tablefunc return sets");
    }

    @Override
    public void callForSet(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            Consumer<@Nullable Object> results) {
        if (Arrays.asList(arguments).contains(null)) {
            return;
        }
        if (!routine.result().hasKnownFields()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "function returning record called in context that cannot accept type record");
        }
        TextRows rows = new TextRows(runner, routine.result(), results);
        List<String> texts = Stream.of(arguments).map(String::valueOf).toList();
        switch (symbolOf(routine.descriptor())) {
            case "crosstab" -> new Crosstab(rows).byPosition(texts.getFirst());
            case "crosstab_by_category" ->
                    new Crosstab(rows).byCategory(texts.getFirst(), texts.getLast());
            case "connectby" -> new ConnectBy(rows, texts, false).walk();
            default -> new ConnectBy(rows, texts, true).walk();
        }
    }
}
