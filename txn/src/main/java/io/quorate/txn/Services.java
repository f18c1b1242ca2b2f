package io.quorate.txn;

import io.quorate.common.env.Env;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.DetectorHost;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WriteMemory;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.collect.RunningTransactions;
import io.quorate.txn.commit.Committer;
import io.quorate.txn.lock.KeepAlive;
import io.quorate.txn.lock.LockHolders;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.PessimisticLocker;
import io.quorate.txn.reference.ReferenceCopies;

/// What the transactions of a node share.
record Services(
        Env env,
        TimestampOracle oracle,
        RegionCalls calls,
        LockResolver resolver,
        PessimisticLocker locker,
        KeepAlive keepAlive,
        LockHolders holders,
        Committer committer,
        ReferenceCopies copies,
        RunningTransactions running,
        WriteMemory memory,
        TxnFaults faults,
        DetectorHost oracleLeader) {}
