package io.quorate.tools.bank;

import io.quorate.tools.bank.cluster.BankCluster;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// What the demo needs of the server to run a cluster of its own.
public interface DemoNodes {
    /// The class whose `node` command runs a node in another process.
    String mainClass();

    /// Starts nodes in this process.
    ///
    /// @param fault as `--break` names it; null for none
    BankCluster embed(int count, Path data, @Nullable String fault);

    /// Where one of the nodes that [#embed] starts keeps its data.
    Path embeddedDirectory(Path data, int index);

    /// Marks a node's data directory as one for fault injection. Throws if it holds other data.
    void allowFaults(Path directory);

    /// Begins to serve the console for a running bank.
    Console serve(LiveBank bank);

    interface Console extends AutoCloseable {
        String url();

        @Override
        void close();
    }
}
