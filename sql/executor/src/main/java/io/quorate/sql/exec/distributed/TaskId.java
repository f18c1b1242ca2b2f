package io.quorate.sql.exec.distributed;

import io.quorate.common.codec.Fixed;

/// A task, and which attempt at it: two attempts never share anything.
///
/// @param query drawn by chance at the gateway
/// @param stage and `number`: from 0
/// @param attempt from 1
record TaskId(@Fixed long query, int stage, int number, int attempt) {
    @Override
    public String toString() {
        return "task " + stage + "." + number + " (attempt " + attempt + ")";
    }
}
