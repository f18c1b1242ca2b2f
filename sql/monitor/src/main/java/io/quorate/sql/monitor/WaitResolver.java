package io.quorate.sql.monitor;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.trace.Wait;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.monitor.RecentTransactions.Answer;
import io.quorate.sql.monitor.RecentTransactions.Question;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives lock waits the names of their tables, keys and holders. The holders may be on any node, so this happens in the background
/// and in batches, and costs the statement nothing. For any thread.
final class WaitResolver {
    /// Gathers a batch, and lets the holders' gateways learn that their statements have ended.
    private static final long DELAY_NANOS = 100_000_000;

    private static final long CALL_NANOS = 300_000_000;
    private static final int PENDING_WAITS_MAX = 4_000;
    private static final int KEY_CHARS_MAX = 256;
    private static final String NAME = "resolve-waits";

    private final Env env;
    private final Supplier<@Nullable Catalog> catalog;
    private final NodeLists<List<Question>, Answer> holders;
    private final RecordedKeys keys;

    // Guarded by this.
    private List<Request> pending = new ArrayList<>();
    private int pendingWaits;
    private Promise<Boolean> lastBatch = Promise.completed(true);

    private record Request(
            List<Wait> waits, long beganNanos, Consumer<Function<Wait, LockWait>> receiver) {
        Question about(Wait wait, long nowNanos) {
            boolean isForRow = wait.kind() == Wait.Kind.ROW;
            return new Question(isForRow, wait.holder(), isForRow ? 0 : nowNanos - beganNanos);
        }
    }

    WaitResolver(
            Env env,
            Supplier<List<NodeId>> nodes,
            Supplier<@Nullable Catalog> catalog,
            RecentTransactions own) {
        this.env = env;
        this.catalog = catalog;
        keys = new RecordedKeys(catalog);
        holders = new NodeLists<>(env, nodes, RecentTransactions.SERVICE, CALL_NANOS, own::answer);
    }

    /// Calls the receiver with a function that describes each of the waits. That happens at once if none has a holder, and
    /// without the holders if too many are pending.
    ///
    /// @param beganNanos when the work that waited began
    void resolve(List<Wait> waits, long beganNanos, Consumer<Function<Wait, LockWait>> receiver) {
        List<Wait> held = waits.stream().filter(wait -> wait.holder() != 0).toList();
        if (held.isEmpty() || !enqueue(new Request(held, beganNanos, receiver))) {
            receiver.accept(wait -> describe(wait, null));
        }
    }

    /// Lets a reader see the records of statements that have just ended.
    void awaitPending() {
        Promise<Boolean> batch;
        synchronized (this) {
            batch = lastBatch;
        }
        batch.await(env, Slack.stretch(env, 2 * DELAY_NANOS + CALL_NANOS));
    }

    private boolean enqueue(Request request) {
        Promise<Boolean> done = new Promise<>();
        synchronized (this) {
            if (pendingWaits >= PENDING_WAITS_MAX) {
                return false;
            }
            pendingWaits += request.waits().size();
            pending.add(request);
            if (pending.size() > 1) {
                return true;
            }
            lastBatch = done;
        }
        env.tasks()
                .start(
                        NAME,
                        () -> {
                            env.tasks().attempt(NAME, this::resolveBatch);
                            done.complete(true);
                        });
        return true;
    }

    private void resolveBatch() {
        env.tasks().sleepNanos(DELAY_NANOS);
        List<Request> batch = takePending();
        long nowNanos = env.clock().nanos();
        List<Question> questions =
                batch.stream()
                        .flatMap(each ->
                                each.waits().stream().map(wait -> each.about(wait, nowNanos)))
                        .distinct()
                        .toList();
        Map<Question, LockWait.Holder> found = new HashMap<>();
        holders.ask(questions).forEach(answer -> found.put(answer.question(), answer.holder()));
        for (Request request : batch) {
            request.receiver()
                    .accept(wait -> describe(wait, found.get(request.about(wait, nowNanos))));
        }
    }

    private synchronized List<Request> takePending() {
        List<Request> batch = pending;
        pending = new ArrayList<>();
        pendingWaits = 0;
        return batch;
    }

    private LockWait describe(Wait wait, LockWait.@Nullable Holder holder) {
        Catalog current = catalog.get();
        TableDescriptor table = null;
        String key = "";
        int processId = holder == null ? 0 : holder.origin().processId();
        if (wait.kind() != Wait.Kind.ROW && wait.kind() != Wait.Kind.LATCH) {
            table = current == null ? null : current.table(wait.relation());
            key = new String(wait.key().toByteArray(), StandardCharsets.UTF_8);
            processId = (int) wait.holder();
        } else if (current != null) {
            RecordedKeys.Named named = keys.name(wait.key(), current);
            table = named == null ? null : named.table();
            key = named == null ? "" : named.text();
        }
        return new LockWait(
                wait.kind(),
                table == null ? 0 : table.oid(),
                table == null ? "" : table.name(),
                NormalizedStatement.limit(key, KEY_CHARS_MAX),
                wait.nanos(),
                wait.queueLength(),
                processId,
                holder);
    }
}
