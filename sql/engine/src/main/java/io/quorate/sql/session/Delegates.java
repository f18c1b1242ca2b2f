package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.LruMap;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.session.forward.ForwardReply;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.ForwardWire;
import io.quorate.sql.session.forward.ForwardingNode;
import io.quorate.sql.session.forward.KeyLeaders;
import io.quorate.sql.session.forward.SessionKey;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.txn.internal.LeafTransactions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the statements that are forwarded to this node. Sessions with the same database, role and settings share a pool
/// of [Delegate]s.
public final class Delegates implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Delegates.class);

    private static final int IDLE_MAX = 128;

    /// Beyond it, gateways run their statements themselves.
    private static final int RUNNING_MAX = 1_024;

    private final Services services;
    private final LeafTransactions leaves;
    private final KeyLeaders leaders;
    private final IntSupplier processIds;
    private final AtomicInteger running = new AtomicInteger();

    /// The running requests, for their polls. Looked up by key only.
    private final Map<ForwardRequest.Id, RunLease> leases = new ConcurrentHashMap<>();

    /// By their encoded [SessionKey], the least recently used first. Guarded by this, as the next.
    private final LruMap<ByteSlice, Deque<Delegate>> idle = LruMap.unbounded();

    private int idleCount;

    /// @param processIds gives numbers that no session of this node has
    public Delegates(Services services, IntSupplier processIds) {
        this.services = services;
        this.processIds = processIds;
        leaves = services.transactions().leaves();
        leaders = new KeyLeaders(services.env().node(), services.regions());
    }

    /// What the sessions of this node forward through.
    public ForwardingNode gateway() {
        return new ForwardingNode(services.env(), leaves, leaders, services.meta(), this::run);
    }

    /// Once the node has its schema.
    public void start() {
        Network network = services.env().network();
        network.serve(ForwardWire.RUN, (_, request) -> run(request));
        network.serve(
                ForwardWire.POLL,
                (_, poll) -> {
                    RunLease lease = leases.get(poll.id());
                    return lease == null ? ForwardWire.Progress.NONE : lease.poll(poll);
                });
    }

    private ForwardReply run(ForwardRequest request) {
        try {
            Delegate delegate =
                    running.incrementAndGet() > RUNNING_MAX ? null : take(request.session());
            if (delegate == null) {
                return ForwardReply.declined(request.sequences());
            }
            boolean isSound = false;
            try {
                ForwardReply reply = runIn(delegate, request, leaves, leaders);
                isSound = true;
                return reply;
            } finally {
                Delegate surplus = isSound ? giveBack(request.session(), delegate) : delegate;
                if (surplus != null) {
                    surplus.close();
                }
            }
        } finally {
            running.decrementAndGet();
        }
    }

    private ForwardReply runIn(
            Delegate delegate,
            ForwardRequest request,
            LeafTransactions transactions,
            KeyLeaders routes) {
        SessionParts parts = delegate.parts();
        RunLease lease = new RunLease(services.env(), parts.cancels(), request.isRoutineRun());
        Runnable endActing = () -> {};
        if (request.isRoutineRun()) {
            endActing = parts.session().transactions().locks().actFor(request.id().processId());
            parts.notices().sendTo(lease::add);
        }
        leases.put(request.id(), lease);
        try {
            DelegateWork work =
                    request.isRoutineRun()
                            ? new RoutineWork(
                                    services.env(), transactions, routes, delegate, request, lease)
                            : new BriefWork(
                                    services.env(), transactions, routes, delegate, request, lease);
            return new DelegateRun(request, delegate, routes, lease, work).run();
        } finally {
            leases.remove(request.id());
            lease.end();
            parts.notices().sendTo(null);
            endActing.run();
        }
    }

    /// Null if this node does not know the role or the database, or has no memory for a session.
    private @Nullable Delegate take(ByteSlice session) {
        Delegate pooled = poll(session);
        Catalog catalog = services.schemas().leases().current();
        if (pooled != null || catalog == null) {
            return pooled;
        }
        SessionKey key = Codecs.decode(SessionKey.CODEC, session);
        try {
            RoleDescriptor role = RoleDirectory.find(catalog.schema(key.database()), key.role());
            return role == null
                    ? null
                    : new Delegate(
                            services,
                            new SessionLogin(
                                    services.schemas(),
                                    role,
                                    key.database(),
                                    processIds.getAsInt(),
                                    Client.LOCAL),
                            key);
        } catch (QuorateException refused) {
            log.debug("no delegate sqlstate={}", refused.sqlState());
            return null;
        }
    }

    private synchronized @Nullable Delegate poll(ByteSlice session) {
        Deque<Delegate> pool = idle.get(session);
        if (pool == null) {
            return null;
        }
        if (pool.size() == 1) {
            idle.remove(session);
        }
        idleCount--;
        return pool.removeLast();
    }

    /// Returns one that no longer fits.
    private synchronized @Nullable Delegate giveBack(ByteSlice session, Delegate delegate) {
        // The key may be a view of a large request.
        idle.computeIfAbsent(ByteSlice.wrap(session.toByteArray()), _ -> new ArrayDeque<>())
                .addLast(delegate);
        return ++idleCount > IDLE_MAX ? poll(idle.firstEntry().getKey()) : null;
    }

    @Override
    public void close() {
        List<Delegate> all = new ArrayList<>();
        synchronized (this) {
            idle.values().forEach(all::addAll);
            idle.clear();
            idleCount = 0;
        }
        all.forEach(Delegate::close);
    }
}
