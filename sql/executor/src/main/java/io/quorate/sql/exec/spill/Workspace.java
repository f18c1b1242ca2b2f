package io.quorate.sql.exec.spill;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryClaim;
import io.quorate.sql.index.vector.VectorCache;
import java.util.ArrayList;
import java.util.List;

/// What one query holds, in memory and on disk. For one thread.
///
/// The quota only decides when steps go to disk. What cannot go there is limited by the query's
/// share of the heap alone, so no quota makes a query run out of memory. Steps that can go to disk get
/// memory as they ask for it, up to the quota; but a small part ([#FLOOR_PARTS]) is each one's own, or a
/// step that begins after another took everything could not even work from disk. So a query with `n`
/// such steps at the same time holds at most `1 + n / 32` times its quota.
public final class Workspace implements AutoCloseable {
    private static final int FLOOR_PARTS = 32;

    /// Memory is taken from the query in growing grants of up to such a part of its quota, not byte by byte.
    private static final int GRANT_PARTS = 256;

    private static final long FIRST_GRANT_BYTES = 16 << 10;

    private static final int BLOCK_PARTS = 2048;
    private static final int BLOCK_BYTES_MIN = 1024;
    private static final int BLOCK_BYTES_MAX = 64 * 1024;
    private static final int MERGE_BYTES_MIN = 1 << 20;

    /// The quota that sizes a step's own part and its file buffers on a crowded node. They are granted
    /// beyond the node's limit for queries, so they must fit the heap once for each connection.
    private static final long CROWDED_QUOTA_BYTES = 4 << 20;

    private final NodeMemory node;
    private final TemporaryFiles files;
    private final long quotaBytes;
    private final FileQuota fileQuota;
    private final MemoryClaim claim;
    private final long spillableBytesMax;
    private final long fixedBytesMax;

    /// The open accounts, each at its [position][Account#position].
    private final List<Account> accounts = new ArrayList<>(2);

    private final List<Runnable> closers = new ArrayList<>(0);
    private long spillableBytes;
    private long fixedBytes;
    private long claimedBytes;

    /// Without a limit on its files.
    public Workspace(NodeMemory node, TemporaryFiles files, long quotaBytes) {
        this(node, files, quotaBytes, new FileQuota(FileQuota.UNLIMITED));
    }

    /// @param quotaBytes `work_mem`
    public Workspace(NodeMemory node, TemporaryFiles files, long quotaBytes, FileQuota fileQuota) {
        this(node, files, quotaBytes, fileQuota, MemoryClaim.NONE);
    }

    /// @param claim of the query's transaction, which can make a grant wait
    public Workspace(
            NodeMemory node,
            TemporaryFiles files,
            long quotaBytes,
            FileQuota fileQuota,
            MemoryClaim claim) {
        this.claim = claim;
        this.fileQuota = fileQuota;
        this.node = node;
        this.files = files;
        this.quotaBytes = quotaBytes;
        this.spillableBytesMax = Math.min(quotaBytes, node.queryBytesMax(true));
        this.fixedBytesMax = node.queryBytesMax(false);
    }

    /// For a step that goes on from disk where there is no more memory.
    public Account spillable() {
        return open(true);
    }

    /// For what has no other place than memory.
    public Account fixed() {
        return open(false);
    }

    private Account open(boolean isSpillable) {
        Account account = new Account(this, isSpillable);
        account.setPosition(accounts.size());
        accounts.add(account);
        return account;
    }

    /// Runs an action when the statement ends, however it does.
    public void onClose(Runnable action) {
        closers.add(action);
    }

    /// Withdraws an action that [#onClose] has registered, unless it has run.
    public void cancelOnClose(Runnable action) {
        closers.reversed().remove(action);
    }

    /// Rows to keep in order.
    public HeldRows holdRows() {
        return new HeldRows(spillable());
    }

    /// Grants a little more than is asked for, if it can.
    ///
    /// @return the bytes granted; 0 for no
    long tryGrant(Account account, long bytes) {
        if (!account.isSpillable()) {
            boolean fits = fixedBytes + bytes <= fixedBytesMax;
            return fits && tryTake(bytes, false) ? grantedFixed(bytes) : 0;
        }
        long doubling = Math.max(FIRST_GRANT_BYTES, account.grantedBytes());
        long generous = Math.max(bytes, Math.min(doubling, spillableBytesMax / GRANT_PARTS));
        for (long wanted : new long[] {generous, bytes}) {
            boolean fits = spillableBytes + wanted <= spillableBytesMax;
            if (fits && tryTake(wanted, true)) {
                return granted(wanted);
            }
        }
        if (account.grantedBytes() + bytes <= guaranteeBaseBytes() / FLOOR_PARTS) {
            return grant(bytes);
        }
        return 0;
    }

