package io.quorate.sql.feed.output;

import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.feed.log.Layout;
import io.quorate.tso.api.Timestamp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The publications that a consumer asked for. A name means the publication that had it at the time of a change. While none
/// has it, it means its last holder, so that a rename loses nothing. Before the publication that had the name when the consumer
/// began has taken it, it means that one too. For one thread, which passes times in ascending order.
public final class WantedPublications {
    /// How far the stream gets between two reads of the catalog. Garbage collection keeps that much history behind a slot.
    private static final long READ_INTERVAL_MILLIS = 10_000;

    /// Snapshots have even timestamps.
    private static final long STEP = 2;

    private final List<String> names;
    private final Function<Timestamp, Replication> past;

    /// The oid of the last publication that had each name up to `readAt`. The maps are looked up by key only.
    private final Map<String, Long> holders = new HashMap<>();

    /// The oid of the publication that had each name when the consumer began, until it is among the `holders`.
    private final Map<String, Long> laterHolders = new HashMap<>();

    private Timestamp readAt;

    /// The oids of all publications by name, at `readAt`. Null before the first read.
    private @Nullable Map<String, Long> known;

    /// @param publications as they were when the consumer began
    /// @param start the time at which the stream begins
    /// @param past reads the catalog of a time
    public WantedPublications(
            List<Publication> publications,
            Timestamp start,
            Function<Timestamp, Replication> past) {
        this.past = past;
        readAt = start;
        names = publications.stream().map(Publication::name).toList();
        publications.forEach(each -> laterHolders.put(each.name(), each.oid()));
    }

    boolean includes(Layout.Route route, Timestamp commit) {
        if (names.contains(route.name())) {
            return true;
        }
        long oid = route.publication();
        if (known != null
                && Long.valueOf(oid).equals(known.get(route.name()))
                && !holders.containsValue(oid)
                && !laterHolders.containsValue(oid)) {
            return false;
        }
        Map<String, Long> now = advanceTo(commit);
        return names.stream()
                .anyMatch(name ->
                        Long.valueOf(oid).equals(holders.get(name))
                                || (!now.containsKey(name)
                                        && Long.valueOf(oid).equals(laterHolders.get(name))));
    }

    /// Notes that the stream has got to a time. Later calls of [#includes] then need no old history.
    void reach(Timestamp time) {
        if (time.millis() - readAt.millis() > READ_INTERVAL_MILLIS) {
            advanceTo(time);
        }
    }

    /// Records the holders up to a time, and returns the publications of that time.
    private Map<String, Long> advanceTo(Timestamp time) {
        Map<String, Long> before = known == null ? noteHolders(namesAt(readAt)) : known;
        known = before;
        if (time.isAfter(readAt)) {
            Map<String, Long> after = namesAt(time);
            noteHoldersBetween(readAt, before, time, after);
            known = after;
            readAt = time;
        }
        return known;
    }

    /// Finds the renames between two times by bisection, since a name may have passed through several publications.
    private void noteHoldersBetween(
            Timestamp from, Map<String, Long> before, Timestamp to, Map<String, Long> after) {
        if (before.equals(after)) {
            return;
        }
        if (after.keySet().containsAll(names) || to.value() - from.value() < 2 * STEP) {
            noteHolders(after);
            return;
        }
        Timestamp middle =
                new Timestamp((from.value() + (to.value() - from.value()) / 2) / STEP * STEP);
        Map<String, Long> between = namesAt(middle);
        noteHoldersBetween(from, before, middle, between);
        noteHoldersBetween(middle, between, to, after);
    }

    private Map<String, Long> noteHolders(Map<String, Long> publications) {
        for (String name : names) {
            Long oid = publications.get(name);
            if (oid != null) {
                holders.put(name, oid);
                laterHolders.remove(name, oid);
            }
        }
        return publications;
    }

    private Map<String, Long> namesAt(Timestamp time) {
        return past.apply(time).publications().stream()
                .collect(Collectors.toMap(Publication::name, Publication::oid));
    }
}
