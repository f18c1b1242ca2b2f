package io.quorate.tso.meta;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Disk;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.RunningTime;
import io.quorate.tso.nodes.DirectoryClaims;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The oracle's replicated state. It lives in memory; the Raft log is its journal, and every
/// [#SAVE_ENTRIES] entries it is saved to a file so that the log before may go. Where that fails, as on a
/// full disk, the log is kept and the next time is as good.
public final class MetaStateMachine implements StateMachine {
    private static final Logger log = LoggerFactory.getLogger(MetaStateMachine.class);
    static final long SAVE_ENTRIES = 256;

    private final MetaFile file;
    private final RoleListener listener;
    private final Consumer<ClusterMap> maps;
    private final Consumer<DirectoryClaims> claims;
    private final Executor saver;

    /// Held while the file is written.
    private final Semaphore fileIsFree = new Semaphore(1);

    private volatile boolean isClosed;

    private MetaState state;
    private long appliedIndex;
    private long appliedTerm;
    private @Nullable Membership members;
    private volatile long durableIndex;
    private volatile ClockHistory clockHistory = ClockHistory.EMPTY;
    private volatile RunningTime runningTime = RunningTime.UNBROKEN;
    private volatile Timestamp safePoint = Timestamp.ZERO;
    private volatile ClusterMap map = ClusterMap.EMPTY;

    /// When it was last saved, or could not be.
    private long triedIndex;

    /// Told of role changes, in order with the entries applied. Called by Raft's loop: must not wait.
    public interface RoleListener {
        /// This replica leads and has applied everything of earlier terms; `limitMillis` is the
        /// timestamp limit they left.
        void leads(long term, long limitMillis);

        void follows(long term);
    }

    /// Loads what was saved. Throws where the file is damaged.
    ///
    /// @param maps told the cluster map whenever it may have changed, before any result is
    /// @param claims told the directory claims at the same times
    /// @param saver runs the periodic saves, whose syncs would otherwise hold up the timestamps
    public MetaStateMachine(
            Disk disk,
            Executor saver,
            RoleListener listener,
            Consumer<ClusterMap> maps,
            Consumer<DirectoryClaims> claims) {
        this.claims = claims;
        this.saver = saver;
        this.maps = maps;
        this.file = new MetaFile(disk);
        this.listener = listener;
        MetaFile.Saved saved;
        try {
            saved = file.load();
        } catch (IOException e) {
            throw new UncheckedIOException("the oracle's state cannot be read", e);
        }
        if (saved == null) {
            state = new MetaState();
        } else {
            state = saved.state();
            appliedIndex = saved.index();
            appliedTerm = saved.term();
            members = saved.members();
            durableIndex = saved.index();
            triedIndex = saved.index();
            publish();
        }
    }

    /// For any thread.
    public ClockHistory clockHistory() {
        return clockHistory;
    }

    /// For any thread.
    public RunningTime runningTime() {
        return runningTime;
    }

    /// For any thread.
    public Timestamp safePoint() {
        return safePoint;
    }

    /// For any thread.
    public ClusterMap map() {
        return map;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public long appliedTerm() {
        return appliedTerm;
    }

    @Override
    public @Nullable Membership members() {
        return members;
    }

    @Override
    public List<Object> apply(List<CommittedEntry> entries) {
        List<Object> results = new ArrayList<>(entries.size());
        for (CommittedEntry entry : entries) {
            Check.that(
                    entry.index() == appliedIndex + 1,
                    "entries are applied without gaps, but %s follows %s",
                    entry.index(),
                    appliedIndex);
            Check.that(entry.term() >= appliedTerm, "terms in the log never fall");
            results.add(
                    entry.data().isEmpty()
                            ? new MetaResult.Nothing()
                            : state.apply(Codecs.decode(MetaCommand.CODEC, entry.data())));
            appliedIndex = entry.index();
            appliedTerm = entry.term();
            if (entry.members() != null) {
                members = entry.members();
            }
        }
        publish();
        if (appliedIndex - triedIndex >= SAVE_ENTRIES) {
            trySave();
        }
        return results;
    }

    @Override
    public void roleChanged(Role role) {
        switch (role) {
            case Role.Leader(long term) -> listener.leads(term, state.limitMillis());
            case Role.Follower(long term, _) -> listener.follows(term);
        }
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void makeDurable() {
        if (appliedIndex > durableIndex) {
            trySave();
        }
    }

    private void publish() {
        clockHistory = state.clockHistory();
        runningTime = state.runningTime();
        safePoint = state.marks().safePoint();
        map = state.map();
        maps.accept(map);
        claims.accept(state.claims());
    }

    /// Waits for a periodic save that is under way, and starts no other. For any thread.
    public void stopSaving() {
        isClosed = true;
        awaitSave();
    }

    private void awaitSave() {
        fileIsFree.acquireUninterruptibly();
        fileIsFree.release();
    }

    private void trySave() {
        if (!fileIsFree.tryAcquire()) {
            return;
        }
        if (isClosed) {
            fileIsFree.release();
            return;
        }
        long index = appliedIndex;
        triedIndex = index;
        ByteWriter encoded =
                MetaFile.encode(new MetaFile.Saved(index, appliedTerm, members, state));
        saver.execute(() -> {
            try {
                file.write(encoded);
                durableIndex = index;
            } catch (IOException e) {
                log.warn("the oracle's state is not saved, its log is kept why={}", e.toString());
            } finally {
                fileIsFree.release();
            }
        });
    }

    /// The state is small: it is written out at once.
    @Override
    public SnapshotSource snapshot(Membership current) {
        return new MetaSnapshot(appliedIndex, appliedTerm, current, MetaSnapshot.encode(state));
    }

    @Override
    public @Nullable String refusal(ByteSlice label) {
        return null;
    }

    @Override
    public void destroy() {
        awaitSave();
        try {
            file.delete();
        } catch (IOException e) {
            throw new UncheckedIOException("the oracle's state cannot be deleted", e);
        }
    }

    /// The file is replaced whole, so a crash leaves the old state or the new one.
    @Override
    public void install(SnapshotSource snapshot) {
        awaitSave();
        state = MetaSnapshot.decode(snapshot);
        publish();
        appliedIndex = snapshot.index();
        appliedTerm = snapshot.term();
        members = snapshot.members();
        try {
            save();
        } catch (IOException e) {
            throw new UncheckedIOException("the oracle's state cannot be saved", e);
        }
    }

    /// What was saved before stays if this fails.
    private void save() throws IOException {
        file.save(new MetaFile.Saved(appliedIndex, appliedTerm, members, state));
        durableIndex = appliedIndex;
    }
}
