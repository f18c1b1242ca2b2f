package io.quorate.sim;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sim.scheduler.Incarnation;
import io.quorate.sim.scheduler.Timers;
import io.quorate.sim.scheduler.Trace.Kind;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A machine of the world: a disk and clocks that last, and one life after the other of what runs on
/// it.
public final class SimMachine {
    private static final long CLOCK_START_NANOS_MAX = 1_000_000_000_000L;

    private final SimWorld world;
    private final NodeId node;
    private final SimDisk disk;
    private final SimClock clock;
    private DiskSpeed diskSpeed = DiskSpeed.FAST;
    private SimProcessor processor;
    private @Nullable SimNode code;
    private @Nullable SimEnv env;
    private int lives;
    private boolean paused;

    /// Completes when the disk's stall ends; null without a stall.
    private @Nullable Promise<Boolean> stall;

    /// The throttle's next switch between stopping and running; null without a throttle.
    private Timers.@Nullable Timer throttle;

    private boolean stoppedByThrottle;

    SimMachine(SimWorld world, NodeId node) {
        this.world = world;
        this.node = node;
        this.processor = new SimProcessor(world, node.value());
        this.disk = new SimDisk(world.random("disk " + node));
        this.clock =
                new SimClock(
                        world.scheduler(),
                        world.random("clock " + node).between(0, CLOCK_START_NANOS_MAX));
    }

    public NodeId node() {
        return node;
    }

    public SimDisk disk() {
        return disk;
    }

    public SimClock clock() {
        return clock;
    }

    public SimProcessor processor() {
        return processor;
    }

    /// Puts this machine on the host of another.
    public void shareProcessorOf(SimMachine other) {
        processor = other.processor;
    }

    public DiskSpeed diskSpeed() {
        return diskSpeed;
    }

    public void diskSpeed(DiskSpeed speed) {
        diskSpeed = speed;
    }

    /// No sync returns until [#resumeDisk], also after a restart.
    public void stallDisk() {
        if (stall == null) {
            stall = new Promise<>();
        }
    }

    public void resumeDisk() {
        if (stall != null) {
            stall.complete(true);
            stall = null;
        }
    }

    /// Makes a slow node, as a CPU quota does: all threads stop and run in turns until [#unthrottle], also after a restart.
    public void throttle(Duration stopped, Duration running) {
        Check.that(
                stopped.isPositive() && running.isPositive(),
                "both phases of a throttle take time");
        unthrottle();
        switchThrottle(stopped, running);
    }

    public void unthrottle() {
        if (throttle != null) {
            throttle.cancel();
            throttle = null;
        }
        stoppedByThrottle = false;
        stopOrRun();
    }

    public boolean up() {
        return env != null;
    }

    public boolean paused() {
        return paused;
    }

    /// What the running life sees; the machine must be up.
    public Env env() {
        return Check.present(env, "the machine is up");
    }

    /// Starts the machine with that code, which later [#restart]s run too.
    public void start(SimNode newCode) {
        code = newCode;
        restart();
    }

    /// Starts the machine with nothing running on it but what the test itself runs in [#env].
    public void start() {
        start(_ -> {});
    }

    public void restart() {
        SimNode toRun = Check.present(code, "a machine that starts again was started before");
        Check.that(env == null, "a machine that starts is down");
        lives++;
        Incarnation incarnation = world.scheduler().incarnate(node + "#" + lives);
        SimEnv started = new SimEnv(this, world, incarnation);
        env = started;
        world.network().connect(started.port());
        traced(Kind.START, lives);
        started.tasks().start("start", () -> toRun.start(started));
    }

    /// The process ends at once; what it wrote is on its way to the disk.
    public void kill() {
        crash();
        disk.endProcess();
    }

    /// The power goes: what was not synced is lost, kept or torn.
    public void losePower() {
        crash();
        disk.losePower();
    }

    /// Stops all threads until [#resume], as SIGSTOP does. Its clocks go on.
    public void pause() {
        Check.that(up(), "a machine that pauses is up");
        traced(Kind.PAUSE, 1);
        paused = true;
        stopOrRun();
    }

    public void resume() {
        Check.that(up(), "a machine that goes on is up");
        traced(Kind.PAUSE, 0);
        paused = false;
        stopOrRun();
    }

    /// The node stopped itself.
    void halted(String reason, Throwable cause) {
        world.recordHalt(new SimWorld.Halt(node, world.nowNanos(), reason, cause));
        losePower();
    }

    /// Blocks the calling thread while the disk is stalled.
    void awaitDisk() {
        if (stall != null) {
            stall.await();
        }
    }

    private void switchThrottle(Duration phase, Duration nextPhase) {
        stoppedByThrottle = !stoppedByThrottle;
        stopOrRun();
        throttle = world.scheduler().after(phase.toNanos(), () -> switchThrottle(nextPhase, phase));
    }

    private void stopOrRun() {
        if (env == null) {
            return;
        }
        if (paused || stoppedByThrottle) {
            world.scheduler().pause(env.incarnation());
        } else {
            world.scheduler().resume(env.incarnation());
        }
    }

    private void crash() {
        SimEnv dying = Check.present(env, "a machine that crashes is up");
        env = null;
        paused = false;
        traced(Kind.CRASH, lives);
        world.network().disconnect(dying.port());
        world.scheduler().kill(dying.incarnation());
    }

    private void traced(Kind kind, long detail) {
        world.trace().add(kind, world.nowNanos(), "machine", node.value(), detail);
    }
}
