package io.quorate.sql.catalog.part;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row-level security of a table.
///
/// @param isEnabled whether the policies apply. Without any, no row is then visible
/// @param isForced whether they apply to the table's owner too
/// @param policies by name, the order in which restrictive ones are checked
public record RowSecurity(boolean isEnabled, boolean isForced, List<PolicyDescriptor> policies) {
    public static final RowSecurity NONE = new RowSecurity(false, false, List.of());

    public RowSecurity {
        policies = List.copyOf(policies);
    }

    public @Nullable PolicyDescriptor policy(String name) {
        return policies.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
    }

    /// With `policy` in place of the one that has its oid, if any.
    public RowSecurity with(PolicyDescriptor policy) {
        List<PolicyDescriptor> all = new ArrayList<>(without(policy.oid()).policies);
        all.add(policy);
        all.sort(Comparator.comparing(each -> ByteSlice.utf8(each.name())));
        return new RowSecurity(isEnabled, isForced, all);
    }

    public RowSecurity without(long policyOid) {
        return new RowSecurity(
                isEnabled,
                isForced,
                policies.stream().filter(each -> each.oid() != policyOid).toList());
    }

    /// In the order in which they were created, which is that of messages.
    public List<PolicyDescriptor> policiesByOid() {
        return policies.size() < 2
                ? policies
                : policies.stream()
                        .sorted(Comparator.comparingLong(PolicyDescriptor::oid))
                        .toList();
    }

    public RowSecurity renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .mapEach(RowSecurity::policies, each -> each.renumbered(ids))
                .build();
    }
}
