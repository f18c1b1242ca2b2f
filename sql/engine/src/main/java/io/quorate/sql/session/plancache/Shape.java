package io.quorate.sql.session.plancache;

import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What is known of the statements that differ in their literals only.
sealed interface Shape {
    /// Whether it was learned from a plan that is still valid.
    default boolean holdsIn(Schema schema) {
        return switch (this) {
            case Seen _ -> true;
            case Refused refused -> refused.reads().holdIn(schema);
            case Known known -> known.reads().holdIn(schema);
        };
    }

    /// One was planned. Only with the second is a plan for all of them worth its making.
    record Seen() implements Shape {}

    /// They are planned each for itself.
    record Refused(SchemaReads reads) implements Shape {}

    /// @param plans by the texts of the literals that have no hole
    /// @param holes the first plan's; which literals have one is the same for all plans
    record Known(@Nullable Hole[] holes, SchemaReads reads, RecentMap<TextKey, PlanVariants> plans)
            implements Shape {
        /// Plans that differ in an ORDER BY 1, a LIMIT 10 or the like.
        private static final int PLANS_MAX = 64;

        Known(@Nullable Hole[] holes, SchemaReads reads) {
            this(holes, reads, new RecentMap<>(PLANS_MAX));
        }

        boolean leavesOpen(@Nullable Hole[] others) {
            return Arrays.equals(open(holes), open(others));
        }

        private static boolean[] open(@Nullable Hole[] holes) {
            boolean[] open = new boolean[holes.length];
            for (int i = 0; i < holes.length; i++) {
                open[i] = holes[i] != null;
            }
            return open;
        }
    }
}
