package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A row-level security policy of a table. Each condition is stored as `SELECT true FROM table WHERE condition`, so it
/// follows renamed tables and columns as a view does.
///
/// @param roles to whose members it applies; [RightsDescriptor#PUBLIC] for all
/// @param using for the rows that are there; null if it has none
/// @param check for new rows; null if it has none
public record PolicyDescriptor(
        long oid,
        String name,
        Command command,
        boolean isPermissive,
        List<Long> roles,
        @Nullable StoredQuery using,
        @Nullable StoredQuery check) {
    public PolicyDescriptor {
        roles = List.copyOf(roles);
    }

    /// The order is that of the stored numbers.
    public enum Command {
        ALL,
        SELECT,
        INSERT,
        UPDATE,
        DELETE
    }

    public boolean isFor(Command wanted) {
        return command == Command.ALL || command == wanted;
    }

    public List<StoredQuery> conditions() {
        return Stream.of(using, check).filter(Objects::nonNull).toList();
    }

    public PolicyDescriptor withName(String newName) {
        return new PolicyDescriptor(oid, newName, command, isPermissive, roles, using, check);
    }

    public PolicyDescriptor withRoles(List<Long> newRoles) {
        return new PolicyDescriptor(oid, name, command, isPermissive, newRoles, using, check);
    }

    public PolicyDescriptor withConditions(
            @Nullable StoredQuery newUsing, @Nullable StoredQuery newCheck) {
        return new PolicyDescriptor(oid, name, command, isPermissive, roles, newUsing, newCheck);
    }

    public PolicyDescriptor mapConditions(UnaryOperator<StoredQuery> mapping) {
        return withConditions(
                using == null ? null : mapping.apply(using),
                check == null ? null : mapping.apply(check));
    }

    public PolicyDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(PolicyDescriptor::oid, ids::id)
                .map(PolicyDescriptor::using, old -> old.renumbered(ids))
                .map(PolicyDescriptor::check, old -> old.renumbered(ids))
                .build();
    }
}
