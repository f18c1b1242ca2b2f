package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionStatus;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.store.DatabaseRanges;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.system.view.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `pg_table_size` and its kin, as [RegionStatus#bytes] counts. Null for an oid that is no relation, and where no
/// replica of some region answers.
public record RelationSizes(RegionClient regions, Schema schema, Principal reader) {
    private static final Set<String> FUNCTIONS =
            Set.of(
                    "pg_relation_size",
                    "pg_table_size",
                    "pg_indexes_size",
                    "pg_total_relation_size",
                    "pg_database_size_name",
                    "pg_database_size_oid",
                    "pg_tablespace_size_name",
                    "pg_tablespace_size_oid");

    /// @param function by the name of its implementation
    public static boolean answers(String function) {
        return FUNCTIONS.contains(function);
    }

    public @Nullable Long call(String function, @Nullable Object[] arguments) {
        Object first = Check.present(arguments[0], "size functions are strict");
        return switch (function) {
            case "pg_relation_size" ->
                    ofRelation(
                            (Long) first,
                            arguments.length == 1 || isMainFork(String.valueOf(arguments[1])),
                            false);
            case "pg_table_size" -> ofRelation((Long) first, true, false);
            case "pg_indexes_size" -> ofRelation((Long) first, false, true);
            case "pg_total_relation_size" -> ofRelation((Long) first, true, true);
            case "pg_database_size_name", "pg_database_size_oid" -> ofDatabase(first);
            default -> ofTablespace(first);
        };
    }

    /// A table's rows are in its primary index, and are counted once.
    private @Nullable Long ofRelation(long oid, boolean own, boolean indexes) {
        if (oid == LargeObject.CLASS_OID && own) {
            return sum(List.of(KeyRange.prefix(Keys.ofLargeObjects(schema.databaseOid()))));
        }
        TableDescriptor table = schema.table(oid);
        if (table != null) {
            return ofTable(table, own, indexes);
        }
        for (TableDescriptor owner : schema.tables()) {
            IndexDescriptor index = owner.index(oid);
            if (index != null) {
                return sum(
                        IndexRecords.withRecords(
                                        owner, own && !index.primary() ? List.of(index) : List.of())
                                .stream()
                                .map(each -> Keys.ofIndex(owner, each))
                                .toList());
            }
        }
        boolean exists =
                schema.relation(oid) != null
                        || schema.sequence(oid) != null
                        || schema.systemViews().stream().anyMatch(view -> view.oid() == oid);
        return exists ? 0L : null;
    }

    public @Nullable Long ofTable(TableDescriptor table, boolean own, boolean indexes) {
        return sum(
                IndexRecords.storedIndexes(table).stream()
                        .filter(index -> index.primary() ? own : indexes)
                        .map(index -> Keys.ofIndex(table, index))
                        .toList());
    }

    private @Nullable Long ofDatabase(Object nameOrOid) {
        Catalog catalog = schema.catalog();
        DatabaseDescriptor database =
                nameOrOid instanceof String name
                        ? catalog.requireDatabase(name)
                        : catalog.database((Long) nameOrOid);
        if (database == null) {
            return null;
        }
        if (!reader.hasPrivilegesOf(RoleDirectory.READ_ALL_STATS)) {
            reader.require(Right.CONNECT, Securable.of(database));
        }
        List<KeyRange> ranges = new ArrayList<>(DatabaseRanges.of(database.oid()));
        ranges.add(KeyRange.prefix(Keys.ofLargeObjects(database.oid())));
        catalog.objects(database.oid())
                .tables()
                .values()
                .forEach(table -> ranges.addAll(Keys.ofTable(table)));
        return sum(ranges);
    }

    private @Nullable Long ofTablespace(Object nameOrOid) {
        if (nameOrOid.equals("pg_default") || nameOrOid.equals(Oids.DEFAULT_TABLESPACE)) {
            return sum(List.of(KeyRange.ALL));
        }
        if (nameOrOid.equals("pg_global") || nameOrOid.equals(Oids.GLOBAL_TABLESPACE)) {
            return 0L;
        }
        if (nameOrOid instanceof String name) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "tablespace \"" + name + "\" does not exist");
        }
        return null;
    }

    private static boolean isMainFork(String fork) {
        if (!List.of("main", "fsm", "vm", "init").contains(fork)) {
            throw new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, "invalid fork name")
                    .withHint("Valid fork names are \"main\", \"fsm\", \"vm\", and \"init\".");
        }
        return fork.equals("main");
    }

    private @Nullable Long sum(List<KeyRange> ranges) {
        long total = 0;
        for (KeyRange range : ranges) {
            for (RegionStatus region : regions.describe(range)) {
                Long bytes = region.bytes();
                if (bytes == null) {
                    return null;
                }
                total += bytes;
            }
        }
        return total;
    }
}
