package io.quorate.tools.bank.cluster;

import java.util.List;

/// A cluster that runs already and that the demo only talks to.
public final class OtherCluster implements BankCluster {
    private final List<String> urls;

    public OtherCluster(String url) {
        urls = JdbcUrls.ofEachHost(url);
    }

    @Override
    public List<String> urls() {
        return urls;
    }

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
