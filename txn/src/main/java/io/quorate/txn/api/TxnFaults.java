package io.quorate.txn.api;

import java.util.Set;

/// Ways to break the protocol on purpose, so that a demonstration or a test can show what each rule is
/// for. Nothing but demonstrations and tests builds anything but [#NONE].
///
/// @param readLatest reads ignore their snapshot and see whatever is newest at that moment: sums over
///     several rows no longer add up
/// @param lostSecondary only the primary key of a commit is written, everything else is forgotten: a
///     transfer takes money and gives it to nobody
/// @param disabled further rules that are switched off
public record TxnFaults(boolean readLatest, boolean lostSecondary, Set<Rule> disabled) {
    public static final TxnFaults NONE = new TxnFaults(false, false);

    public enum Rule {
        /// A commit without writes waits for the pending versions that its transaction has seen.
        READ_ONLY_COMMIT_SETTLES,
        /// A rollback to a savepoint keeps the dependencies of the locks that it releases.
        SAVEPOINT_KEEPS_DEPENDENCIES,
        /// A gateway rolls back a commit that its leader may have decided only if a key is missing.
        WHOLE_COMMIT_IS_RECOVERED,
        /// Rows reach a client only when the pending versions of their transaction are committed.
        ROWS_SETTLE,
        /// A tag that counts no row waits as rows do.
        EMPTY_COUNT_SETTLES,
    }

    public TxnFaults(boolean readLatest, boolean lostSecondary) {
        this(readLatest, lostSecondary, Set.of());
    }

    public boolean keeps(Rule rule) {
        return !disabled.contains(rule);
    }
}
