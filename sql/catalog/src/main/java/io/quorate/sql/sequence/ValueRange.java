package io.quorate.sql.sequence;

import io.quorate.common.codec.Fixed;

/// Consecutive values of a sequence.
record ValueRange(@Fixed long first, long count) {}
