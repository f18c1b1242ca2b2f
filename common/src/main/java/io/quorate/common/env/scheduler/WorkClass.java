package io.quorate.common.env.scheduler;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The priority of some work, as the scheduler sees it. It may change at any time. Any thread may ask, and must not be
/// blocked.
public interface WorkClass {
    WorkClass ORDINARY = () -> false;

    boolean isBulk();

    /// Whether it runs ahead of ordinary threads.
    default boolean isSystem() {
        return false;
    }

    /// The class of the calling thread's work.
    static WorkClass current() {
        return Strand.currentWork();
    }

    /// Does work of this class.
    default <T extends @Nullable Object> T call(Supplier<T> body) {
        return Strand.callAs(this, body);
    }

    default void run(Runnable body) {
        call(() -> {
            body.run();
            return true;
        });
    }
}
