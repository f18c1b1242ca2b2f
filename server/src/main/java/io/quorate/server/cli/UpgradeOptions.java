package io.quorate.server.cli;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.MachineDisk;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.tso.internal.HoldFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/// The hold on an upgrade, for the commands that run nodes.
final class UpgradeOptions {
    private static final Logger log = LoggerFactory.getLogger(UpgradeOptions.class);

    /// Includes retired versions, which a service file may still name.
    private static final VersionRange ACCEPTED =
            new VersionRange(2, VersionRange.SUPPORTED.newest());

    @Option(
            names = "--hold-version",
            paramLabel = "N",
            description =
                    "stay at this cluster version, 7 for release 0.7.0, until ADMIN UPGRADE CLUSTER (default: the hold it had)")
    private @Nullable Integer version;

    /// Checks the option before anything is changed.
    void check() {
        if (version != null && !ACCEPTED.contains(version)) {
            throw new IllegalStateException("--hold-version is " + ACCEPTED + ", not " + version);
        }
    }

    /// Stores the hold in the directory of a node that is about to start.
    void store(Path data) {
        Integer held = version;
        if (held == null) {
            return;
        }
        Disk disk = new MachineDisk(data);
        NodeDirectory.Stored stored = NodeDirectory.read(disk);
        if (stored != null && stored.map().version() > held) {
            log.warn(
                    "--hold-version {} has no effect: the cluster is already at version {}",
                    held,
                    stored.map().version());
        } else if (stored == null && !VersionRange.SUPPORTED.contains(held)) {
            log.warn("--hold-version {} has no effect: that version is retired", held);
        } else if (HoldFile.read(disk) != held) {
            HoldFile.write(disk, held);
        }
    }
}
