package io.quorate.sql.version;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.function.Consumer;
import java.util.function.LongToIntFunction;

/// Collects what a definition or plan uses, to find the first cluster version whose nodes all understand it.
public final class RequiredVersion {
    private int version;

    /// The first use that needs `version`.
    private String subject = "";

    /// Gives the first cluster version of a system view's row type by its oid, and 0 for other types.
    private LongToIntFunction rowTypeVersions = _ -> 0;

    private RequiredVersion() {}

    /// Whether the active cluster version has everything that `uses` adds.
    public static boolean isMet(int active, Consumer<RequiredVersion> uses) {
        return collect(active, uses).version <= active;
    }

    /// Throws 0A000 unless the active cluster version has everything that `uses` adds.
    public static void check(int active, Consumer<RequiredVersion> uses) {
        RequiredVersion required = collect(active, uses);
        if (required.version > active) {
            throw ClusterFeature.refusal(required.subject, required.version);
        }
    }

    /// Skips the search at the newest version, which has everything.
    private static RequiredVersion collect(int active, Consumer<RequiredVersion> uses) {
        RequiredVersion required = new RequiredVersion();
        if (active < VersionRange.SUPPORTED.newest()) {
            uses.accept(required);
        }
        return required;
    }

    /// @param what names the use in an error
    public void add(int since, String what) {
        if (since > version) {
            version = since;
            subject = what;
        }
    }

    public void add(BuiltIn kind, long oid, String name) {
        add(kind.since(oid), kind.noun() + " " + name);
    }

    /// Lets the types that are added from now on count with the system views whose row types they are.
    public void includeRowTypes(LongToIntFunction versions) {
        rowTypeVersions = versions;
    }

    /// Adds a type that may be the row type of a system view, or an array of one.
    public void addRowType(long oid) {
        add(rowTypeVersions.applyAsInt(oid), "the row type of this system view");
    }

    /// Adds a type with its elements and fields.
    public void add(SqlType type) {
        SqlType element = type.element();
        if (element != null) {
            add(element);
        }
        if (type.hasKnownFields()) {
            type.fields().forEach(field -> add(field.type()));
        }
        addRowType(type.oid());
        if (Types.byOid(type.oid()) != null) {
            add(BuiltIn.TYPE, type.oid(), type.name());
        }
    }
}
