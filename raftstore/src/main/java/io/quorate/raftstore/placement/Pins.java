package io.quorate.raftstore.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.WholeFile;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.placement.report.StoreReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leaders that were placed by hand, as far as this store was asked. Safe for several threads.
///
/// A pin to this node lasts until another request replaces it or the replica leaves. It is kept on disk, and groups that are
/// split off inherit it. A pin to another node only bridges the time until that node has its own.
final class Pins {
    private static final Logger log = LoggerFactory.getLogger(Pins.class);
    private static final int FILE_VERSION = 1;
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long FOREIGN_NANOS = 600_000 * NANOS_PER_MILLI;

    /// The groups of a split are open after so long.
    private static final long SPLIT_NANOS = 10_000 * NANOS_PER_MILLI;

    private final Env env;
    private final Function<GroupId, @Nullable LocalGroup> groups;
    private final WholeFile file;

    // Guarded by this object's monitor.
    private final Map<GroupId, Pin> pins = new TreeMap<>();
    private final Set<GroupId> known = new HashSet<>();
    private boolean isDirty;

    /// @param keys those that the group had at `keysAtNanos`; null if they are unknown
    private record Pin(NodeId target, long atNanos, @Nullable KeySpan keys, long keysAtNanos) {}

    Pins(Env env, Function<GroupId, @Nullable LocalGroup> groups) {
        this.env = env;
        this.groups = groups;
        file = new WholeFile(env.disk(), "raft", "pins");
        try {
            load();
        } catch (IOException | CorruptBytes | QuorateException e) {
            log.warn("leaders placed by hand are forgotten reason=\"{}\"", e.toString());
        }
    }

    /// Looks at groups that may have changed. Requests come first, since new groups may inherit them.
    synchronized void update(Collection<GroupId> ids) {
        ids.forEach(id -> takeRequest(id, groups.apply(id)));
        for (GroupId id : ids) {
            LocalGroup group = groups.apply(id);
            if (group != null
                    && !group.status().members().isEmpty()
                    && known.add(id)
                    && !pins.containsKey(id)) {
                inherit(id, group.keys());
            }
        }
    }

    /// @param group null if it is closed
    private void takeRequest(GroupId id, @Nullable LocalGroup group) {
        Pin pin = pins.get(id);
        if (group == null) {
            known.remove(id);
            if (pin != null && isOwn(pin)) {
                pins.remove(id);
                isDirty = true;
            }
            return;
        }
        LocalGroup.TransferRequest request = group.lastTransferRequest();
        if (request != null && (pin == null || request.atNanos() - pin.atNanos() > 0)) {
            Pin asked =
                    new Pin(
                            request.target(),
                            request.atNanos(),
                            request.keys(),
                            env.clock().nanos());
            if (!hasExpired(asked)) {
                pins.put(id, asked);
                isDirty |= isOwn(asked) || (pin != null && isOwn(pin));
            }
        }
    }

    private void inherit(GroupId id, @Nullable KeySpan keys) {
        Pin parent =
                pins.values().stream()
                        .filter(pin -> isOwn(pin) && covers(pin.keys(), keys))
                        .findFirst()
                        .orElse(null);
        if (parent != null) {
            pins.put(id, new Pin(parent.target(), parent.atNanos(), keys, env.clock().nanos()));
            isDirty = true;
        }
    }

    private static boolean covers(@Nullable KeySpan outer, @Nullable KeySpan inner) {
        return outer != null
                && inner != null
                && outer.start().compareTo(inner.start()) <= 0
                && outer.endsAfter(inner.start());
    }

    /// Once a round, on one thread. Returns whether some pin still changes with its age.
    boolean maintain() {
        boolean ages = refresh();
        ByteWriter content = takeUnsaved();
        try {
            if (content != null) {
                file.replace(content);
            }
        } catch (IOException e) {
            log.debug("pins are saved later reason=\"{}\"", e.toString());
            synchronized (this) {
                isDirty = true;
            }
        }
        return ages;
    }

    /// A pin keeps the keys from before a split until the new groups have inherited it.
    private synchronized boolean refresh() {
        long now = env.clock().nanos();
        boolean ages = !pins.values().stream().allMatch(this::isOwn);
        pins.values().removeIf(this::hasExpired);
        pins.replaceAll((id, pin) -> {
            LocalGroup group = groups.apply(id);
            KeySpan keys = group == null || !known.contains(id) ? null : group.keys();
            boolean isCurrent =
                    keys != null
                            && (pin.keys() == null
                                    || keys.equals(pin.keys())
                                    || now - pin.keysAtNanos() > SPLIT_NANOS);
            return isCurrent ? new Pin(pin.target(), pin.atNanos(), keys, now) : pin;
        });
        return ages;
    }

    synchronized List<StoreReport.Pin> report() {
        List<StoreReport.Pin> reported = new ArrayList<>();
        pins.forEach((id, pin) -> {
            if (!isOwn(pin) || known.contains(id)) {
                reported.add(new StoreReport.Pin(id, pin.target(), ageMillis(pin)));
            }
        });
        return reported;
    }

    /// The groups that are pinned to this node.
    synchronized List<GroupId> own() {
        return pins.entrySet().stream()
                .filter(entry -> isOwn(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isOwn(Pin pin) {
        return pin.target().equals(env.node());
    }

    private boolean hasExpired(Pin pin) {
        return !isOwn(pin) && env.clock().nanos() - pin.atNanos() >= FOREIGN_NANOS;
    }

    private long ageMillis(Pin pin) {
        return (env.clock().nanos() - pin.atNanos()) / NANOS_PER_MILLI;
    }

    private synchronized @Nullable ByteWriter takeUnsaved() {
        if (!isDirty) {
            return null;
        }
        isDirty = false;
        ByteWriter out = new ByteWriter();
        out.putByte(FILE_VERSION);
        out.putVarInt(own().size());
        pins.forEach((id, pin) -> {
            if (isOwn(pin)) {
                out.putVarLong(id.value());
                out.putLong(env.clock().wallMillis() - ageMillis(pin));
            }
        });
        return out;
    }

    private void load() throws IOException {
        ByteSlice content = file.read();
        if (content == null) {
            return;
        }
        ByteReader in = new ByteReader(content);
        int version = in.getByte();
        if (version != FILE_VERSION) {
            throw new CorruptBytes("pins of version " + version);
        }
        long now = env.clock().nanos();
        for (int left = in.getCount(); left > 0; left--) {
            GroupId id = new GroupId(in.getVarLong());
            long ageMillis = Math.max(0, env.clock().wallMillis() - in.getLong());
            synchronized (this) {
                pins.put(id, new Pin(env.node(), now - ageMillis * NANOS_PER_MILLI, null, now));
            }
        }
    }
}
