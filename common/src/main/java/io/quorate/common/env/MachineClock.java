package io.quorate.common.env;

/// The clocks of the JVM and of the machine.
public final class MachineClock implements Clock {
    private final BootClock boot = new BootClock();

    @Override
    public long bootNanos() {
        return boot.nanos();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
