package io.quorate.sql.session.plancache;

import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What is known of the statements that differ in their literals only.
sealed interface Shape {
    /// One was planned. Only with the second is a plan for all of them worth its making.
    record Seen() implements Shape {}

    /// They are planned each for itself.
    record Refused() implements Shape {}

    /// @param plans by the texts of the literals that have no hole
    /// @param holes the first plan's; which literals have one is the same for all plans
    record Known(@Nullable Hole[] holes, RecentMap<TextKey, CachedPlan> plans) implements Shape {
        /// Plans that differ in an ORDER BY 1, a LIMIT 10 or the like.
        private static final int PLANS_MAX = 64;

        Known(@Nullable Hole[] holes) {
            this(holes, new RecentMap<>(PLANS_MAX));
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
