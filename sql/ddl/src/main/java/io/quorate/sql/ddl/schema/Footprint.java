package io.quorate.sql.ddl.schema;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// What a change of the catalog touches. Two changes whose footprints do not conflict give the same
/// valid catalog in either order. A transaction locks its footprint, and compares it with the footprints
/// of the changes that others commit, which also catches a lost lock.
///
/// @param exclusive the catalog rows that it writes, the names that it takes, and the objects that it
///     removes or alters under their dependents
/// @param shared the objects that it begins to depend on
/// @param tables the oids of the tables among `shared`
/// @param escalated fewer locks that exclude what `exclusive` would, since every change of a database's objects shares that
///     database: the databases whose objects it changes, the schemas that it changes, and what `exclusive` has outside them.
///     Empty if there is no such database
record Footprint(
        SortedSet<String> exclusive,
        SortedSet<String> shared,
        SortedSet<Long> tables,
        SortedSet<String> escalated) {
    /// A node has 100,000 locks for all its sessions.
    private static final int EXCLUSIVE_LOCKS_MAX = 10_000;

    Footprint() {
        this(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    SortedSet<String> exclusiveLocks() {
        return exclusive.size() > EXCLUSIVE_LOCKS_MAX && !escalated.isEmpty()
                ? escalated
                : exclusive;
    }

    /// The resource that stands for a descriptor.
    static String row(String kind, long scope, Object key) {
        return kind + " " + key + (scope == 0 ? "" : " of database " + scope);
    }

    /// The resource that dependents of an object share.
    static String object(long oid) {
        return "object " + oid;
    }

    /// The resource that stands for the fields of a composite or row type.
    static String fields(long oid) {
        return "fields " + oid;
    }

    boolean conflictsWith(Footprint other) {
        return !Collections.disjoint(exclusive, other.exclusive)
                || !Collections.disjoint(exclusive, other.shared)
                || !Collections.disjoint(shared, other.exclusive);
    }
}
