package io.quorate.tools.bank.cluster;

import java.util.List;

/// A cluster that runs already and that the demo only talks to.
public record OtherCluster(List<String> urls) implements BankCluster {
    @Override
    public String description() {
        return "a running cluster of " + urls.size() + " addresses";
    }

    /// Not to be seen from here.
    @Override
    public List<String> halts() {
        return List.of();
    }

    /// Leaves it running.
    @Override
    public void close() {}
}
