package io.quorate.tools.bank.cluster;

import java.util.List;

/// The database under the demo.
public interface BankCluster extends AutoCloseable {
    /// One JDBC URL for each node. They stay the same when a node restarts.
    List<String> urls();

    /// One line that says what it is.
    String description();

    /// The nodes that ended because an invariant did not hold, with the reason where it is known.
    List<String> halts();

    @Override
    void close();
}
