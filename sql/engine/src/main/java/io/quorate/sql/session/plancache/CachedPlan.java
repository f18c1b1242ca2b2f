package io.quorate.sql.session.plancache;

import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.optimize.ShortScan;
import io.quorate.sql.type.SessionFormat;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A plan that is found by a text, and what it was found by.
public sealed interface CachedPlan {
    CompiledPlan plan();

    /// About what the plan takes on the heap.
    long bytes();

    /// Of the statements that it serves; 0 until one has run.
    AtomicLong queryId();

    /// The values for the plan's parameters. Throws what a type refuses a literal with.
    ///
    /// @param text as it was when the plan was found
    @Nullable Object[] literals(StatementText text, Supplier<SessionFormat> format);

    /// Whether the plan is good enough for these values of its literals.
    default boolean serves(@Nullable Object[] literals) {
        return true;
    }

    /// For one text alone.
    record OfText(CompiledPlan plan, long bytes, AtomicLong queryId) implements CachedPlan {
        private static final @Nullable Object[] NO_LITERALS = {};

        OfText(CompiledPlan plan, long bytes) {
            this(plan, bytes, new AtomicLong());
        }

        @Override
        public @Nullable Object[] literals(StatementText text, Supplier<SessionFormat> format) {
            return NO_LITERALS;
        }
    }

    /// For all texts that differ in some literals only, which are its parameters.
    ///
    /// @param dependsOnValues whether it serves only those values that make it a [ShortScan]
    record OfShape(
            CompiledPlan plan,
            @Nullable Hole[] holes,
            boolean dependsOnValues,
            long bytes,
            AtomicLong queryId)
            implements CachedPlan {
        OfShape(CompiledPlan plan, @Nullable Hole[] holes, long bytes) {
            this(plan, holes, plan.physical().dependsOnValues(), bytes, new AtomicLong());
        }

        @Override
        public boolean serves(@Nullable Object[] literals) {
            return !dependsOnValues || ShortScan.serves(plan.physical(), literals);
        }

        @Override
        public @Nullable Object[] literals(StatementText text, Supplier<SessionFormat> format) {
            return text.values(holes, format);
        }
    }
}
