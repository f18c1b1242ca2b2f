package io.quorate.common.check;

/// A failed [Check]. Inside a statement it fails that statement with XX000, unless it is [fatal][#fatal]. One that
/// reaches the end of a thread stops the node.
public final class InvariantBroken extends Error {
    private volatile boolean isFatal;

    public InvariantBroken(String message) {
        super(message);
    }

    /// Marks it as one of replicated or stored state, where going on would spread the damage. For the entry points
    /// of layers that own such state and run on their caller's thread.
    public InvariantBroken fatal() {
        isFatal = true;
        return this;
    }

    public boolean isFatal() {
        return isFatal;
    }
}
