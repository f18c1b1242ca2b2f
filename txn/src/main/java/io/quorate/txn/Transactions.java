package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.DetectorHost;
import io.quorate.txn.api.GarbageCollection;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitGraph;
import io.quorate.txn.api.WriteMemory;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.collect.GarbageCollector;
import io.quorate.txn.collect.RunningTransactions;
import io.quorate.txn.commit.Committer;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.ReferenceLocks;
import io.quorate.txn.internal.ReferenceTables;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import io.quorate.txn.internal.TransactionManager.Outcome;
import io.quorate.txn.load.RegionLoader;
import io.quorate.txn.lock.DetectorNode;
import io.quorate.txn.lock.KeepAlive;
import io.quorate.txn.lock.LockHolders;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.PessimisticLocker;
import io.quorate.txn.read.SnapshotReader;
import io.quorate.txn.read.VersionReader;
import io.quorate.txn.reference.ReferenceCopies;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Transactions of one node. Construct one per node: it also serves the node's deadlock detector.
public final class Transactions implements TransactionManager {
    private final Services services;
    private final DetectorNode detector;
    private final PageLoader loader;
    private final Leaves leaves;

    public Transactions(
            Env env,
            TimestampOracle oracle,
            RegionClient regions,
            DetectorHost detectorHost,
            TxnFaults faults) {
        this(env, oracle, regions, detectorHost, faults, WriteMemory.ofHeap());
    }

    /// @param memory for what transactions write; nodes that share a heap share it
    public Transactions(
            Env env,
            TimestampOracle oracle,
            RegionClient regions,
            DetectorHost detectorHost,
            TxnFaults faults,
            WriteMemory memory) {
        RegionCalls calls = new RegionCalls(env, regions);
        LockResolver resolver = new LockResolver(calls, oracle);
        detector = new DetectorNode(env, detectorHost);
        KeepAlive keepAlive = new KeepAlive(calls);
        LockHolders holders =
                new LockHolders(
                        env,
                        key -> {
                            List<@Nullable ByteSlice> newest =
                                    SnapshotReader.newest(calls, List.of(key), oracle.lastSeen());
                            return newest != null && newest.getFirst() != null;
                        });
        loader = new RegionLoader(env, regions, oracle);
        ReferenceCopies copies =
                new ReferenceCopies(calls, resolver, oracle, memory.heap().referenceTables());

        this.services =
                new Services(
                        env,
                        oracle,
                        calls,
                        resolver,
                        new PessimisticLocker(calls, resolver, detector, keepAlive, holders),
                        keepAlive,
                        holders,
                        new Committer(
                                calls, resolver, detector, oracle, keepAlive, holders, copies,
                                faults),
                        copies,
                        new RunningTransactions(env, oracle),
                        memory,
                        faults,
                        detectorHost);
        leaves = new Leaves(services);
    }

    @Override
    public LeafTransactions leaves() {
        return leaves;
    }

    @Override
    public TxnFaults faults() {
        return services.faults();
    }

    @Override
    public void setAgeLimit(LongSupplier seconds) {
        services.running().setAgeLimit(seconds);
    }

    @Override
    public Runnable copyReferenceTables(ReferenceTables.Source catalog, ReferenceLocks locks) {
        services.copies().start(catalog, locks);
        return services.copies()::stop;
    }

    /// Names all nodes that run transactions. Without them, an insert also waits for a duplicate that a transaction of
    /// another node has only locked.
    public void setMembers(Supplier<List<NodeId>> nodes) {
        services.holders().setMembers(nodes);
    }

    /// Begins to let old versions go in the whole cluster, where the oracle's group is led. To be done on
    /// every node.
    ///
    /// @param nodes all nodes that run transactions
    public GarbageCollection collectGarbage(
            Supplier<List<NodeId>> nodes, GarbageConfig config, Graveyard graveyard) {
        GarbageCollector.Surroundings around =
                new GarbageCollector.Surroundings(
                        services.calls(),
                        services.resolver(),
                        services.oracle(),
                        services.oracleLeader(),
                        services.running());
        GarbageCollector collector = new GarbageCollector(around, nodes, config, graveyard);
        leaves.slots().stayWithin(config.keptMillis());
        collector.start();
        return collector;
    }

    @Override
    public Transaction begin(TransactionOptions options) {
        return new PercolatorTransaction(services, options);
    }

    @Override
    public Transaction beginAt(TransactionOptions options, Timestamp snapshot) {
        return PercolatorTransaction.importing(snapshot, services, options);
    }

    @Override
    public Transaction readAt(Timestamp snapshot) {
        return PercolatorTransaction.at(snapshot, services);
    }

    @Override
    public @Nullable Stale beginStale(long lagNanosMax) {
        StaleSnapshot snapshot = services.calls().staleSnapshot();
        return snapshot == null || snapshot.lagNanos() > lagNanosMax
                ? null
                : new Stale(
                        PercolatorTransaction.stale(snapshot.timestamp(), services),
                        snapshot.lagNanos());
    }

    @Override
    public PageLoader loader() {
        return loader;
    }

    @Override
    public VersionQuery.Result export(VersionQuery query) {
        return new VersionReader(services.calls(), services.resolver()).read(query);
    }

    @Override
    public ExportedPages exportPages(VersionQuery query, int roomBytes) {
        return new VersionReader(services.calls(), services.resolver()).readPages(query, roomBytes);
    }

    @Override
    public long staleLagNanos() {
        StaleSnapshot snapshot = services.calls().staleSnapshot();
        return snapshot == null ? Long.MAX_VALUE : snapshot.lagNanos();
    }

    @Override
    public WaitGraph waitGraph() {
        return detector;
    }

    @Override
    public Outcome outcome(String token, Predicate<Timestamp> isRunning) {
        OutcomeToken asked = OutcomeToken.parse(token, services.oracle().next());
        return services.resolver()
                .outcome(asked.primary(), asked.start(), () -> isRunning.test(asked.start()));
    }
}
