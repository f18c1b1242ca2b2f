package io.quorate.tests.sim.slices;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyRange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A co-location group whose members are key prefixes. A key's value is the byte after its prefix.
public record PrefixGroup(List<KeySpan> members) implements Colocation {
    public static PlacementRules rules(String... prefixes) {
        List<KeySpan> members =
                Stream.of(prefixes)
                        .map(ByteSlice::utf8)
                        .sorted()
                        .map(prefix -> new KeySpan(prefix, KeyRange.prefix(prefix).end()))
                        .toList();
        return PlacementRules.of(List.of(new PrefixGroup(members)));
    }

    @Override
    public @Nullable ByteSlice valueOf(int member, ByteSlice key) {
        ByteSlice prefix = members.get(member).start();
        return key.startsWith(prefix) && key.length() > prefix.length()
                ? key.slice(prefix.length(), prefix.length() + 1)
                : null;
    }

    @Override
    public ByteSlice keyOf(int member, ByteSlice value) {
        return members.get(member).start().concat(value);
    }
}
