package io.quorate.sql.ddl.resolve;

import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.Collated;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The collations that descriptors record.
public final class ColumnCollations {
    private ColumnCollations() {}

    /// Of a column or domain; null for the default.
    ///
    /// @param made the user's type that it has, if any
    public static @Nullable Collation of(
            @Nullable QualifiedName written,
            SqlType type,
            @Nullable TypeDescriptor made,
            CatalogSession session) {
        if (written == null) {
            return made instanceof TypeDescriptor.DomainType domain ? domain.collation() : null;
        }
        return Derivation.implicit(named(written, type, session)).result();
    }

    /// Of a COLLATE clause; null if there is nothing to record.
    public static @Nullable Collation named(
            @Nullable QualifiedName written, SqlType type, CatalogSession session) {
        return written == null
                ? null
                : CollationNames.resolveFor(
                        type, written, session.changes().known(), session.searchPath());
    }

    /// Of a column that holds the values of an expression; null for the default, and where none is determined.
    public static @Nullable Collation derived(
            Derivation derivation, SqlType type, CatalogSession session) {
        return Collation.appliesTo(type) ? derivation.result() : null;
    }

    /// The locale by which values sort; null for the order of code points.
    ///
    /// @param collation null for that of the type
    public static @Nullable IcuLocale localeOf(
            SqlType type, @Nullable Collation collation, CatalogSession session) {
        return Collation.localeOf(Collations.effective(type, collation, session.changes().known()));
    }

    /// Raises a notice if an ICU locale stands in for one of the C library.
    public static void announce(@Nullable IcuLocale locale, CatalogSession session) {
        if (locale != null && locale.isLibc()) {
            session.notice(
                    "00000",
                    "using ICU locale \"%s\" for \"%s\": %s may sort differently"
                            .formatted(
                                    locale.tag(),
                                    locale.name(),
                                    locale.followsGlibc()
                                            ? "some characters beyond ASCII"
                                            : "spaces, punctuation and symbols"));
        }
    }

    /// The predefined [extended][Collations#isExtended] collations that a statement names.
    public static Set<Collation> extendedIn(Node statement, CatalogSession session) {
        Set<Collation> seen = new LinkedHashSet<>();
        Trees.walk(
                statement,
                node -> {
                    QualifiedName name = node instanceof Collated each ? each.collation() : null;
                    if (name == null) {
                        return;
                    }
                    CollationDescriptor found =
                            CollationNames.find(
                                    name, session.changes().known(), session.searchPath());
                    if (found != null
                            && found.isPredefined()
                            && Collations.isExtended(found.collation())) {
                        seen.add(found.collation());
                    }
                });
        return seen;
    }
}
