package io.quorate.sql.ddl.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.ReplicaPolicy;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The storage parameter `replicas`. It is part of the table's descriptor, so it changes with the transaction and
/// follows the table through TRUNCATE, rewrites and new indexes.
public final class TableReplicas {
    private static final String PARAMETER = "replicas";
    private static final int DEFAULT = PlacementConfig.STANDARD.replicas();

    private TableReplicas() {}

    /// The options that are not about replicas.
    public static List<Option> others(List<Option> options) {
        return options.stream().filter(option -> !option.name().equals(PARAMETER)).toList();
    }

    /// The number that the options set; `current` if they set none.
    public static int set(List<Option> options, int current, ClusterMeta meta) {
        List<Option> given =
                options.stream().filter(option -> option.name().equals(PARAMETER)).toList();
        if (given.size() > 1) {
            throw invalid("parameter \"replicas\" specified more than once", given.getLast());
        }
        return given.isEmpty() ? current : checked(given.getFirst(), meta);
    }

    /// The number after RESET of the options.
    public static int reset(List<Option> options, int current) {
        return others(options).size() < options.size() ? 0 : current;
    }

    static boolean exceedsDefault(TableDescriptor table) {
        return table.replicas() > DEFAULT;
    }

    /// The catalog gets as many replicas as any table, because no table can be used without it.
    ///
    /// @param tables all that [exceed the default][#exceedsDefault]
    static ReplicaPolicy policyOf(Collection<TableDescriptor> tables) {
        List<ReplicaPolicy.Rule> rules = new ArrayList<>();
        for (TableDescriptor table : tables) {
            for (KeyRange range : Keys.ofTable(table)) {
                rules.add(
                        new ReplicaPolicy.Rule(
                                new KeySpan(range.start(), range.end()), table.replicas()));
            }
        }
        if (!rules.isEmpty()) {
            rules.add(
                    new ReplicaPolicy.Rule(new KeySpan(ByteSlice.EMPTY, Keys.ROWS), maxOf(tables)));
        }
        return new ReplicaPolicy(rules);
    }

    /// The most replicas that any data is to have.
    public static int maxOf(Catalog schema) {
        return maxOf(schema.tables());
    }

    private static int maxOf(Collection<TableDescriptor> tables) {
        return tables.stream().mapToInt(TableDescriptor::replicas).reduce(DEFAULT, Math::max);
    }

    /// A temporary table is in no other node's schema, so placement would not see its parameter.
    public static void refuseOfTemporary(String schema, int replicas) {
        if (replicas > 0 && Schema.isTemporary(schema)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot set \"replicas\" of a temporary table");
        }
    }

    private static int checked(Option option, ClusterMeta meta) {
        String text = option.text();
        if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) < DEFAULT) {
            throw invalid("invalid value for parameter \"replicas\": " + text, option)
                    .withHint("Give a whole number from " + DEFAULT + " to the number of nodes.");
        }
        int replicas = Integer.parseInt(text);
        ClusterNodes membership = meta.membership();
        int nodes =
                membership == null
                        ? meta.nodes().size()
                        : membership.currentMap().nodesIn(NodeRecord.State.ACTIVE).size();
        if (replicas > nodes) {
            throw invalid(
                            "%d replicas need %d nodes, but the cluster has %d"
                                    .formatted(replicas, replicas, nodes),
                            option)
                    .withHint("Add nodes with `quorate node --join` first.");
        }
        return replicas;
    }

    private static QuorateException invalid(String message, Option option) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message)
                .withPosition(option.position());
    }
}
