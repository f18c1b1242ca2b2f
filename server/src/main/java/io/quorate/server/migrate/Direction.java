package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.side.SqlClient;
import java.util.function.Consumer;

/// The side that is read and the side that follows it. On the way back, the `source` is Quorate.
record Direction(
        Tasks tasks, SqlClient source, SqlClient target, Consent consent, Consumer<String> out) {
    /// Reports a relation that the target lacks, and fails unless it may be left behind.
    void reportMissing(String relation) {
        if (!consent.leavesBehind(relation)) {
            throw new IllegalStateException(
                    relation
                            + " is missing in the target; create it, or leave it behind with --accept or --skip-refused");
        }
        out.accept(relation + " is missing in the target, and is NOT moved");
    }
}
