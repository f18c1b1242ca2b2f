package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Env;
import io.quorate.common.version.ClusterFeature;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;

/// The random number by which backups name their cluster, stored under `bo`. No backup contains the
/// row and a recovery deletes it, so a restored or recovered cluster has another one.
///
/// @param since when it was drawn
record ClusterIdentity(@Fixed long id, Timestamp since) {
    private static final StoredRecord<ClusterIdentity> ROW =
            new StoredRecord<>(ByteSlice.utf8("bo"), Codecs.versioned(1, ClusterIdentity.class));

    /// Returns the number, and draws it at the first call. Returns 0 while the cluster's version is too low.
    static long of(Transaction transaction, Env env) {
        ClusterIdentity identity = ROW.read(transaction);
        if (identity == null && ClusterFeature.BACKUP_ORIGIN.isActive(env)) {
            identity = new ClusterIdentity(env.random().nextLong() | 1, transaction.start());
            ROW.write(transaction, identity);
        }
        return identity == null ? 0 : identity.id();
    }

    /// Returns the timestamp from which on backups name the cluster; the highest one if none does yet.
    static Timestamp namedSince(Transaction transaction) {
        ClusterIdentity identity = ROW.read(transaction);
        return identity == null ? Timestamp.MAX : identity.since();
    }
}
