package io.quorate.sql.feed.output;

import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.feed.log.Layout;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.Function;

/// The publications that a consumer asked for. A name means the publication that had it at the time of a change. If none
/// had it, it means the one that had it when the consumer began, so that a rename loses nothing.
///
/// @param publications as they were when the consumer began
/// @param past reads the catalog of a time; it is called only for a publication that has changed its name
public record WantedPublications(
        List<Publication> publications, Function<Timestamp, Replication> past) {
    boolean includes(Layout.Route route, Timestamp commit) {
        if (publications.stream().anyMatch(each -> each.name().equals(route.name()))) {
            return true;
        }
        for (Publication renamed : publications) {
            if (renamed.oid() == route.publication()) {
                Publication named = past.apply(commit).publication(renamed.name());
                return named == null || named.oid() == renamed.oid();
            }
        }
        return false;
    }
}
