package io.quorate.sql.ddl.resolve;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The collations that descriptors record. Below cluster version 3 they record none: `"C"`, `"POSIX"` and `"default"`
/// are dropped, since they change no order, and the others are refused.
public final class ColumnCollations {
    private ColumnCollations() {}

    /// Of a column or domain; null for the default.
    ///
    /// @param made the user's type that it has, if any
    public static @Nullable Collation of(
            @Nullable QualifiedName written,
            SqlType type,
            @Nullable TypeDescriptor made,
            DdlSession session) {
        if (written == null) {
            return made instanceof TypeDescriptor.DomainType domain ? domain.collation() : null;
        }
        return Derivation.implicit(named(written, type, session)).result();
    }

    /// Of a COLLATE clause; null if there is nothing to record.
    public static @Nullable Collation named(
            QualifiedName written, SqlType type, DdlSession session) {
        Collation collation =
                CollationNames.resolveFor(
                        type, written, session.changes().known(), session.searchPath());
        if (session.changes().allowsCollations()) {
            return collation;
        }
        requireOlder(written);
        return null;
    }

    /// Of a column that holds the values of an expression; null for the default, and where none is determined.
    public static @Nullable Collation derived(
            Derivation derivation, SqlType type, DdlSession session) {
        return Collation.appliesTo(type) && session.changes().allowsCollations()
                ? derivation.result()
                : null;
    }

    /// What an attribute of a composite type records; null for nothing. Below cluster version 4 that is only a collation
    /// which changes its order, so that the catalog refuses the type.
    public static @Nullable Collation ofAttribute(
            @Nullable QualifiedName written, SqlType type, long domain, DdlSession session) {
        Collation own = written == null ? null : named(written, type, session);
        Collation ofDomain = DeclaredDomains.collationOf(domain, session.changes().known());
        return session.changes().allowsLocales()
                        || !Objects.equals(Collation.localeOf(own), Collation.localeOf(ofDomain))
                ? own
                : null;
    }

    /// The locale by which values sort; null for the order of code points.
    ///
    /// @param collation null for that of the type
    public static @Nullable IcuLocale localeOf(
            SqlType type, @Nullable Collation collation, DdlSession session) {
        return Collation.localeOf(Collations.effective(type, collation, session.changes().known()));
    }

    /// Raises a notice if an ICU locale stands in for one of the C library.
    public static void announce(@Nullable IcuLocale locale, DdlSession session) {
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

    /// Refuses a statement with a COLLATE clause that older nodes could not bind.
    ///
    /// @return the predefined collations of cluster version 4 that it names
    public static Set<Collation> requireStorable(Node statement, DdlSession session) {
        Set<Collation> seen = new LinkedHashSet<>();
        Trees.walk(
                statement,
                node -> {
                    QualifiedName name = clauseOf(node);
                    if (name == null) {
                        return;
                    }
                    if (!session.changes().allowsCollations()) {
                        requireOlder(name);
                    }
                    CollationDescriptor found =
                            CollationNames.find(
                                    name, session.changes().known(), session.searchPath());
                    if (found != null
                            && found.isPredefined()
                            && Collations.isExtended(found.collation())
                            && seen.add(found.collation())) {
                        if (!session.changes().allowsLocales()) {
                            throw ClusterFeature.LOCALES.refusal(
                                    "collation \"" + found.name() + "\"");
                        }
                    }
                });
        return seen;
    }

    private static @Nullable QualifiedName clauseOf(Node node) {
        return switch (node) {
            case Expression.Collate collate -> collate.collation();
            case TableExpression.ColumnType column -> column.collation();
            case TableStatement.ColumnDefinition column -> column.collation();
            case TableStatement.IndexElement element -> element.collation();
            case AlterAction.AlterType change -> change.collation();
            case ObjectStatement.CreateDomain domain -> domain.collation();
            default -> null;
        };
    }

    private static void requireOlder(QualifiedName written) {
        if (!Collations.isOlderName(written.last())) {
            throw ClusterFeature.COLLATIONS.refusal();
        }
    }
}
