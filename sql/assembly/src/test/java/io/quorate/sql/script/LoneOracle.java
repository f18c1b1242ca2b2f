package io.quorate.sql.script;

import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The oracle of a [LoneNode]. It saves no calls, and its answers carry no safe point.
abstract class LoneOracle implements TimestampOracle {
    private Marks marks = Marks.NONE;

    @Override
    public Timestamp leaseTime() {
        return next();
    }

    @Override
    public Consumer<Timestamp> beginRequest() {
        return _ -> {};
    }

    @Override
    public void noteSeen(Timestamp issued) {}

    @Override
    public boolean answeredLately() {
        return false;
    }

    @Override
    public @Nullable Timestamp takeSpare() {
        return null;
    }

    @Override
    public @Nullable Timestamp oldestSpare() {
        return null;
    }

    @Override
    public boolean expectSpare() {
        return false;
    }

    @Override
    public void discardSparesUpTo(Timestamp timestamp) {}

    @Override
    public Timestamp knownSafePoint() {
        return Timestamp.ZERO;
    }

    @Override
    public void learnSafePoint(Timestamp safePoint) {}

    @Override
    public synchronized Marks raiseMarks(Marks raised) {
        marks = marks.max(raised);
        return marks;
    }
}
