package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The catalog as stored rows, for a restore, which replaces all of them at once. Its writes give the schema a version
/// without a note of changed keys, so every node reads the whole catalog again.
public final class CatalogImage {
    private static final KeyRange ALL = KeyRange.prefix(ByteSlice.utf8("m"));

    /// Release 0.1.0 locks and writes this key in each schema change.
    private static final ByteSlice TURN_KEY = ByteSlice.utf8("ml");

    /// The row of the first superuser.
    private static final ByteSlice SUPERUSER_KEY = CatalogRow.ROLES.key(10);

    private static final ByteSlice HOST_RULES_KEY =
            CatalogRow.SETTINGS.prefix().concat(ByteSlice.utf8(HostRules.SETTING));

    private CatalogImage() {}

    /// Whether users have created nothing. The initial databases and the first superuser may have been altered.
    public static boolean isEmpty(Transaction transaction) {
        Set<ByteSlice> builtIn = new TreeSet<>(Set.of(SUPERUSER_KEY));
        DatabaseDescriptor.INITIAL.forEach(
                each -> builtIn.add(CatalogRow.DATABASES.key(each.oid())));
        return objectKeys(transaction).stream()
                .allMatch(key -> builtIn.contains(key) || CatalogRow.SETTINGS.has(key));
    }

    /// Closes all databases of an [empty][#isEmpty] catalog to new connections, or opens those that were open at first.
    public static void allowConnections(
            CatalogStore store, Transaction transaction, boolean allowed) {
        Catalog catalog = store.load(transaction);
        for (DatabaseDescriptor initial : DatabaseDescriptor.INITIAL) {
            DatabaseDescriptor database = catalog.database(initial.oid());
            if (database != null) {
                transaction
                        .statement()
                        .put(
                                CatalogRow.DATABASES.key(database.oid()),
                                DatabaseCodec.write(
                                        database.withOptions(
                                                database.connectionLimit(),
                                                allowed && initial.allowsConnections(),
                                                database.isTemplate())));
            }
        }
        putVersion(
                transaction,
                catalog.version() + 1,
                VersionRow.decode(transaction.statement().get(CatalogStore.VERSION_KEY))
                        .clusterVersion());
    }

    /// Replaces the catalog by the rows of another cluster's, at a version above those of both. The first superuser keeps
    /// its password if it has one, and the cluster its host rules, so that a restore neither
    /// opens a cluster nor locks its operator out.
    public static void replace(
            CatalogStore store, Transaction transaction, Map<ByteSlice, ByteSlice> rows) {
        VersionRow source = VersionRow.decode(rows.get(CatalogStore.VERSION_KEY));
        long version = Math.max(store.version(transaction), source.schemaVersion());
        ByteSlice ownSuperuser = transaction.statement().get(SUPERUSER_KEY);
        ByteSlice ownRules = transaction.statement().get(HOST_RULES_KEY);
        objectKeys(transaction).forEach(transaction.statement()::delete);
        for (Map.Entry<ByteSlice, ByteSlice> row : rows.entrySet()) {
            if (isObject(row.getKey())) {
                transaction.statement().put(row.getKey(), row.getValue());
            }
        }
        if (ownRules != null && !HostRules.parse(ownRules.toUtf8()).rules().isEmpty()) {
            transaction.statement().put(HOST_RULES_KEY, ownRules);
        }
        ScramVerifier password =
                ownSuperuser == null ? null : RoleCodec.readRole(ownSuperuser).password();
        if (ownSuperuser != null && password != null) {
            RoleDescriptor superuser =
                    RoleCodec.readRole(rows.getOrDefault(SUPERUSER_KEY, ownSuperuser));
            transaction
                    .statement()
                    .put(SUPERUSER_KEY, RoleCodec.write(superuser.withPassword(password)));
        }
        putVersion(transaction, version + 1, source.clusterVersion());
    }

    /// Throws 0A000 if a backup's catalog was written at a later cluster version than the active one. A catalog from
    /// before cluster version 4 passes, and is left to [CatalogVersions].
    public static void requireReadable(Map<ByteSlice, ByteSlice> rows, int clusterVersion) {
        int written = VersionRow.decode(rows.get(CatalogStore.VERSION_KEY)).clusterVersion();
        if (written > clusterVersion) {
            throw ClusterFeature.refusal("this backup", written);
        }
    }

    /// The range that holds only the schema's version.
    public static KeyRange versionRange() {
        return new KeyRange(CatalogStore.VERSION_KEY, CatalogStore.VERSION_KEY.successor());
    }

    private static List<ByteSlice> objectKeys(Transaction transaction) {
        List<ByteSlice> keys = new ArrayList<>();
        try (Transaction.RowCursor rows = transaction.statement().scan(ALL, false, 0)) {
            for (RegionReply.KeyValue row = rows.next(); row != null; row = rows.next()) {
                if (isObject(row.key())) {
                    keys.add(row.key());
                }
            }
        }
        return keys;
    }

    private static boolean isObject(ByteSlice key) {
        return !key.equals(CatalogStore.VERSION_KEY)
                && !key.equals(TURN_KEY)
                && !key.equals(RemovalLog.KEY)
                && !key.equals(DestroyedStorage.KEY)
                && !CatalogRow.CHANGES.has(key);
    }

    private static void putVersion(Transaction transaction, long version, int clusterVersion) {
        transaction
                .statement()
                .put(CatalogStore.VERSION_KEY, new VersionRow(version, clusterVersion).encode());
    }
}
