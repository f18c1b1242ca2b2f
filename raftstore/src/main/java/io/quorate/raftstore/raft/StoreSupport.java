package io.quorate.raftstore.raft;

/// What the stores that replicas live on promise each other, as one store knows it. A store supports
/// another one for a time that both measure, and goes on as long as it is asked to; each unbroken time
/// has a number of its own, its *epoch*, greater than zero and never used again. The core has no clock:
/// whoever drives it tells of changes with [Raft#supportChanged()].
public interface StoreSupport {
    /// Nobody supports anybody: leaders have no leases, and elections go by ticks alone.
    StoreSupport NONE = new None();

    /// The epoch at which this store supports that of `peer`; zero if it does not. An epoch that was
    /// given up never comes back.
    long given(long peer);

    /// The epoch at which the store of `peer` supports this one, as far as this one knows; zero if it
    /// does not.
    long received(long peer);

    /// Whether this store may have supported that of `peer` before it started, and does not know for how
    /// long: what replicas here promised then still binds them.
    boolean mayBeBound(long peer);

    /// False while a Raft loop, the log's disk or an applier hangs. The store must not lead then.
    boolean isHealthy();

    /// Whether the store of `peer` answers this one, even if too late for a lease.
    default boolean answers(long peer) {
        return received(peer) != 0;
    }

    /// Whether this store's disk or appliers are far behind those of `peer`.
    default boolean isBetterOff(long peer) {
        return false;
    }

    /// How much longer than usual a durable answer may take, in election timeouts.
    default double slack() {
        return 0;
    }

    /// See [#NONE].
    final class None implements StoreSupport {
        private None() {}

        @Override
        public long given(long peer) {
            return 0;
        }

        @Override
        public long received(long peer) {
            return 0;
        }

        @Override
        public boolean mayBeBound(long peer) {
            return false;
        }

        @Override
        public boolean isHealthy() {
            return true;
        }
    }
}
