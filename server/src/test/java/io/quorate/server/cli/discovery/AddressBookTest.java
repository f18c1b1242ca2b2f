package io.quorate.server.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.server.net.PeerTls;
import io.quorate.server.net.TcpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node notices that another process has taken its id.
final class AddressBookTest {
    private static final NodeId SELF = new NodeId(1);

    @Test
    void aNodeIsReplacedOnlyAfterItsOwnAddressWasRegistered(@TempDir Path data) {
        InetSocketAddress listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        NodeIdentity.Flags flags =
                new NodeIdentity.Flags(SELF, listen, "here:1", null, Map.of(), List.of());
        NodeDirectory directory = NodeDirectory.inMemory(SELF, List.of(SELF));
        List<String> told = new ArrayList<>();
        try (TcpNetwork network = new TcpNetwork(SELF, 1, listen, Map.of(), PeerTls.NONE, null)) {
            Env env = MachineEnv.of(SELF, data, network, (_, reason, _) -> told.add(reason));
            try (AddressBook book =
                    new AddressBook(env, network, directory, flags, new Guest(1, PeerTls.NONE))) {
                book.whenReplaced(why -> told.add(why.message()));
                register(directory, "before:1");
                register(directory, "here:1");
                assertThat(told).isEmpty();
                register(directory, "elsewhere:1");
                assertThat(told).containsExactly("node 1 has been started at another address");
            }
        }
    }

    private static void register(NodeDirectory directory, String address) {
        ClusterMap next = ClusterMap.of(List.of(NodeRecord.of(SELF, address, "")));
        directory.learn(
                new ClusterMap(7, directory.map().revision() + 1, next.version(), next.nodes()));
    }
}
