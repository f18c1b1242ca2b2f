package io.quorate.sql.ddl.resolve;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import java.util.Objects;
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

    /// An attribute of a composite type records no collation and has that of its domain: 0A000 if the clause asks for
    /// another order.
    public static void requireOnAttribute(
            QualifiedName written, SqlType type, long domain, DdlSession session) {
        Collation ofDomain = DeclaredDomains.collationOf(domain, session.changes().known());
        if (!Objects.equals(
                Collation.localeOf(named(written, type, session)), Collation.localeOf(ofDomain))) {
            throw DdlErrors.unsupported(
                    "COLLATE that changes the order of an attribute", written.position());
        }
    }

    /// Refuses a statement with an expression that the nodes of cluster version 2 could not bind.
    public static void requireStorable(Node statement, DdlSession session) {
        if (session.changes().allowsCollations()) {
            return;
        }
        Trees.walk(
                statement,
                node -> {
                    if (node instanceof Expression.Collate collate) {
                        requireOlder(collate.collation());
                    } else if (node instanceof TableExpression.ColumnType column
                            && column.collation() != null) {
                        requireOlder(column.collation());
                    }
                });
    }

    private static void requireOlder(QualifiedName written) {
        if (!Collations.isOlderName(written.last())) {
            throw ClusterFeature.COLLATIONS.refusal();
        }
    }
}
