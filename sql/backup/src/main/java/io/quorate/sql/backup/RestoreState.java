package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.BackupService;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// How far the cluster's restore has come, stored under `br`.
///
/// @param start the rows are committed just after it, however often they are sent
record RestoreState(BackupService.Point point, Phase phase, Timestamp start) {
    private static final Codec<Phase> PHASE =
            Codecs.mapped(Codecs.of(String.class), Phase::name, Phase::valueOf);

    /// Absent if no restore was begun.
    static final StoredRecord<RestoreState> ROW =
            new StoredRecord<>(
                    ByteSlice.utf8("br"),
                    Codecs.versioned(1, Codecs.record(RestoreState.class).with("phase", PHASE)));

    /// Stored by name.
    enum Phase {
        /// New connections are refused; old ones may still exist.
        CLOSING,
        LOADING,
        FINISHED
    }

    static @Nullable RestoreState unfinished(Transaction transaction) {
        RestoreState state = ROW.read(transaction);
        return state == null || state.phase == Phase.FINISHED ? null : state;
    }

    RestoreState in(Phase next) {
        return new RestoreState(point, next, start);
    }

    /// For all who come while it is not finished.
    QuorateException refusal() {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "a restore of this cluster is not finished")
                .withHint(
                        "If it was interrupted, run quorate restore again with the same backup and --time %s, or start over with new data directories."
                                .formatted(Instant.ofEpochMilli(point.at().millis())));
    }
}
