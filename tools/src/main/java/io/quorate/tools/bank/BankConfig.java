package io.quorate.tools.bank;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a run of the bank demo is asked to do.
///
/// @param urls a JDBC URL for each node of a cluster that already runs; empty to start one
/// @param data where a cluster of the demo's own keeps its data; null for a temporary directory that
///     is deleted at the end
/// @param outages for each kind to inflict, the seconds with all nodes up before each one
/// @param isolation of the transfers
/// @param modes transaction modes; the workers are dealt out evenly among them
/// @param fault a rule that the demo's own cluster breaks on purpose, as `--break` names it
/// @param hotAccount whether every transfer pays into one account
/// @param console whether a web page shows the run and inflicts outages on request
/// @param firstPgPort where the first of the demo's own nodes serves clients; 0 for any free ports
public record BankConfig(
        List<String> urls,
        @Nullable Path data,
        int nodes,
        int seconds,
        Map<Outage, Integer> outages,
        Isolation isolation,
        List<TransactionMode> modes,
        @Nullable String fault,
        int accounts,
        boolean hotAccount,
        int workers,
        boolean console,
        int firstPgPort) {
    private static final int NODES_MAX = 7;

    public BankConfig {
        modes = List.copyOf(modes);
        outages = Map.copyOf(outages);
        require(nodes >= 1 && nodes <= NODES_MAX, "--nodes is 1 to " + NODES_MAX);
        require(seconds >= 1, "--seconds is at least 1");
        require(accounts >= 2, "--accounts is at least 2: money moves between two");
        require(workers >= modes.size(), "--workers is at least one for each mode");
        require(
                urls.isEmpty() || fault == null,
                "--break builds nodes with a fault, so it cannot go with --url; leave out --url.");
        require(
                !console || (urls.isEmpty() && nodes >= 3),
                "--console disrupts three or more nodes that the demo started itself, so it cannot go with --url or fewer --nodes.");
        require(
                urls.isEmpty() || firstPgPort == 0,
                "--pg-port is for nodes that the demo starts itself, so it cannot go with --url.");
        for (Outage outage : Outage.values()) {
            if (outages.containsKey(outage)) {
                require(outages.get(outage) > 0, outage.option + " is a number of seconds");
                require(
                        urls.isEmpty(),
                        outage.option
                                + " acts on nodes that the demo started itself, so it cannot go with --url."
                                + " Leave out --url, or stop the processes of that cluster by hand while the"
                                + " demo runs: it goes on and judges all the same.");
                require(
                        nodes >= 3,
                        outage.option
                                + " needs --nodes 3 or more: of fewer nodes no majority is left.");
            }
        }
    }

    /// Whether each node of the demo's own cluster is a process.
    boolean hasProcesses() {
        return console || !outages.isEmpty();
    }

    /// Whether an outage may need more than a signal to a process.
    boolean injectsFaults() {
        return console || !List.of(Outage.KILL, Outage.PAUSE).containsAll(outages.keySet());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    /// What the demo does to a node.
    public enum Outage {
        KILL("--kill-every", "kills"),
        PAUSE("--pause-every", "pauses"),
        PARTITION("--partition-every", "partitions"),
        SLOW_DISK("--slow-disk-every", "slow disks"),
        STALLED_DISK("--stall-disk-every", "stalled disks"),
        SLOW_NODE("--slow-node-every", "slow nodes"),
        SLOW_LINK("--slow-link-every", "slow links"),
        ONE_WAY_PARTITION("--one-way-partition-every", "one-way partitions"),
        PARTIAL_PARTITION("--partial-partition-every", "partial partitions");

        private final String option;
        private final String plural;

        Outage(String option, String plural) {
            this.option = option;
            this.plural = plural;
        }

        String plural() {
            return plural;
        }
    }

    /// Named as JDBC's levels.
    public enum Isolation {
        READ_COMMITTED,
        REPEATABLE_READ,
        SERIALIZABLE
    }

    /// How a session's transactions meet others: see `SET transaction_mode`.
    public enum TransactionMode {
        OPTIMISTIC("optimistic"),
        PESSIMISTIC("pessimistic");

        private final String setting;

        TransactionMode(String setting) {
            this.setting = setting;
        }

        String setting() {
            return setting;
        }
    }
}
