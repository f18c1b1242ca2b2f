package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.error.InternalErrors;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commits keys in pages, a few of them while the next is being filled, and splits regions ahead of them.
///
/// Regions find duplicates only among what is committed, so pages that are under way together must not overlap: those of
/// one run never do, and a run waits for the one before it.
public final class PageWriter implements KeySink {
    /// Each page becomes one log entry and one SST file. Commits wait for the disk while a page is synced.
    private static final long PAGE_BYTES_MAX = 3 << 20;

    private static final int PAGES_PER_REGION_MIN = 8;
    private static final int UNDER_WAY_MIN = 2;
    private static final int UNDER_WAY_MAX = 4;

    /// What a version takes in a region besides its key and value.
    private static final int VERSION_BYTES = 24;

    /// An estimate for an error that keeps the values of its key.
    private static final int ERROR_BYTES = 160;

    private final Env env;
    private final PageLoader loader;
    private final Transaction owner;
    private final Account memory;
    private final long pageBytes;

    private final LoadPage.Builder page = new LoadPage.Builder();
    private final Deque<Sent> underWay = new ArrayDeque<>();
    private List<Errors> errors = new ArrayList<>();
    private long pageRows;
    private int underWayMax = UNDER_WAY_MIN;
    private long fullPages;

    /// Sent since the last split.
    private long regionBytes;

    private Promise<Boolean> lastSplit = new Promise<>();

    /// The error of the page's keys from one on.
    private record Errors(ByteSlice from, @Nullable DuplicateError duplicate) {}

    private record Sent(Promise<Ended> end, List<Errors> errors, long heldBytes, Trace trace) {}

    private record Ended(@Nullable KeyValue duplicate, @Nullable Throwable failure) {}

    /// @param owner the READ COMMITTED transaction of the schema change
    public PageWriter(Env env, PageLoader loader, Transaction owner, Workspace workspace) {
        this.env = env;
        this.loader = loader;
        this.owner = owner;
        // No schema names the pages yet. Only the owner's start keeps garbage collection from them.
        owner.start();
        memory = workspace.spillable();
        lastSplit.complete(true);
        pageBytes = Math.min(PAGE_BYTES_MAX, loader.regionBytesMax() / PAGES_PER_REGION_MIN);
    }

    @Override
    public void add(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate) {
        if (errors.isEmpty() || !isSame(errors.getLast().duplicate(), duplicate)) {
            errors.add(new Errors(key, duplicate));
        }
        page.add(key, value);
        pageRows++;
    }

    private static boolean isSame(@Nullable DuplicateError one, @Nullable DuplicateError other) {
        return one == null ? other == null : one.equals(other);
    }

    @Override
    public void sendIfFull() {
        if (heldBytes() + VERSION_BYTES * pageRows >= pageBytes) {
            if (++fullPages == UNDER_WAY_MIN) {
                underWayMax =
                        Math.clamp(
                                env.resourceUse().processors() / 2, UNDER_WAY_MIN, UNDER_WAY_MAX);
            }
            send();
        }
    }

    private long heldBytes() {
        return page.bytes() + (long) ERROR_BYTES * errors.size();
    }

    @Override
    public @Nullable LoadPage takeUnsent() {
        errors = new ArrayList<>();
        pageRows = 0;
        return page.take();
    }

    @Override
    public void endRun() {
        send();
        awaitAllBut(0);
    }

    @Override
    public void finish() {
        endRun();
        memory.close();
        // In its old snapshot the owner's next step would take the table for empty. The timestamp
        // is
        // drawn now, since a write by key draws none and would conflict with the pages.
        owner.beginStatement().readTimestamp();
    }

    private void send() {
        List<Errors> ofPage = errors;
        long heldBytes = heldBytes();
        long bytes = page.bytes() + VERSION_BYTES * pageRows;
        LoadPage full = takeUnsent();
        if (full == null) {
            return;
        }
        awaitAllBut(underWayMax - 1);
        Sent sent = new Sent(new Promise<>(), ofPage, heldBytes, Trace.current().fork());
        memory.take(sent.heldBytes());
        boolean splits = regionBytes >= loader.regionBytesMax() / 2;
        regionBytes = bytes + (splits ? 0 : regionBytes);
        // A split voids the pages that are under way, so it waits for them, and later ones for it.
        List<Sent> earlier = splits ? List.copyOf(underWay) : List.of();
        Promise<Boolean> split = splits ? new Promise<>() : lastSplit;
        lastSplit = split;
        underWay.add(sent);
        Runnable prepare =
                splits
                        ? () -> splitAt(full.first(), earlier, split)
                        : () -> Cancellation.await(split);
        Runnable loading = Cancellation.shared(env, () -> load(prepare, full, sent.end()));
        env.tasks().start("load-page", () -> sent.trace().run(loading));
    }

    private void splitAt(ByteSlice key, List<Sent> earlier, Promise<Boolean> done) {
        try {
            earlier.forEach(each -> Cancellation.await(each.end()));
            loader.splitAhead(key);
        } finally {
            done.complete(true);
        }
    }

    private void load(Runnable prepare, LoadPage full, Promise<Ended> end) {
        try {
            prepare.run();
            end.complete(new Ended(loader.load(full), null));
        } catch (RuntimeException | Error failure) {
            end.complete(new Ended(null, failure));
            InternalErrors.rethrowIfFatal(failure);
        }
    }

    private void awaitAllBut(int count) {
        while (underWay.size() > count) {
            Sent first = underWay.removeFirst();
            Ended ended = Cancellation.await(first.end());
            first.trace().join();
            memory.release(first.heldBytes());
            if (ended.failure() != null) {
                throw InternalErrors.ofStatement(ended.failure());
            }
            KeyValue row = ended.duplicate();
            if (row != null) {
                throw errorOf(row.key(), first.errors()).of(row.key(), row.value());
            }
        }
    }

    private static DuplicateError errorOf(ByteSlice key, List<Errors> ofPage) {
        DuplicateError found = null;
        for (Errors each : ofPage) {
            found = each.from().compareTo(key) <= 0 ? each.duplicate() : found;
        }
        return Check.present(found, "only a unique key can exist already");
    }
}
