package io.quorate.region.replica.concurrency;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.StampedLock;

/// Keeps the expiry of history apart from the installation of snapshots on a store: half of a snapshot may show a deletion without the versions
/// that it hides. Any number of either kind run together, and installations go first.
public final class InstallBarrier {
    private final AtomicInteger installs = new AtomicInteger();

    /// Shared while a page is purged.
    private final StampedLock pages = new StampedLock();

    /// Waits for the pages under way. Later ones see the count.
    public void beginInstall() {
        installs.incrementAndGet();
        pages.unlockWrite(pages.writeLock());
    }

    public void endInstall() {
        installs.decrementAndGet();
    }

    /// False during an installation.
    public boolean tryBeginPage() {
        if (!pages.asReadLock().tryLock()) {
            return false;
        }
        boolean isFree = installs.get() == 0;
        if (!isFree) {
            endPage();
        }
        return isFree;
    }

    public void endPage() {
        pages.asReadLock().unlock();
    }
}
