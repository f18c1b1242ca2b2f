package io.quorate.sql.function.crypto;

import io.quorate.common.env.Cancellation;

/// Divides the work on a large value, so that it can be cancelled.
final class Chunks {
    /// A multiple of every cipher's block size.
    static final int BYTES = 1 << 13;

    private Chunks() {}

    interface Action {
        void accept(int offset, int length);
    }

    static void forEach(int totalBytes, Action action) {
        for (int offset = 0; offset < totalBytes; offset += BYTES) {
            if (offset > 0) {
                Cancellation.step();
            }
            action.accept(offset, Math.min(BYTES, totalBytes - offset));
        }
    }
}
