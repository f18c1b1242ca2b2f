package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.stream.Stream;

/// A lock someone met: whose it is and where its fate is written.
///
/// @param primary the key whose lock or write record decides the transaction
/// @param ttlMillis counted from the start timestamp, judged with the oracle's time only
/// @param sharers the start timestamps of further transactions whose locks on the key block the same request
public record LockInfo(
        ByteSlice key,
        LockKind kind,
        Timestamp start,
        ByteSlice primary,
        long ttlMillis,
        Timestamp forUpdate,
        Timestamp minCommit,
        RowLock mode,
        CommitProtocol protocol,
        List<Timestamp> sharers) {
    /// All transactions that block the request.
    public List<Timestamp> holders() {
        return Stream.concat(Stream.of(start), sharers.stream()).toList();
    }
}
