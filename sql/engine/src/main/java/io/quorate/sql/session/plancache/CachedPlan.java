package io.quorate.sql.session.plancache;

import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.type.SessionFormat;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A plan that is found by a text.
///
/// @param declared the type OIDs of the parameters, for a plan of one text alone. A shape includes them
/// @param holes how each slot of the shape is read; null for a plan of one text alone
/// @param bytes about what the plan takes on the heap
/// @param queryId of the statements that it serves; 0 until one has run
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record CachedPlan(
        CompiledPlan plan,
        int @Nullable [] declared,
        @Nullable Hole @Nullable [] holes,
        long bytes,
        AtomicLong queryId) {
    public boolean isOfShape() {
        return holes != null;
    }

    /// Throws what a type refuses a literal with.
    ///
    /// @param text as it was when the plan was found
    public TextValues values(StatementText text, Supplier<SessionFormat> format) {
        return holes == null ? TextValues.NONE : text.values(holes, format);
    }

    boolean accepts(int @Nullable [] types) {
        return declared == null || Arrays.equals(declared, types);
    }
}
