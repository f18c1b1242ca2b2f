package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The definition of a subscription. Its position and its tables are stored outside the catalog, so a copy has neither.
///
/// @param connection as it was written, with its passwords
/// @param slot null for NONE
/// @param skipLsn the commit position of a transaction to skip; 0 for none
/// @param refreshes counts the changes of its tables, so that each changes the descriptor
/// @param isBinary only shown, as are the next two
public record Subscription(
        long oid,
        String name,
        String connection,
        List<String> publications,
        @Nullable String slot,
        boolean isEnabled,
        boolean disablesOnError,
        long skipLsn,
        long refreshes,
        boolean isBinary,
        boolean isStreaming,
        String synchronousCommit)
        implements CatalogObject {
    /// `pg_subscription`.
    static final long CLASS_OID = 6100;

    public static List<Subscription> allIn(SchemaObjects objects) {
        return objects.of(CatalogKind.SUBSCRIPTION).values().stream()
                .map(Subscription.class::cast)
                .toList();
    }

    public static @Nullable Subscription find(String name, Schema schema) {
        return allIn(schema.objects()).stream()
                .filter(each -> each.name.equals(name))
                .findAny()
                .orElse(null);
    }

    /// Throws UNDEFINED_OBJECT.
    public static Subscription require(String name, Schema schema) {
        Subscription found = find(name, schema);
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "subscription \"" + name + "\" does not exist");
        }
        return found;
    }

    public Subscription withEnabled(boolean enabled) {
        return RecordCopy.of(this).set(Subscription::isEnabled).to(enabled).build();
    }

    /// The form of a copied or restored subscription, which must leave the slot of its original alone.
    public Subscription detached() {
        return RecordCopy.of(withEnabled(false)).set(Subscription::slot).to(null).build();
    }

    @Override
    public Subscription renumbered(IdMap ids) {
        return RecordCopy.of(this).map(Subscription::oid, ids::id).build();
    }

    /// Leaves out the connection string.
    @Override
    public String toString() {
        return "subscription " + name;
    }
}
