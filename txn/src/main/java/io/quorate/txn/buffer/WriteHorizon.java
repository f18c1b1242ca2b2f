package io.quorate.txn.buffer;

import org.jspecify.annotations.Nullable;

/// A position in the write log that moves back with a rollback past it, so that it never comes to include
/// writes made after it was taken.
public final class WriteHorizon {
    private final int mark;
    private @Nullable WriteHorizon earlier;

    WriteHorizon(int mark) {
        this.mark = mark;
    }

    public int mark() {
        WriteHorizon horizon = this;
        while (horizon.earlier != null) {
            horizon = horizon.earlier;
        }
        return horizon.mark;
    }

    void moveTo(WriteHorizon target) {
        earlier = target;
    }
}
