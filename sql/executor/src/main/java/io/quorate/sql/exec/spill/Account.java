package io.quorate.sql.exec.spill;

import io.quorate.common.check.Check;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// What one step of a query holds: memory, and files that go with it. For one thread.
public final class Account implements AutoCloseable {
    private final Workspace workspace;
    private final boolean isSpillable;
    private final SequencedSet<RowFile> files = new LinkedHashSet<>();
    private long grantedBytes;
    private long heldBytes;
    private long peakBytes;
    private long writtenBytes;
    private boolean isClosed;
    private int position;

    Account(Workspace workspace, boolean isSpillable) {
        this.workspace = workspace;
        this.isSpillable = isSpillable;
    }

    /// Takes memory if there is some. Where not, the step has to go on from disk, or without.
    public boolean tryTake(long bytes) {
        long missing = heldBytes + bytes - grantedBytes;
        if (missing > 0) {
            long more = workspace.tryGrant(this, missing);
            if (more == 0) {
                return false;
            }
            grantedBytes += more;
        }
        hold(bytes);
        return true;
    }

    /// Takes memory that is needed to get on: a single row, a buffer. Throws 53200 where that is too much
    /// for what cannot go to disk.
    public void take(long bytes) {
        long missing = heldBytes + bytes - grantedBytes;
        if (missing > 0) {
            grantedBytes += isSpillable ? workspace.grant(missing) : workspace.grantFixed(missing);
        }
        hold(bytes);
    }

    private void hold(long bytes) {
        heldBytes += bytes;
        peakBytes = Math.max(peakBytes, heldBytes);
    }

    public void release(long bytes) {
        if (isClosed) {
            return;
        }
        heldBytes -= bytes;
        Check.that(heldBytes >= 0, "a step gives back what it took");
        if (heldBytes < grantedBytes / 2) {
            workspace.giveBack(grantedBytes - heldBytes, isSpillable);
            grantedBytes = heldBytes;
        }
    }

    /// Its index among the open accounts of the workspace, which can thus remove it without a search.
    int position() {
        return position;
    }

    void setPosition(int index) {
        position = index;
    }

    boolean isSpillable() {
        return isSpillable;
    }

    long grantedBytes() {
        return grantedBytes;
    }

    public long heldBytes() {
        return heldBytes;
    }

    /// The most that was held at any time.
    public long peakBytes() {
        return peakBytes;
    }

    /// What was written to files so far.
    public long writtenBytes() {
        return writtenBytes;
    }

    void wrote(long bytes) {
        writtenBytes += bytes;
    }

    Workspace workspace() {
        return workspace;
    }

    /// Returns the block size of the next file.
    int blockBytes() {
        return files.isEmpty() ? workspace.blockBytes() : workspace.sharedBlockBytes();
    }

    RowFile newFile() {
        return newFile(RowCodec.local());
    }

    RowFile newFile(RowCodec codec) {
        RowFile file = new RowFile(this, codec);
        files.add(file);
        return file;
    }

    void closed(RowFile file) {
        files.remove(file);
    }

    /// Gives back the memory and deletes the files. May be called again.
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        while (!files.isEmpty()) {
            files.removeFirst().close();
        }
        workspace.giveBack(grantedBytes, isSpillable);
        grantedBytes = 0;
        heldBytes = 0;
        workspace.closed(this);
    }
}
