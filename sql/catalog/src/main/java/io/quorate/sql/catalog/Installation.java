package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.RightsDescriptor;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What a database records of a registered extension. The extension therefore works without its
/// [ExtensionPackage], as in a database that was restored into another cluster.
///
/// @param requires the names of other extensions
/// @param dumped the tables and sequences whose contents `pg_dump` writes, by oid, each with its condition
/// @param initialRights the privileges that the scripts have granted or revoked on members
public record Installation(
        String version,
        boolean isRelocatable,
        List<String> requires,
        Map<Long, String> dumped,
        List<RightsDescriptor> initialRights) {
    public Installation {
        requires = List.copyOf(requires);
        dumped = Collections.unmodifiableMap(new LinkedHashMap<>(dumped));
        initialRights = List.copyOf(initialRights);
    }

    public Installation with(Map<Long, String> newDumped, List<RightsDescriptor> newRights) {
        return new Installation(version, isRelocatable, requires, newDumped, newRights);
    }

    Installation renumbered(IdMap ids) {
        Map<Long, String> copies = new LinkedHashMap<>();
        dumped.forEach((oid, condition) -> copies.put(ids.id(oid), condition));
        return with(
                copies,
                initialRights.stream()
                        .map(each ->
                                new RightsDescriptor(
                                        ids.id(each.object()), each.owner(), each.grants()))
                        .toList());
    }
}
