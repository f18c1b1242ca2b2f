package io.quorate.raftstore.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.WholeFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The newest [ClusterMap] that a node has heard of, from the oracle or from any peer. It is kept on disk, so that the
/// node finds its cluster after the nodes that it first knew are gone. Safe for several threads.
public final class NodeDirectory {
    private static final Logger log = LoggerFactory.getLogger(NodeDirectory.class);
    private static final String DIRECTORY = "raft";
    private static final String FILE = "cluster";
    private static final int VERSION = 1;

    private final NodeId self;
    private final @Nullable WholeFile file;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Consumer<ClusterMap>> listeners = new ArrayList<>(); // guarded by lock
    private volatile ClusterMap map;
    private volatile List<NodeId> members;

    /// What a data directory says of its node.
    public record Stored(NodeId node, ClusterMap map) {}

    private NodeDirectory(NodeId self, ClusterMap map, @Nullable WholeFile file) {
        this.self = self;
        this.file = file;
        this.map = map;
        members = map.members();
    }

    /// A directory that stores nothing.
    public static NodeDirectory inMemory(NodeId self, List<NodeId> nodes) {
        return new NodeDirectory(self, ClusterMap.ofIds(nodes), null);
    }

    /// Begins with the newer of the stored map and `initial`. Throws if the disk is another node's, or if that map
    /// forbids this node to run.
    public static NodeDirectory open(Disk disk, NodeId self, ClusterMap initial) {
        return open(disk, self, initial, VersionRange.SUPPORTED);
    }

    /// As a release that supports other versions would.
    public static NodeDirectory open(
            Disk disk, NodeId self, ClusterMap initial, VersionRange versions) {
        Stored stored = read(disk);
        if (stored != null && !stored.node().equals(self)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the data directory belongs to node %s, not to %s"
                                    .formatted(stored.node(), self))
                    .withHint("Give every node its own data directory, and keep it for good.");
        }
        boolean isStored = stored != null && stored.map().revision() >= initial.revision();
        ClusterMap map = stored != null && isStored ? stored.map() : initial;
        // A retired version is no reason to refuse: the node leaves it before it opens its data.
        QuorateException refusal =
                (versions.contains(map.version()) ? map : map.migrated()).refusal(self, versions);
        if (refusal != null) {
            throw refusal;
        }
        NodeDirectory directory =
                new NodeDirectory(self, map, new WholeFile(disk, DIRECTORY, FILE));
        if (!isStored && map.isReplicated()) {
            try {
                directory.save();
            } catch (IOException e) {
                throw unusable(e);
            }
        }
        return directory;
    }

    /// Null if no map was stored yet. Throws if another process uses the disk.
    public static @Nullable Stored read(Disk disk) {
        try {
            ByteSlice content = new WholeFile(disk, DIRECTORY, FILE).read();
            if (content == null) {
                return null;
            }
            disk.lock(DIRECTORY + "/LOCK").close();
            ByteReader in = new ByteReader(content);
            int version = in.getByte();
            if (version != VERSION) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "the cluster map has format version %d, this release reads %d"
                                        .formatted(version, VERSION))
                        .withHint("Start the release that wrote it, or a newer one.");
            }
            Stored stored = new Stored(new NodeId(in.getVarInt()), ClusterMap.read(in));
            in.expectEnd();
            return stored;
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    public ClusterMap map() {
        return map;
    }

    /// As [ClusterMap#members].
    public List<NodeId> members() {
        return members;
    }

    /// Tells the listener of the current map and of each later one, in order. It must not block.
    public void subscribe(Consumer<ClusterMap> listener) {
        lock.lock();
        try {
            listeners.add(listener);
            listener.accept(map);
        } finally {
            lock.unlock();
        }
    }

    /// Takes a map if it is newer than the current one.
    public void learn(ClusterMap offered) {
        if (offered.revision() <= map.revision()) {
            return;
        }
        lock.lock();
        try {
            if (offered.revision() > map.revision()) {
                // After a migration, the oracle's log may still replay maps of the retired version.
                map = map.isReplicated() && !map.isRetired() ? offered.migrated() : offered;
                members = offered.members();
                trySave();
                listeners.forEach(listener -> listener.accept(map));
            }
        } finally {
            lock.unlock();
        }
    }

    /// Stores the map as [migrated][ClusterMap#migrated], after which the releases of retired versions refuse the directory.
    public void leaveRetiredVersion() {
        lock.lock();
        try {
            map = map.migrated();
            save();
        } catch (IOException e) {
            throw unusable(e);
        } finally {
            lock.unlock();
        }
    }

    /// A node that restarts with an older map learns the current one again.
    private void trySave() {
        try {
            save();
        } catch (IOException e) {
            log.warn(
                    "cluster map not saved revision={} reason=\"{}\"",
                    map.revision(),
                    e.toString());
        }
    }

    private void save() throws IOException {
        if (file != null) {
            save(file, self, map);
        }
    }

    /// Replaces the stored map of a node that is not running.
    public static void store(Disk disk, NodeId node, ClusterMap map) throws IOException {
        save(new WholeFile(disk, DIRECTORY, FILE), node, map);
    }

    private static void save(WholeFile file, NodeId node, ClusterMap map) throws IOException {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putVarInt(node.value());
        map.write(out);
        file.replace(out);
    }

    private static QuorateException unusable(IOException cause) {
        return new QuorateException(
                        ErrorCode.IO_ERROR,
                        "cannot use the data directory: " + cause.getMessage(),
                        cause)
                .withHint(
                        "A node needs a data directory of its own that it can write to and no other"
                                + " process uses.");
    }
}
