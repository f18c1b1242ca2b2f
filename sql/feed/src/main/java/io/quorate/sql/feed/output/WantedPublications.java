package io.quorate.sql.feed.output;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.changelog.Layout;
import io.quorate.tso.api.Timestamp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The publications that a consumer asked for. A name means the publication that had it at the time
/// of a change. If none had it, it means its last known holder, so that a rename loses nothing.
///
/// The log shows a name only beside a change, so a publication can hold one unseen. If one has been
/// created or renamed beside the stream, and has a change while a wanted name is vacant, the stream
/// therefore ends. The catalog of the past is read only for such changes and those of a renamed
/// holder, and only at their commits, which the slot keeps from garbage collection.
///
/// For one thread, which passes commits in ascending order.
public final class WantedPublications {
    private final List<Publication> wanted;
    private final Timestamp began;
    private final Function<Timestamp, Replication> past;

    // By wanted name, the oid of the last publication that the log showed under it, up to `began`
    // and after it. All maps are looked up by key only.
    private final Map<String, Long> earlierHolders = new HashMap<>();
    private final Map<String, Long> laterHolders = new HashMap<>();

    /// By oid, the name under which each publication was last seen, from `began` on.
    private final Map<Long, String> knownNames = new HashMap<>();

    /// @param present the publications at `began`, when the consumer began
    /// @param past reads the catalog of a time
    public WantedPublications(
            List<String> names,
            Replication present,
            Timestamp began,
            Function<Timestamp, Replication> past) {
        this.began = began;
        this.past = past;
        wanted = names.stream().map(present::require).toList();
        present.publications().forEach(each -> knownNames.put(each.oid(), each.name()));
    }

    /// Returns whether the consumer gets the changes of a route. Throws 42704 if that is unknown.
    boolean includes(Layout.Route route, Timestamp commit) {
        long oid = route.publication();
        boolean isLater = commit.isAfter(began);
        boolean hasNewName = isLater && !route.name().equals(knownNames.put(oid, route.name()));
        if (wanted.stream().anyMatch(each -> each.name().equals(route.name()))) {
            (isLater ? laterHolders : earlierHolders).put(route.name(), oid);
            return true;
        }
        @Nullable String vacant = null;
        for (Publication each : wanted) {
            boolean isHolder = isHolder(oid, each, isLater);
            if (isHolder || hasNewName) {
                Publication named = past.apply(commit).publication(each.name());
                if (isHolder && (named == null || named.oid() == oid)) {
                    return true;
                }
                vacant = named == null ? each.name() : vacant;
            }
        }
        if (vacant != null) {
            throw unknownHolder(vacant, route.name());
        }
        return false;
    }

    /// Whether a publication stands for a wanted one's name while that is vacant.
    private boolean isHolder(long oid, Publication first, boolean isLater) {
        return isLater
                ? oid == laterHolders.getOrDefault(first.name(), first.oid())
                : oid == first.oid()
                        || oid == earlierHolders.getOrDefault(first.name(), first.oid());
    }

    private static QuorateException unknownHolder(String name, String candidate) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "publication \"%s\" does not exist, and publication \"%s\" may have had its name"
                                .formatted(name, candidate))
                .withHint(
                        "Reconnect with the present name of the publication, or rename it back. The slot keeps its changes.");
    }
}
