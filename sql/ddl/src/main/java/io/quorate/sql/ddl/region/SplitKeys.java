package io.quorate.sql.ddl.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.placement.CatalogPlacement;
import io.quorate.sql.placement.ColocationGroup;
import io.quorate.sql.placement.ColocationGroup.Member;
import io.quorate.sql.row.Keys;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the keys at which SPLIT AT makes regions begin. A value of a group's first column cuts all its members.
final class SplitKeys {
    private final CatalogPlacement placement;
    private final CatalogSession session;
    private final Set<ByteSlice> keys = new LinkedHashSet<>();

    /// By the first key of the group.
    private final Map<ByteSlice, GroupCuts> cuts = new TreeMap<>();

    private record GroupCuts(ColocationGroup group, SortedSet<ByteSlice> values) {}

    SplitKeys(CatalogPlacement placement, CatalogSession session) {
        this.placement = placement;
        this.session = session;
    }

    /// @param key of that index
    void add(Member index, ByteSlice key) {
        keys.add(index.range().start());
        keys.add(key);
        ColocationGroup group = placement.groupOf(index);
        if (group == null) {
            return;
        }
        int member = group.numberOf(index);
        ByteSlice value = group.keys().valueOf(member, key);
        if (value != null && group.keys().keyOf(member, value).equals(key)) {
            cuts.computeIfAbsent(
                            group.members().getFirst().range().start(),
                            _ -> new GroupCuts(group, new TreeSet<>()))
                    .values()
                    .add(value);
        }
    }

    Collection<ByteSlice> all() {
        if (!cuts.isEmpty()) {
            NavigableSet<ByteSlice> indexStarts = new TreeSet<>();
            for (TableDescriptor table : session.changes().known().catalog().tables()) {
                if (!table.isPartitioned()) {
                    indexStarts.addAll(Keys.prefixesOf(table));
                }
            }
            cuts.values().forEach(each -> cutMembers(each, indexStarts));
        }
        return keys;
    }

    /// A member is also cut at its end if other keys follow. Where a member follows, that one's start is the border.
    private void cutMembers(GroupCuts cut, NavigableSet<ByteSlice> indexStarts) {
        ColocationGroup group = cut.group();
        List<Member> owned = ownedMembers(group, session);
        for (Member member : owned) {
            keys.add(member.range().start());
        }
        for (Member member : owned) {
            int number = group.numberOf(member);
            ByteSlice end = Check.present(member.range().end(), "an index has an end");
            cut.values().stream()
                    .map(value -> group.keys().keyOf(number, value))
                    .filter(member.range()::contains)
                    .forEach(keys::add);
            ByteSlice next = indexStarts.ceiling(end);
            if (next != null && !keys.contains(next)) {
                keys.add(end);
            }
        }
    }

    /// Returns the members that the session's role may place, and raises a notice about the others.
    static List<Member> ownedMembers(ColocationGroup group, CatalogSession session) {
        List<Member> members = group.members();
        List<Member> owned =
                members.stream()
                        .filter(member -> session.principal().owns(Securable.of(member.table())))
                        .toList();
        if (owned.size() < members.size()) {
            session.notice(
                    "01000",
                    "skipping %d of the %d members of co-location group \"%s\", which belong to other roles"
                            .formatted(
                                    members.size() - owned.size(), members.size(), group.name()));
        }
        return owned;
    }
}
