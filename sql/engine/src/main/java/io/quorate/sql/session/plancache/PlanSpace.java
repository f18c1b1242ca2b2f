package io.quorate.sql.session.plancache;

import io.quorate.common.cache.CacheBudget;
import io.quorate.common.cache.CacheMap;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.access.Principal;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.optimize.option.PlanSettings;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The plans that are valid for one schema, search path and plan settings. For all sessions that have those. The spaces of a database's
/// versions share their entries, and each skips those that do not hold in its schema.
public final class PlanSpace {

    /// A plan without its expressions.
    private static final int PLAN_BYTES = 2 << 10;

    /// Larger plans, such as those with large folded constants, are not cached.
    private static final int PLAN_BYTES_MAX = 1 << 20;

    private static final int SHAPE_BYTES = 256;

    private final CacheBudget budget;
    private final Schema schema;
    private final PathPlans entries;
    private final Runnable onUse;

    /// Plans the SQL of a shape in a session.
    public interface ShapePlanner {
        /// Binds it, and returns the step that optimizes it. Null if it cannot stand for the text that was sent.
        @Nullable Supplier<CompiledPlan> bind(String sql, int[] declared, OpenLiterals literals);
    }

    PlanSpace(Schema schema, PathPlans entries, Runnable onUse, CacheBudget budget) {
        this.budget = budget;
        this.schema = schema;
        this.entries = entries;
        this.onUse = onUse;
    }

    /// Protects it from the next eviction, as each lookup does.
    public void markUsed() {
        onUse.run();
    }

    /// The space of another version of the schema.
    public PlanSpace in(Schema other) {
        return other == schema ? this : new PlanSpace(other, entries, onUse, budget);
    }

    public boolean isFor(
            Schema wantedSchema, List<String> wantedPath, PlanSettings wantedSettings) {
        // The path of a session stays the same object while nothing changes.
        return !entries.isRetired()
                && schema == wantedSchema
                && entries.settings.equals(wantedSettings)
                && (entries.searchPath == wantedPath || entries.searchPath.equals(wantedPath));
    }

    /// The plan for a text; null where there is none. Makes no object.
    ///
    /// @param declared the type OIDs of the parameters, 0 where the statement decides
    /// @param text takes `sql` apart
    public @Nullable CachedPlan find(
            String sql, int[] declared, StatementText text, Principal role) {
        CachedPlan found = findText(sql, declared, role);
        if (found != null || !text.take(sql, declared)) {
            return found;
        }
        Shape shape = entries.shapes.get(text.shape());
        TextKey closed = shape == null ? null : text.closedTexts(shape.open);
        PlanVariants alike = shape == null || closed == null ? null : shape.plans.get(closed);
        return alike == null ? null : alike.find(schema, role, declared);
    }

    /// As [#find], without the plans of shapes.
    public @Nullable CachedPlan findText(String sql, int[] declared, Principal role) {
        markUsed();
        PlanVariants same = sql.length() > TextKey.LENGTH_MAX ? null : entries.byText.get(sql);
        return same == null ? null : same.find(schema, role, declared);
    }

    /// Makes and keeps a plan for the shape of a text that was bound without errors. Null for the first text of a shape, also
    /// after its tables have changed, and where the plan needs the text itself.
    ///
    /// @param literals and `reads` are those of the text's own binding
    public @Nullable CachedPlan learnShape(
            StatementText text, OpenLiterals literals, SchemaReads reads, ShapePlanner planner) {
        Shape shape = entries.shapes.get(text.shape());
        if (shape == null) {
            put(text, new Shape(text));
            return null;
        }
        SchemaReads refusal = shape.refusal;
        if ((refusal != null && refusal.holdIn(schema))
                || (shape.isFirst(text) && admits(text.sql(), literals))) {
            return null;
        }
        SchemaReads lastReads = shape.lastReads;
        if (lastReads != null && !lastReads.holdIn(schema)) {
            // A table that is created for each use would never reuse the shape's plan.
            shape.lastReads = reads;
            return null;
        }
        for (BitSet open : shape.candidatesFor(text, literals)) {
            CachedPlan plan = planWith(open, text, planner);
            TextKey closed = text.closedTexts(open);
            if (plan != null && closed != null) {
                if (plan.bytes() > PLAN_BYTES_MAX) {
                    break;
                }
                if (!open.equals(shape.open)) {
                    shape.plans.clear();
                    shape = new Shape(shape, open);
                    put(text, shape);
                }
                shape.lastReads = reads;
                put(shape.plans, closed.copy(), closed.length, plan);
                return plan;
            }
        }
        shape.refusal = reads;
        return null;
    }

    /// @param open loses the slots whose values the binder needs
    private static @Nullable CachedPlan planWith(
            BitSet open, StatementText text, ShapePlanner planner) {
        ValueSlots slots = text.slots();
        ShapeText general = new ShapeText(text, open);
        OpenLiterals literals = general.literals();
        Supplier<CompiledPlan> planning = planner.bind(general.sql(), general.declared(), literals);
        if (planning == null) {
            return null;
        }
        @Nullable Hole[] holes = new Hole[slots.count];
        BitSet needed = new BitSet();
        for (int slot = 0; slot < holes.length; slot++) {
            holes[slot] = literals.holeOf(text.firstValue() + slot);
            if (holes[slot] == null && open.get(slot)) {
                needed.set(slots.column(slot));
            }
        }
        if (!needed.isEmpty()) {
            open.andNot(Shape.inColumns(slots, needed));
            return planWith(open, text, planner);
        }
        return literals.serveOtherTexts()
                ? new CachedPlan(planning.get(), null, holes, planBytes(), new AtomicLong())
                : null;
    }

    /// Keeps a plan for one text alone.
    public void learnText(String sql, int[] declared, CompiledPlan plan, OpenLiterals literals) {
        if (admits(sql, literals) && planBytes() <= PLAN_BYTES_MAX) {
            put(
                    entries.byText,
                    sql,
                    sql.length(),
                    new CachedPlan(plan, declared.clone(), null, planBytes(), new AtomicLong()));
        }
    }

    private static boolean admits(String sql, OpenLiterals literals) {
        return sql.length() <= TextKey.LENGTH_MAX && literals.areFixed();
    }

    private void put(StatementText text, Shape shape) {
        long bytes =
                SHAPE_BYTES + 2L * text.shape().length + (long) Integer.BYTES * text.slots().count;
        entries.shapes.put(text.shape().copy(), shape, bytes, budget);
    }

    private <K> void put(CacheMap<K, PlanVariants> map, K key, int keyLength, CachedPlan plan) {
        PlanVariants plans = PlanVariants.of(plan, map.get(key), schema);
        map.put(key, plans, 2L * keyLength + plans.bytes(), budget);
    }

    /// Empties it; sessions look for another.
    public void retire() {
        entries.retire();
    }

    /// Of the plan that this thread made last.
    public static long planBytes() {
        return PLAN_BYTES + StatementMemory.planBytes();
    }
}
