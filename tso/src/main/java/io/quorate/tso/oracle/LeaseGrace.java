package io.quorate.tso.oracle;

import io.quorate.common.env.Env;
import io.quorate.tso.api.Timestamp;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets a node check its schema lease against a recent answer of the oracle, instead of asking again.
///
/// The oracle drops an expired lease only [#NANOS] of real time after it has handed out a timestamp beyond the lease's end. A
/// timestamp within the lease was requested before that, so the lease is honoured for at least as long after the request.
public final class LeaseGrace {
    /// How long the oracle keeps an expired lease.
    public static final long NANOS = 1_000_000_000L;

    /// Leaves room for clocks that are 10 % off in opposite directions, and outlasts the interval of a lock lease's renewals.
    private static final long TRUSTED_NANOS = NANOS * 3 / 4;

    /// An answer that extends the trust by less is not recorded, so that busy threads seldom write the shared field.
    private static final long STEP_NANOS = 1_000_000;

    private final Env env;

    /// Any answer is valid by itself, so a race between writers does no harm.
    private volatile Answer latest;

    /// @param trustedUntilNanos by the boot clock, which runs while the machine is suspended
    private record Answer(Timestamp time, long trustedUntilNanos) {}

    public LeaseGrace(Env env) {
        this.env = env;
        latest = new Answer(Timestamp.ZERO, env.clock().bootNanos());
    }

    /// Call it before a request to the oracle's leader. The result takes a timestamp that was drawn for that request.
    public Consumer<Timestamp> beginRequest() {
        long untilNanos = env.clock().bootNanos() + TRUSTED_NANOS;
        return time -> {
            if (untilNanos - latest.trustedUntilNanos() >= STEP_NANOS) {
                latest = new Answer(time, untilNanos);
            }
        };
    }

    /// The timestamp of the latest answer; null if that is too old.
    public @Nullable Timestamp trustedTime() {
        Answer answer = latest;
        return env.clock().bootNanos() - answer.trustedUntilNanos() < 0 ? answer.time() : null;
    }
}
