package io.quorate.common.memory;

import io.quorate.common.memory.MemoryAccount.Reservation;

/// What one consumer holds of a pool, as the sum of its [Reservation]s. For one thread.
///
/// The pool is charged in whole units, rounded down: a short statement touches no shared counter and is never refused.
/// The fixed charge of a connection covers the remainder.

public final class MemoryAccount implements AutoCloseable {
    private static final long UNIT_BYTES = 16 << 10;

    private final MemoryPool pool;
    private final MemoryClaim claim;
    private long heldBytes;
    private boolean isClosed;

    public MemoryAccount(MemoryPool pool) {
        this(pool, MemoryClaim.NONE);
    }

    /// @param claim counts the account too, and can make a required growth wait
    public MemoryAccount(MemoryPool pool, MemoryClaim claim) {
        this.pool = pool;
        this.claim = claim;
    }

    MemoryClaim claim() {
        return claim;
    }

    MemoryPool pool() {
        return pool;
    }

    /// The limit of its pool.
    public long bytesMax() {
        return pool.bytesMax();
    }

    /// An empty reservation.
    ///
    /// @param what it is for, for errors: "a cursor"
    public Reservation open(String what) {
        return new Reservation(what);
    }

    /// Throws as [Reservation#resize].
    public Reservation reserve(String what, long bytes) {
        Reservation reservation = open(what);
        reservation.resize(bytes);
        return reservation;
    }

    /// Releases all reservations. They have no effect afterwards.
    @Override
    public void close() {
        pool.release(charge(heldBytes));
        claim.add(-charge(heldBytes));
        isClosed = true;
    }

    /// Takes bytes from the pool before it waits for the claim, because they may be allocated
    /// already, and the heap must hold those of all waiters.
    private void take(long bytes, long totalBytes, String what) {
        pool.take(bytes, totalBytes, what);
        try {
            claim.awaitRoom(bytes);
        } catch (RuntimeException | Error interrupted) {
            pool.release(bytes);
            throw interrupted;
        }
    }

    private long charge(long bytes) {
        return isClosed ? 0 : bytes & -UNIT_BYTES;
    }

    /// The bytes of one object.
    public final class Reservation {
        private final String what;
        private long bytes;

        private Reservation(String what) {
            this.what = what;
        }

        public long bytes() {
            return bytes;
        }

        /// Throws 53200, 54000 or as [MemoryClaim#awaitRoom], and then keeps its size. Shrinking never fails.
        public void resize(long newBytes) {
            resize(newBytes, true);
        }

        public boolean tryResize(long newBytes) {
            return resize(newBytes, false);
        }

        /// Counts what is allocated already, even beyond the limit.
        public void force(long newBytes) {
            long total = heldBytes - bytes + newBytes;
            long more = charge(total) - charge(heldBytes);
            if (more != 0) {
                pool.force(more);
                claim.add(more);
            }
            heldBytes = total;
            bytes = newBytes;
        }

        public void grow(long moreBytes) {
            resize(bytes + moreBytes);
        }

        public void growTo(long bytesMin) {
            resize(Math.max(bytes, bytesMin));
        }

        public void release() {
            resize(0);
        }

        private boolean resize(long newBytes, boolean isRequired) {
            long total = heldBytes - bytes + newBytes;
            long more = charge(total) - charge(heldBytes);
            if (more < 0) {
                pool.release(-more);
            } else if (more > 0 && isRequired) {
                take(more, total, what);
            } else if (more > 0 && !pool.tryTake(more, total)) {
                return false;
            }
            claim.add(more);
            heldBytes = total;
            bytes = newBytes;
            return true;
        }
    }
}
