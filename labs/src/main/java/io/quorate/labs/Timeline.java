package io.quorate.labs;

import io.quorate.sim.SimWorld;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Prints events with their simulated time, and at the end the checks.
final class Timeline {
    private final SimWorld world;
    private final PrintWriter out;
    private final Map<String, Boolean> checks = new LinkedHashMap<>();
    private long startNanos;
    private String last = "";
    private int repeats;

    Timeline(SimWorld world, PrintWriter out) {
        this.world = world;
        this.out = out;
    }

    /// Begins a part, whose time counts from zero.
    void part(String heading) {
        endRepeats();
        out.printf("%n%s%n", heading);
        startNanos = world.nowNanos();
    }

    /// Equal events in a row are printed once, with their count.
    void event(Object actor, String what) {
        String line = "%-7s %s".formatted(actor, what);
        if (line.equals(last)) {
            repeats++;
            return;
        }
        endRepeats();
        last = line;
        out.printf(Locale.ROOT, "%8.3f s  %s%n", (world.nowNanos() - startNanos) / 1e9, line);
    }

    void check(String claim, boolean holds) {
        checks.merge(claim, holds, Boolean::logicalAnd);
    }

    boolean finish(boolean noNodeHalted) {
        endRepeats();
        if (!noNodeHalted) {
            check("no node halted", false);
        }
        out.println();
        checks.forEach((claim, holds) -> out.printf("%-7s%s%n", holds ? "ok" : "FAILED", claim));
        return !checks.isEmpty() && !checks.containsValue(false);
    }

    private void endRepeats() {
        if (repeats > 0) {
            out.printf("%20s(%d times in all)%n", "", repeats + 1);
        }
        repeats = 0;
        last = "";
    }
}
