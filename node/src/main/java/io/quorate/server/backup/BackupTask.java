package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.RandomSource;
import io.quorate.sql.api.BackupService;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A bounded part of a backup or restore. It runs on a node that has the location, or else in the driver, and may run more
/// than once. It holds no secret.
sealed interface BackupTask permits ExportTask, LoadTask, VerifyTask {
    /// Returns the encoded output.
    ByteSlice run(BackupLocation location, BackupService cluster, RandomSource random)
            throws IOException;

    /// About the most memory that it holds.
    long bufferBytes();

    /// The key at whose region it should run; null for any node.
    default @Nullable ByteSlice key() {
        return null;
    }

    /// A task on its way to a node.
    ///
    /// @param location the URL of the storage
    record Offer(String location, BackupTask task) {
        static final Codec<Offer> CODEC = Codecs.versioned(1, Offer.class);
    }

    /// A node's answer to an [Offer].
    sealed interface Answer {
        Codec<Answer> CODEC = Codecs.versioned(1, Answer.class);
    }

    @Tag(1)
    record Done(ByteSlice output) implements Answer {}

    /// The driver must run the task itself.
    ///
    /// @param problem null if the node is not configured for the location
    @Tag(2)
    record Declined(@Nullable String problem) implements Answer {}
}
