package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.txn.api.Transaction;

/// A transaction whose running statement can call a routine that runs statements of its own.

public interface NestingTransaction {
    /// How the nested statements relate to the suspended one.
    enum Nesting {
        /// They begin no statement: they read its snapshot, without its writes, and write nothing.
        SAME_VIEW,
        /// They are statements like any other.
        OWN_VIEWS,
        /// As `OWN_VIEWS`, and it does not see their writes until it writes itself or [#showNestedWrites] is called.
        OWN_VIEWS_HIDDEN
    }

    /// Does nothing for a transaction in which no statements can nest.
    static void showNestedWrites(Transaction transaction) {
        if (transaction instanceof NestingTransaction nesting) {
            nesting.showNestedWrites();
        }
    }

    static boolean isWrittenByNested(Transaction transaction, ByteSlice key) {
        return transaction instanceof NestingTransaction nesting && nesting.isWrittenByNested(key);
    }

    /// Puts the running statement aside: its snapshot, its place in the write log and the locks that it has yet to take.
    ///
    /// @return resumes it
    Runnable suspendStatement(Nesting nesting);

    /// For a statement that is done reading its input, or has ended.
    void showNestedWrites();

    /// Whether the key was last written by a statement inside the running one.
    boolean isWrittenByNested(ByteSlice key);

    /// For [#keepSavepoints].
    int savepointCount();

    /// Forgets the later savepoints, and keeps what was done since.
    void keepSavepoints(int count);
}