    /// Waits for the claim, and then takes the bytes if the node has them.
    private boolean tryTake(long bytes, boolean isSpillable) {
        claim.awaitRoom(isSpillable ? claimOf(bytes, 0) : claimOf(0, bytes));
        return node.tryTake(bytes, isSpillable ? spillableBytes : fixedBytes, isSpillable);
    }

    /// Rows that can go to disk count half: when their part of the node is full, no query fails.
    private static long claimOf(long spillable, long fixed) {
        return spillable / 2 + fixed;
    }

    private void updateClaim() {
        long bytes = claimOf(spillableBytes, fixedBytes);
        claim.add(bytes - claimedBytes);
        claimedBytes = bytes;
    }

    /// Grants what a step needs to get on at all, unless the total memory limit is reached (53200).
    long grant(long bytes) {
        claim.awaitRoom(claimOf(bytes, 0));
        node.take(bytes, spillableBytes);
        return granted(bytes);
    }

    private long granted(long bytes) {
        spillableBytes += bytes;
        updateClaim();
        files.noteHeld(spillableBytes + fixedBytes);
        return bytes;
    }

    /// Grants memory to what cannot go to disk, or throws 53200.
    long grantFixed(long bytes) {
        if (fixedBytes + bytes > fixedBytesMax) {
            throw new QuorateException(
                            ErrorCode.OUT_OF_MEMORY,
                            "the query needs more than "
                                    + fixedBytesMax / 1024
                                    + " kB of memory for what cannot go to disk")
                    .withDetail(
                            "Single values, such as what array_agg makes, and the results of"
                                    + " subqueries in expressions have to be in memory.")
                    .withHint("Ask for fewer rows at once, or give the node more memory.");
        }
        if (!tryTake(bytes, false)) {
            throw new QuorateException(
                            ErrorCode.OUT_OF_MEMORY,
                            "the node's memory for queries is used up by those that run now")
                    .withHint("Run the query again when others are done.");
        }
        return grantedFixed(bytes);
    }

    private long grantedFixed(long bytes) {
        fixedBytes += bytes;
        updateClaim();
        files.noteHeld(spillableBytes + fixedBytes);
        return bytes;
    }

    void giveBack(long bytes, boolean isSpillable) {
        node.giveBack(bytes, isSpillable);
        if (isSpillable) {
            spillableBytes -= bytes;
        } else {
            fixedBytes -= bytes;
        }
        updateClaim();
    }

    /// Forgets an account, unless [#close] has removed it already.
    void closed(Account account) {
        int position = account.position();
        if (position >= accounts.size() || accounts.get(position) != account) {
            return;
        }
        Account last = accounts.removeLast();
        if (last != account) {
            last.setPosition(position);
            accounts.set(position, last);
        }
    }

    /// What it was made with.
    public long quotaBytes() {
        return quotaBytes;
    }

    public VectorCache vectorCache() {
        return node.vectorCache();
    }

    public FileQuota fileQuota() {
        return fileQuota;
    }

    TemporaryFiles files() {
        return files;
    }

    /// What is written to and read from files at once.
    int blockBytes() {
        return Math.clamp(spillableBytesMax / BLOCK_PARTS, BLOCK_BYTES_MIN, BLOCK_BYTES_MAX);
    }

    /// Returns the block size for a step that has several files, each with its buffer.
    int sharedBlockBytes() {
        return Math.clamp(guaranteeBaseBytes() / BLOCK_PARTS, BLOCK_BYTES_MIN, BLOCK_BYTES_MAX);
    }

    private long guaranteeBaseBytes() {
        return node.isCrowded(spillableBytes)
                ? Math.min(spillableBytesMax, CROWDED_QUOTA_BYTES)
                : spillableBytesMax;
    }

    /// How many runs may be read at the same time.
    int runsMax() {
        return (int) Math.max(16, spillableBytesMax / 8 / blockBytes());
    }

    /// For the next rows of runs that are merged, where rows are wide.
    long mergeBytesMax() {
        return Math.max(MERGE_BYTES_MIN, spillableBytesMax / 4);
    }

    /// Gives everything back and deletes all files, whatever the steps have left behind.
    @Override
    public void close() {
        while (!closers.isEmpty()) {
            closers.removeLast().run();
        }
        while (!accounts.isEmpty()) {
            accounts.removeLast().close();
        }
    }
}
