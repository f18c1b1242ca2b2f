package io.quorate.raftstore.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Tells periodic jobs which groups of a store to visit, so that an idle group costs them nothing. For any thread.
///
/// A writer changes a group's state first and marks it then. A [Reader#take] that begins after [#mark] has returned
/// includes the group, unless an earlier one by that reader did.
public final class GroupFeed {
    private final Collection<GroupId> open;
    private final Set<GroupId> marked = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final List<Reader> readers = new ArrayList<>();

    /// @param open a live view of the store's groups
    public GroupFeed(Collection<GroupId> open) {
        this.open = open;
    }

    /// Does not block, and writes nothing if the group is marked already.
    public void mark(GroupId group) {
        if (!marked.contains(group)) {
            marked.add(group);
        }
    }

    /// A new reader, for which all open groups are marked.
    public Reader reader() {
        lock.lock();
        try {
            Reader reader = new Reader();
            readers.add(reader);
            return reader;
        } finally {
            lock.unlock();
        }
    }

    /// One job's position in the feed.
    public final class Reader {
        /// Guarded by `lock`.
        private Set<GroupId> unread = new LinkedHashSet<>(open);

        private Reader() {}

        /// The groups marked since the last call. Some may be closed by now.
        public Set<GroupId> take() {
            lock.lock();
            try {
                for (Iterator<GroupId> groups = marked.iterator(); groups.hasNext(); ) {
                    GroupId group = groups.next();
                    groups.remove();
                    readers.forEach(reader -> reader.unread.add(group));
                }
                Set<GroupId> taken = unread;
                unread = new LinkedHashSet<>();
                return taken;
            } finally {
                lock.unlock();
            }
        }
    }
}
