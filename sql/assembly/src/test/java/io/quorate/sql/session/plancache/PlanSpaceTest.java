package io.quorate.sql.session.plancache;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.metrics.Metrics;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RequiredPrivileges;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.system.SystemCatalog;
import io.quorate.sql.system.TestSchemas;
import io.quorate.sql.type.SessionFormat;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PlanSpaceTest {
    private static final List<String> PATH = List.of("public");
    private static final int[] UNDECLARED = {};
    private static final String QUERY = "select relname from pg_class where relnatts > %d limit %d";

    private final Schema schema =
            TestSchemas.of(
                    1,
                    List.of(),
                    List.of(),
                    new SystemCatalog(
                                    new Metrics(),
                                    Functions.builtin(),
                                    Long.MAX_VALUE,
                                    _ -> List.of(),
                                    _ -> {})
                            .views());
    private final HeapBudget heap = new HeapBudget(1 << 29);
    private final PlanSpace space = new PlanCache(heap).space(schema, PATH, PlanSettings.DEFAULT);
    private final Principal role = Principal.of(schema, RoleDirectory.SUPERUSER);
    private final StatementText text = new StatementText();

    private void plan(String sql) {
        OpenLiterals literals = OpenLiterals.none();
        assertThat(text.take(sql, UNDECLARED)).isTrue();
        space.learnShape(
                text,
                literals,
                plan(sql, literals).reads(),
                (general, _, open) -> {
                    CompiledPlan plan = plan(general, open);
                    return () -> plan;
                });
    }

    private CompiledPlan plan(String sql, OpenLiterals literals) {
        var bound =
                SchemaReads.record(
                        schema,
                        seen ->
                                new Binder(Functions.builtin())
                                        .bindWithPrivileges(
                                                Parser.parseScript(sql).getFirst().statement(),
                                                new BindContext(seen, PATH, SessionFormat.DEFAULT),
                                                List.of(),
                                                literals)
                                        .statement());
        return new CompiledPlan(
                new Planner().plan(bound.result()), RequiredPrivileges.NONE, bound.reads());
    }

    private @Nullable Object @Nullable [] literalsOf(String sql) {
        CachedPlan known = space.find(sql, UNDECLARED, text, role);
        return known == null ? null : known.values(text, () -> SessionFormat.DEFAULT).literals();
    }

    @Test
    void planIsFoundWithOtherLiterals() {
        plan(QUERY.formatted(1, 10));
        assertThat(literalsOf(QUERY.formatted(1, 10))).isNull();
        plan(QUERY.formatted(2, 10));
        assertThat(literalsOf(QUERY.formatted(3, 10))).containsExactly(3L, null);
    }

    /// Only the subquery that is correlated by an equality can get a plan for all rows.
    @Test
    void aPlanIsChargedForThePlansThatItsRunsMayAdd() {
        String query =
                "select (select count(*) from pg_attribute where attnum %s relnatts and attlen > 1) from pg_class";
        assertThat(planBytes(query.formatted("=")))
                .isGreaterThan(
                        planBytes(query.formatted("<")) + 4 * StatementMemory.EXPRESSION_BYTES);
    }

    private long planBytes(String sql) {
        return new StatementMemory(new MemoryAccount(heap.preparedPlans()))
                .call(() -> {
                    plan(sql, OpenLiterals.none());
                    return PlanSpace.planBytes();
                });
    }

    @Test
    void aFullCacheEvictsOnlyPlansThatAreNotUsed() {
        plan(QUERY.formatted(1, 10));
        plan(QUERY.formatted(2, 10));
        CompiledPlan other = plan("select 1", OpenLiterals.none());
        for (int i = 0; i < 10_000; i++) {
            space.learnText("select " + i, UNDECLARED, other, OpenLiterals.none());
            assertThat(literalsOf(QUERY.formatted(3, 10))).isNotNull();
        }
        assertThat(literalsOf("select 0")).isNull();
        assertThat(literalsOf("select 9000")).isEmpty();
        assertThat(heap.preparedPlans().heldBytes())
                .isBetween(heap.planCacheBytesMax() * 9 / 10, heap.planCacheBytesMax());
    }

    @Test
    void findingMakesNoObject() {
        plan(QUERY.formatted(1, 10));
        plan(QUERY.formatted(2, 10));
        String[] texts = {
            QUERY.formatted(3, 10),
            QUERY.formatted(45678, 10),
            "select 1 in (2, 3, null) /* list */"
        };
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int found = 0;
        long before = 0;
        for (int i = 0; i < 200; i++) {
            if (i == 100) { // What the first rounds load and link is not meant.
                before = threads.getCurrentThreadAllocatedBytes();
            }
            for (String sql : texts) {
                found += space.find(sql, UNDECLARED, text, role) == null ? 0 : 1;
            }
        }
        long after = threads.getCurrentThreadAllocatedBytes();
        assertThat(found).isEqualTo(400);
        assertThat(after - before).isZero();
    }
}
