package io.quorate.tests.sim.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.Step;
import io.quorate.common.trace.TraceLevel;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.schema.Scenario;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/// What is always on has to stay cheap. Each step costs two readings of the clock.
final class TraceCostTest {
    @Test
    void aStepAllocatesNothing() {
        try (SimWorld world = new SimWorld(1)) {
            Env env = world.env();
            Trace trace = new Trace(TraceLevel.BREAKDOWN);
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            int steps = 10_000;
            trace.end(env, trace.begin(env), Step.READ);
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < steps; i++) {
                long mark = trace.begin(env);
                trace.addKeysRead(1);
                trace.end(env, mark, Step.READ, env.node());
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(steps);
        }
    }

    @Test
    void aPointReadIsOneStep() {
        try (Scenario scenario = new Scenario()) {
            Scenario.Connection client = scenario.connect(1);
            client.run("CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1)");
            scenario.moveLeaderTo(1);
            client.run("SET tracing = on" + "; SELECT n FROM t WHERE k = 1".repeat(10));
            assertThat(client.query("SELECT trim(span) FROM quorate_internal.last_trace"))
                    .isEqualTo("transaction statement read");
        }
    }
}
