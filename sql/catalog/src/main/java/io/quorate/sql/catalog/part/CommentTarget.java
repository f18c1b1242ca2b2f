package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;
import java.util.Comparator;

/// What a comment is about, as `pg_description` names it.
///
/// @param classOid the system catalog that lists the object: one of the constants here
/// @param subId the number of a column, 0 for the object itself
public record CommentTarget(long classOid, long objectOid, int subId)
        implements Comparable<CommentTarget> {
    /// `pg_class`.
    public static final long RELATION = 1259;

    /// `pg_constraint`.
    public static final long CONSTRAINT = 2606;

    /// `pg_namespace`.
    public static final long NAMESPACE = 2615;

    /// `pg_type`.
    public static final long TYPE = 1247;

    /// `pg_proc`.
    public static final long ROUTINE = 1255;

    /// `pg_trigger`.
    public static final long OPERATOR = 2617;

    public static final long CAST = 2605;
    public static final long TRIGGER = 2620;

    /// `pg_policy`.
    public static final long POLICY = 3256;

    /// `pg_collation`.
    public static final long COLLATION = 3456;

    /// `pg_extension`.
    public static final long EXTENSION = 3079;

    /// `pg_ts_config`.
    public static final long SEARCH_CONFIGURATION = 3602;

    /// `pg_publication`.
    public static final long PUBLICATION = 6104;

    /// `pg_database`.
    public static final long DATABASE = 1262;

    /// `pg_authid`.
    public static final long ROLE = 1260;

    /// The oid of the schema `public` that a database begins with.
    public static final long PUBLIC_SCHEMA = 2200;

    private static final Comparator<CommentTarget> ORDER =
            Comparator.comparingLong(CommentTarget::classOid)
                    .thenComparingLong(CommentTarget::objectOid)
                    .thenComparingInt(CommentTarget::subId);

    /// Whether such an object has a comment from the start. An empty stored one hides that.
    public boolean hasInitialComment() {
        return classOid == EXTENSION || (classOid == NAMESPACE && objectOid == PUBLIC_SCHEMA);
    }

    /// Whether the object is part of its database's descriptor. The statement that drops it removes the comment.
    public boolean isInDatabaseDescriptor() {
        return classOid == EXTENSION || classOid == SEARCH_CONFIGURATION || classOid == PUBLICATION;
    }

    /// Whether the object belongs to the cluster, not to a database.
    public boolean isShared() {
        return classOid == DATABASE || classOid == ROLE;
    }

    /// The object that a column belongs to; the same address for anything else.
    public CommentTarget whole() {
        return subId == 0 ? this : new CommentTarget(classOid, objectOid, 0);
    }

    /// Whether the other address is this one, or one of its columns.
    public boolean contains(CommentTarget other) {
        return equals(other) || equals(other.whole());
    }

    @Override
    public int compareTo(CommentTarget other) {
        return ORDER.compare(this, other);
    }

    public CommentTarget renumbered(IdMap ids) {
        return new CommentTarget(classOid, ids.id(objectOid), subId);
    }
}
