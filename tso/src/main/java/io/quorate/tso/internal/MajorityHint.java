package io.quorate.tso.internal;

/// The hint of an error that comes of a missing majority.
public final class MajorityHint {
    /// To follow the sentence that says what must be up.
    public static final String IF_LOST = " If a majority is lost for good, see `quorate recover`.";

    private MajorityHint() {}
}
