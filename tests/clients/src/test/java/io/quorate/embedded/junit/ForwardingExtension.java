package io.quorate.embedded.junit;

import io.quorate.embedded.ForwardingClusters;
import io.quorate.embedded.QuorateCluster;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/// Gives each [QuorateTest] of this module a cluster from [ForwardingClusters], by storing it where
/// [QuorateExtension] looks for its own. JUnit finds this extension as a service.
public final class ForwardingExtension implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        if (!context.getRequiredTestClass().isAnnotationPresent(QuorateTest.class)) {
            return;
        }
        Store store = context.getRoot().getStore(Namespace.create(QuorateExtension.class));
        QuorateCluster cluster = store.get(QuorateCluster.class, QuorateCluster.class);
        if (cluster == null) {
            store.put(
                    QuorateCluster.class, ForwardingClusters.start(QuorateCluster.Options.DEFAULT));
        } else {
            // An earlier class may have killed the leader.
            ForwardingClusters.pinLeader(cluster);
        }
    }
}
