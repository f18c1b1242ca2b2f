package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.raftstore.internal.PlacementRules;
import java.util.List;
import java.util.stream.IntStream;

/// A co-location group whose keys are a byte for the table, a byte for the tenant and one for the row. Tables have even numbers
/// from 2; the odd ones are outside the group.
record Tenants(int tables) implements Colocation {
    static ByteSlice key(int member, int tenant) {
        return ByteSlice.of(2 + 2 * member, tenant, 1);
    }

    PlacementRules rules() {
        return PlacementRules.of(List.of(this));
    }

    List<ByteSlice> keysOf(int tenant) {
        return IntStream.range(0, tables).mapToObj(member -> key(member, tenant)).toList();
    }

    @Override
    public List<KeySpan> members() {
        return IntStream.range(0, tables)
                .mapToObj(i -> new KeySpan(ByteSlice.of(2 + 2 * i), ByteSlice.of(3 + 2 * i)))
                .toList();
    }

    @Override
    public ByteSlice valueOf(int member, ByteSlice key) {
        return key.length() < 2 ? null : key.slice(1, 2);
    }

    @Override
    public ByteSlice keyOf(int member, ByteSlice value) {
        return ByteSlice.of(2 + 2 * member).concat(value);
    }
}
