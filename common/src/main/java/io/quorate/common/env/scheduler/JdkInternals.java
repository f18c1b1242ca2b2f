package io.quorate.common.env.scheduler;

import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// What a custom scheduler needs of the JDK, which has no public API for one. It takes
/// `--add-opens java.base/java.lang=ALL-UNNAMED`.
final class JdkInternals {
    private final Constructor<?> builder;
    private final Method currentCarrier;

    private JdkInternals() throws ReflectiveOperationException {
        builder =
                Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                        .getDeclaredConstructor(Executor.class);
        builder.setAccessible(true);
        currentCarrier = Thread.class.getDeclaredMethod("currentCarrierThread");
        currentCarrier.setAccessible(true);
    }

    /// Null if this JVM does not offer them.
    static @Nullable JdkInternals find() {
        try {
            return new JdkInternals();
        } catch (ReflectiveOperationException | InaccessibleObjectException unavailable) {
            LoggerFactory.getLogger(JdkInternals.class)
                    .warn(
                            "using the JVM's thread scheduler, which is slower; start Java with --add-opens=java.base/java.lang=ALL-UNNAMED reason=\"{}\"",
                            unavailable.toString());
            return null;
        }
    }

    /// Makes virtual threads that hand themselves to `executor` whenever they can run.
    Thread.Builder virtualThreads(Executor executor) {
        try {
            return (Thread.Builder) builder.newInstance(executor);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot make virtual threads", e);
        }
    }

    /// The platform thread that runs the caller.
    Thread currentCarrier() {
        try {
            return (Thread) currentCarrier.invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot find the carrier thread", e);
        }
    }
}
