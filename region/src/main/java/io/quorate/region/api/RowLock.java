package io.quorate.region.api;

import io.quorate.common.codec.FirstCode;

/// PostgreSQL's row lock modes, weakest first. Each conflicts with all that a weaker one conflicts with.
@FirstCode(1)
public enum RowLock {
    /// The row must stay and keep its key: what a foreign key needs.
    KEY_SHARE,
    /// The row must not change.
    SHARE,
    /// For a write that keeps the row and its key.
    NO_KEY_UPDATE,
    /// For a deletion or a change of the key.
    UPDATE;

    /// The mode of a lock of that kind for which no other is stated.
    public static RowLock of(LockKind kind) {
        return kind == LockKind.PUT ? NO_KEY_UPDATE : UPDATE;
    }

    public boolean conflictsWith(RowLock other) {
        return switch (this) {
            case KEY_SHARE -> other == UPDATE;
            case SHARE -> !other.isShared();
            case NO_KEY_UPDATE -> other != KEY_SHARE;
            case UPDATE -> true;
        };
    }

    /// Whether several transactions can hold it on one key.
    public boolean isShared() {
        return this == KEY_SHARE || this == SHARE;
    }

    /// Whether it is at least as strong.
    public boolean covers(RowLock other) {
        return compareTo(other) >= 0;
    }

    public RowLock orStronger(RowLock other) {
        return covers(other) ? this : other;
    }
}
