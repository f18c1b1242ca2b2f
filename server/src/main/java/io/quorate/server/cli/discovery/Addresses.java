package io.quorate.server.cli.discovery;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Addresses as they are written on the command line.
public final class Addresses {
    private static final Pattern ADDRESS = Pattern.compile("(.+):(\\d{1,9})");
    private static final int PORT_MAX = 65_535;

    private Addresses() {}

    /// `host:port`, not resolved yet.
    public static InetSocketAddress parse(String text) {
        Matcher parts = ADDRESS.matcher(text);
        if (!parts.matches()) {
            throw new IllegalStateException("an address is host:port, not \"" + text + "\"");
        }
        return InetSocketAddress.createUnresolved(
                parts.group(1), port("the port of " + text, Integer.parseInt(parts.group(2))));
    }

    public static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    /// Where a node may reach each other member: first at its address in `--peers`, then at the registered one.
    static Map<NodeId, List<InetSocketAddress>> ofOthers(
            NodeId self, ClusterMap map, Map<NodeId, InetSocketAddress> peers) {
        Map<NodeId, List<InetSocketAddress>> others = new TreeMap<>();
        peers.forEach((id, address) -> others.put(id, List.of(address)));
        map.nodes()
                .forEach((id, node) -> {
                    if (node.isMember() && !node.address().isEmpty()) {
                        others.merge(id, List.of(parse(node.address())), Addresses::union);
                    }
                });
        others.keySet().removeIf(id -> id.equals(self) || map.isRemoved(id));
        return others;
    }

    static List<InetSocketAddress> union(
            List<InetSocketAddress> first, List<InetSocketAddress> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    public static int port(String what, int port) {
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalStateException(what + " is 0 to " + PORT_MAX + ", not " + port);
        }
        return port;
    }

    /// Resolves an address and checks that it can be bound, so that the error comes before the node creates data or
    /// waits for its peers.
    public static InetSocketAddress bindable(String option, String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getByName(host), port);
            socket.setReuseAddress(true);
            socket.bind(address);
            return address;
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot listen on %s:%d: %s; check %s"
                            .formatted(host, port, e.getMessage(), option),
                    e);
        }
    }

    /// `1=host:port,2=host:port,…`: every node of the cluster.
    public static Map<NodeId, InetSocketAddress> parsePeers(String text) {
        Map<NodeId, InetSocketAddress> peers = new TreeMap<>();
        for (String part : text.split(",")) {
            int equals = part.indexOf('=');
            try {
                NodeId id =
                        new NodeId(
                                Integer.parseInt(part.substring(0, Math.max(0, equals)).strip()));
                InetSocketAddress address = parse(part.substring(equals + 1).strip());
                if (peers.containsKey(id)) {
                    throw new IllegalStateException("--peers names node " + id.value() + " twice");
                }
                if (peers.containsValue(address)) {
                    throw new IllegalStateException(
                            "--peers gives two nodes the address %s:%d"
                                    .formatted(address.getHostString(), address.getPort()));
                }
                peers.put(id, address);
            } catch (IllegalArgumentException wrong) {
                throw new IllegalStateException(
                        "peers are 1=host:port,2=host:port,3=host:port, not \"" + text + "\"",
                        wrong);
            }
        }
        return peers;
    }

    /// A number for a cluster's name, by which its nodes tell strangers.
    public static long clusterId(String name) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return crc.getValue() + 1;
    }
}
