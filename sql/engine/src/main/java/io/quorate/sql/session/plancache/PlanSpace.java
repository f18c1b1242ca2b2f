package io.quorate.sql.session.plancache;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.access.Principal;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.optimize.ShortScan;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The plans that are valid for one schema and search path. For all sessions that have both. The spaces of a database's
/// versions share their entries, and each skips those that do not hold in its schema.
public final class PlanSpace {
    private static final int PLANS_MAX = 1024;
    private static final int SHAPES_MAX = 4096;

    /// A plan without its expressions.
    private static final int PLAN_BYTES = 2 << 10;

    /// Larger plans, such as those with large folded constants, are not cached.
    private static final int PLAN_BYTES_MAX = 1 << 20;

    private static final int KEY_BYTES = 128;

    private final LongConsumer added;
    private final AtomicBoolean isRetired;
    private final Schema schema;
    private final List<String> searchPath;
    private final RecentMap<String, PlanVariants> byText;
    private final RecentMap<TextKey, Shape> shapes;

    /// @param added is told the bytes of each entry before it is added
    PlanSpace(Schema schema, List<String> searchPath, LongConsumer added) {
        this.added = added;
        this.schema = schema;
        this.searchPath = searchPath;
        isRetired = new AtomicBoolean();
        byText = new RecentMap<>(PLANS_MAX);
        shapes = new RecentMap<>(SHAPES_MAX);
    }

    private PlanSpace(Schema schema, PlanSpace other) {
        this.schema = schema;
        added = other.added;
        searchPath = other.searchPath;
        isRetired = other.isRetired;
        byText = other.byText;
        shapes = other.shapes;
    }

    /// The space of another version of the schema.
    PlanSpace in(Schema other) {
        return other == schema ? this : new PlanSpace(other, this);
    }

    public Schema schema() {
        return schema;
    }

    public boolean isFor(Schema wantedSchema, List<String> wantedPath) {
        // The path of a session stays the same object while nothing changes.
        return !isRetired.get()
                && schema == wantedSchema
                && (searchPath == wantedPath || searchPath.equals(wantedPath));
    }

    /// The plan for a text; null where there is none. Makes no object.
    ///
    /// @param text takes `sql` apart
    public @Nullable CachedPlan find(String sql, StatementText text, Principal role) {
        CachedPlan same = findSame(sql, role);
        if (same != null) {
            return same;
        }
        return text.take(sql)
                        && text.literals() > 0
                        && shapes.get(text.rest()) instanceof Shape.Known known
                ? valid(known.plans().get(text.closedTexts(known.holes())), role)
                : null;
    }

    private @Nullable CachedPlan valid(@Nullable PlanVariants known, Principal role) {
        return known == null ? null : known.find(schema, role);
    }

    /// Remembers the plan that was made for a text.
    ///
    /// @param literals those of the plan's binding, none of them open
    /// @param planner plans the same statement anew with some of its literals open
    public void learn(
            String sql,
            StatementText text,
            Principal role,
            CompiledPlan plan,
            OpenLiterals literals,
            Function<OpenLiterals, CompiledPlan> planner) {
        if (!text.take(sql) || text.literals() == 0) {
            learnSame(sql, plan, literals);
            return;
        }
        Shape shape = shapes.get(text.rest());
        if (shape == null || !shape.holdsIn(schema)) {
            added.accept(KEY_BYTES + 2L * sql.length());
            shapes.put(text.rest().copy(), new Shape.Seen());
        } else if (shape instanceof Shape.Refused || hasPlan(shape, text, role)) {
            learnSame(sql, plan, literals);
        } else if (admits(sql)) {
            shapes.put(text.rest().copy(), opened(shape, text, plan, planner));
        }
    }

    /// If so, that plan does not serve the text's values.
    private boolean hasPlan(Shape shape, StatementText text, Principal role) {
        return shape instanceof Shape.Known known
                && valid(known.plans().get(text.closedTexts(known.holes())), role) != null;
    }

    /// The plan that [#learnSame] was given with the key.
    public @Nullable CachedPlan findSame(String key, Principal role) {
        return valid(byText.get(key), role);
    }

    /// Remembers a plan for one text alone.
    ///
    /// @param key the text, or one that no text is equal to
    public void learnSame(String key, CompiledPlan plan, OpenLiterals literals) {
        if (!literals.readsSession() && key.length() <= StatementText.LENGTH_MAX && admits(key)) {
            byText.put(
                    key,
                    PlanVariants.of(
                            new CachedPlan.OfText(plan, planBytes()), byText.get(key), schema));
        }
    }

    void removeOutdated() {
        byText.removeIf(known -> known.areOutdatedIn(schema));
        shapes.removeIf(shape -> {
            if (shape instanceof Shape.Known known) {
                known.plans().removeIf(each -> each.areOutdatedIn(schema));
            }
            return !shape.holdsIn(schema);
        });
    }

    void clear() {
        byText.clear();
        shapes.clear();
    }

    /// The cache no longer counts this space; sessions look for another.
    void retire() {
        isRetired.set(true);
    }

    private boolean admits(String key) {
        long bytes = planBytes();
        if (bytes > PLAN_BYTES_MAX) {
            return false;
        }
        added.accept(bytes + KEY_BYTES + 2L * key.length());
        return true;
    }

    /// Of the plan that this thread made last.
    public static long planBytes() {
        return PLAN_BYTES + StatementMemory.planBytes();
    }

    private Shape opened(
            Shape before,
            StatementText text,
            CompiledPlan plan,
            Function<OpenLiterals, CompiledPlan> planner) {
        OpenLiterals literals = new OpenLiterals(text.literalStarts());
        CompiledPlan open;
        try {
            open = planner.apply(literals);
        } catch (QuorateException refused) {
            Cancellation.check();
            // Such as GROUP BY a + 1, which is the a + 1 of the select list only where both are 1.
            return new Shape.Refused(plan.reads());
        }
        @Nullable Hole[] holes = literals.holes();
        Shape.Known known =
                before instanceof Shape.Known k ? k : new Shape.Known(holes, plan.reads());
        if (literals.isAmbiguous()
                || literals.readsSession()
                || !known.leavesOpen(holes)
                || !open.physical().isLike(plan.physical())
                || (open.physical().dependsOnValues() && !ShortScan.mayServe(open.physical()))
                || !open.physical().columns().equals(plan.physical().columns())) {
            return new Shape.Refused(plan.reads());
        }
        TextKey closed = text.closedTexts(holes).copy();
        known.plans()
                .put(
                        closed,
                        PlanVariants.of(
                                new CachedPlan.OfShape(open, holes, planBytes()),
                                known.plans().get(closed),
                                schema));
        return known;
    }
}
