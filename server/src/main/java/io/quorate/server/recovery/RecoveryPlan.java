package io.quorate.server.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.recovery.KeyChange;
import io.quorate.region.internal.recovery.KeyChange.Fate;
import io.quorate.region.internal.recovery.RegionRecovery;
import io.quorate.sql.internal.recovery.KeyNames;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What a recovery keeps and loses, in words for its operator.
///
/// @param lost the members of the cluster whose directories were not given
public record RecoveryPlan(
        List<NodeId> surviving, List<NodeId> lost, RegionRecovery regions, KeyNames names) {
    private static final String HEADER = "fate\ttable\tkey\tchange\ttransaction\tcommit_time\n";

    /// Writes a line for each row that does not simply stay, in the text format of COPY. Returns how many there are of
    /// each fate and table.
    public Map<Fate, SortedMap<String, Long>> listChanges(Appendable out) throws IOException {
        Map<Fate, SortedMap<String, Long>> counts = new EnumMap<>(Fate.class);
        out.append(HEADER);
        regions.forEachChange(change -> {
            KeyNames.Row row = names.rowOf(change.key());
            if (row != null) {
                counts.computeIfAbsent(change.fate(), _ -> new TreeMap<>())
                        .merge(row.table(), 1L, Long::sum);
                try {
                    out.append(line(change, row));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
        return counts;
    }

    /// @param counts from [#listChanges]
    public List<String> describe(Map<Fate, SortedMap<String, Long>> counts) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "Surviving nodes: " + numbers(surviving) + ". Lost nodes: " + numbers(lost) + ".");
        if (surviving.size() > lost.size()) {
            lines.add(
                    "Most nodes survive. Start them first: only a region that has lost most of its replicas needs a recovery.");
        }
        lines.add(
                "Data: about %d MB in %d regions (%s)."
                        .formatted(
                                Math.ceilDiv(regions.bytes(), 1L << 20),
                                regions.regionCount(),
                                regions.regionsByNode().entrySet().stream()
                                        .map(each ->
                                                each.getValue()
                                                        + " from node "
                                                        + each.getKey().value())
                                        .collect(Collectors.joining(", "))));
        lines.addAll(state());
        for (KeyRange gap : regions.gaps()) {
            ByteSlice end = gap.end();
            SortedSet<String> tables = names.tablesIn(gap);
            lines.add(
                    "LOST: no replica survives of the keys from %s up to %s, of %s."
                            .formatted(
                                    escape(names.textOf(gap.start())),
                                    end == null ? "the end" : escape(names.textOf(end)),
                                    tables.isEmpty()
                                            ? "no table"
                                            : escape(String.join(", ", tables))));
        }
        lines.add(
                "Replication slots become invalid. Incremental and scheduled backups fail until a full one is taken by hand.");
        counts.forEach((fate, tables) -> {
            lines.add(headingOf(fate));
            tables.forEach(
                    (table, count) -> lines.add("  %8d  %s".formatted(count, escape(table))));
        });
        return lines;
    }

    private List<String> state() {
        String time = timeOf(regions.complete());
        String torn = "Transactions may be kept in part.";
        return switch (regions.mode()) {
            case CUT ->
                    List.of(
                            "The data will be as of "
                                    + time
                                    + ", with every transaction whole or absent.",
                            "LOST: all that was committed after that time. --keep-latest keeps what the survivors have of it.");
            case ONE_REGION ->
                    List.of(
                            "The data will be the newest that the survivors have, with every transaction whole or absent.",
                            "LOST: what had not reached them."
                                    + (regions.complete().equals(Timestamp.ZERO)
                                            ? ""
                                            : " They have all that was committed up to "
                                                    + time
                                                    + "."));
            case LATEST_BY_REQUEST ->
                    List.of(
                            "The data will be the newest that the survivors have. They have all up to "
                                    + time
                                    + ".",
                            "LOST: what had not reached them after that time. " + torn);
            case LATEST_PAST_CUT ->
                    List.of(
                            "The data will be the newest that the survivors have. They have all up to "
                                    + time
                                    + ", but the versions of that time are no longer kept.",
                            "LOST: what had not reached them after that time. " + torn);
            case LATEST_WITHOUT_CUT ->
                    List.of(
                            "The data will be the newest that the survivors have. No consistent state is known: a replica was new or"
                                    + " damaged, or the cluster ran below version 3.",
                            "LOST: what had not reached them. " + torn);
        };
    }

    private static String headingOf(Fate fate) {
        return switch (fate) {
            case DISCARDED ->
                    "Changed rows that are discarded, since they were committed after that time:";
            case ROLLED_BACK ->
                    "Changed rows that are rolled back, since no survivor knows of their commit:";
            case COMPLETED -> "Changed rows whose half-finished commit is completed:";
            case UNCONFIRMED ->
                    "Changed rows that are kept, though their transactions may lack others:";
        };
    }

    private static String line(KeyChange change, KeyNames.Row row) {
        Timestamp commit = change.commit();
        return String.join(
                        "\t",
                        change.fate().name().toLowerCase(Locale.ROOT),
                        escape(row.table()),
                        escape(row.key()),
                        change.isDeletion() ? "delete" : "write",
                        Long.toString(change.start().value()),
                        commit == null ? "\\N" : timeOf(commit))
                + "\n";
    }

    /// Names and keys are users' text: it must neither break a line nor control a terminal.
    public static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                escaped.append("\\\\");
            } else if (c < ' ' || c == 0x7f) {
                escaped.append("\\x%02x".formatted((int) c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }

    private static String timeOf(Timestamp timestamp) {
        return Instant.ofEpochMilli(timestamp.millis()).toString();
    }

    private static String numbers(List<NodeId> nodes) {
        return nodes.isEmpty()
                ? "none"
                : nodes.stream()
                        .map(node -> String.valueOf(node.value()))
                        .collect(Collectors.joining(", "));
    }
}
