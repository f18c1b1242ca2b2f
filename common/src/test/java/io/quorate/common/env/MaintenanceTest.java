package io.quorate.common.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.Metrics;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/// Checks which work is charged as maintenance, under tasks that ask for a pause three times as long
/// as each step, and how the waits of a [Turn] are counted.
final class MaintenanceTest {
    private static final long MILLIS = 1_000_000;

    private long nowNanos;
    private long slotWaitNanos;
    private int slotWaits;
    private final List<Long> chargedMillis = new ArrayList<>();
    private Runnable inPause = () -> {};
    private Runnable inSlotWait = () -> {};
    private final Clock clock = fake(Clock.class, (_, _) -> nowNanos);
    private final Tasks tasks = fake(Tasks.class, this::callTasks);
    private final Metrics metrics = new Metrics();
    private final Map<String, Object> parts =
            Map.of("clock", clock, "tasks", tasks, "metrics", metrics);
    private final Env env = fake(Env.class, (name, _) -> parts.get(name));

    @Test
    void maintenancePausesAtItsChecksAndAtItsEnd() {
        Priority priority =
                Cancellation.callAsMaintenance(
                        env,
                        () -> {
                            step(2);
                            nowNanos += 5 * MILLIS;
                            return Priority.current();
                        });
        assertThat(priority).isEqualTo(Priority.BULK);
        assertThat(chargedMillis).containsExactly(2L, 5L);
        assertThat(nowNanos).isEqualTo(4 * 7 * MILLIS);
        assertThat(metrics.waitTime(Limiter.MAINTENANCE, clock::nanos).totalNanos())
                .isEqualTo(3 * 7 * MILLIS);
    }

    @Test
    void ownMaintenanceIsChargedItsComputingAndItsBytesButNoWaits() {
        slotWaitNanos = 7 * MILLIS;
        Cancellation.callAsOwnMaintenance(
                env,
                () -> {
                    nowNanos += MILLIS;
                    Cancellation.sleep(env, 40 * MILLIS);
                    step(2);
                    Cancellation.takeCpuSlot(env);
                    Cancellation.chargeBytes(4_000_000);
                    return true;
                });
        assertThat(chargedMillis).containsExactly(3L, 4L);
    }

    @Test
    void ownMaintenanceIsChargedOnceIfItParksForASlot() {
        inSlotWait = () -> Cancellation.sleep(env, 7 * MILLIS);
        Cancellation.callAsOwnMaintenance(
                env,
                () -> {
                    nowNanos += 2 * MILLIS;
                    Cancellation.takeCpuSlot(env);
                    return true;
                });
        assertThat(chargedMillis).containsExactly(2L);
    }

    @Test
    void otherBulkWorkIsNotCharged() {
        new Cancellation().call(env, () -> Priority.BULK.call(() -> step(2)));
        assertThat(chargedMillis).isEmpty();
    }

    @Test
    void maintenanceDoesNotPauseWhileItHoldsALatch() {
        long releasedNanos =
                Cancellation.callAsMaintenance(
                        env, () -> Priority.inheriting(() -> false, () -> step(2)));
        assertThat(releasedNanos).isEqualTo(2 * MILLIS);
        assertThat(chargedMillis).containsExactly(2L);
    }

    @Test
    void theCallersCancellationEndsMaintenanceThatPauses() {
        Cancellation statement = new Cancellation();
        inPause = () -> statement.cancel("stopped");
        assertThatThrownBy(() ->
                        statement.call(
                                env, () -> Cancellation.callAsMaintenance(env, () -> step(2))))
                .isInstanceOf(QuorateException.class)
                .hasMessage("stopped");
    }

    @Test
    void aSlotThatIsTakenInAdvanceIsAwaitedOnceAndCounted() {
        slotWaitNanos = 5 * MILLIS;
        new Cancellation().run(env, () -> Cancellation.takeCpuSlot(env));
        assertThat(slotWaits).isEqualTo(1);
        assertThat(metrics.waitTime(Limiter.CPU_SLOTS, clock::nanos).totalNanos())
                .isEqualTo(slotWaitNanos);
    }

    private long step(long millis) {
        nowNanos += millis * MILLIS;
        Cancellation.check();
        return nowNanos;
    }

    private Object callTasks(String name, Object[] arguments) {
        if (name.equals("chargeMaintenance")) {
            chargedMillis.add((Long) arguments[0] / MILLIS);
            return 3 * (Long) arguments[0];
        }
        if (name.equals("letOthersRun")) {
            slotWaits++;
            nowNanos += slotWaitNanos;
            inSlotWait.run();
        }
        if (name.equals("parkNanos")) {
            inPause.run();
            nowNanos += (Long) arguments[0];
        }
        return null;
    }

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> calls) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> calls.apply(method.getName(), arguments)));
    }
}
