package io.quorate.sql.ddl.parameter;

import static io.quorate.sql.ddl.parameter.ParameterOwner.BLOOM;
import static io.quorate.sql.ddl.parameter.ParameterOwner.BRIN;
import static io.quorate.sql.ddl.parameter.ParameterOwner.BTREE;
import static io.quorate.sql.ddl.parameter.ParameterOwner.GIN;
import static io.quorate.sql.ddl.parameter.ParameterOwner.GIST;
import static io.quorate.sql.ddl.parameter.ParameterOwner.HASH;
import static io.quorate.sql.ddl.parameter.ParameterOwner.HNSW;
import static io.quorate.sql.ddl.parameter.ParameterOwner.IVFFLAT;
import static io.quorate.sql.ddl.parameter.ParameterOwner.NEW_TABLE;
import static io.quorate.sql.ddl.parameter.ParameterOwner.OPERATOR_CLASS;
import static io.quorate.sql.ddl.parameter.ParameterOwner.PARTITIONED;
import static io.quorate.sql.ddl.parameter.ParameterOwner.TABLE;
import static io.quorate.sql.ddl.parameter.ParameterOwner.TOAST;
import static io.quorate.sql.ddl.parameter.ParameterOwner.VIEW;
import static io.quorate.sql.ddl.parameter.ParameterValues.bool;
import static io.quorate.sql.ddl.parameter.ParameterValues.integer;
import static io.quorate.sql.ddl.parameter.ParameterValues.none;
import static io.quorate.sql.ddl.parameter.ParameterValues.oneOf;
import static io.quorate.sql.ddl.parameter.ParameterValues.real;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.CheckOption;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.region.PlacementOptions;
import io.quorate.sql.ddl.region.TableReplicas;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.row.Buckets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A storage parameter. [#ALL] is the table of them, for CREATE, SET and RESET.
///
/// @param owners the kinds of object that take it
/// @param lock what SET and RESET take on the table or view
record StorageParameter(
        String name,
        Set<ParameterOwner> owners,
        ParameterValues values,
        DdlLock lock,
        Setter setter) {
    /// Says where a parameter's value is stored. A function gets the value's normal form, or null
    /// for RESET.
    sealed interface Setter {}

    enum Stored implements Setter {
        /// A hint, which tunes structures that only PostgreSQL has. It raises a notice, and is
        /// kept as it was written, so that catalogs and dumps show it.
        AS_HINT,

        /// A hint that is not kept, because PostgreSQL 15 would refuse it in a dump.
        NOWHERE,

        /// An option of a vector index or an operator class.
        AS_OPTION,

        /// The buckets of an index, or of a table's hidden row ids. A change rebuilds the index.
        AS_BUCKETS
    }

    /// @param isCopied whether SET and RESET also change the partitions, which otherwise look the
    ///     value up in their parents
    record InTable(
            boolean isCopied, BiFunction<TableDescriptor, @Nullable String, TableDescriptor> set)
            implements Setter {}

    record InView(BiFunction<ViewDescriptor, @Nullable String, ViewDescriptor> set)
            implements Setter {}

    private static final int ANY = Integer.MAX_VALUE;
    private static final int AGE_MAX = 2_000_000_000;
    private static final String ON_OFF_AUTO = "\"on\", \"off\", and \"auto\"";
    private static final Set<ParameterOwner> TABLES = Set.of(TABLE, PARTITIONED);

    /// The most columns of a `bloom` index, each of which has a parameter.
    private static final int BLOOM_COLUMNS_MAX = 32;

    static final List<StorageParameter> ALL =
            withBloomColumns(
                    hint("fillfactor", integer(10, 100), TABLE, BTREE, HASH, GIST),
                    hint("deduplicate_items", bool(), BTREE),
                    hint("buffering", oneOf("on|off|auto", ON_OFF_AUTO), GIST),
                    hint("fastupdate", bool(), GIN),
                    hint("gin_pending_list_limit", integer(64, ANY), GIN),
                    hint("parallel_workers", integer(0, 1_024), TABLE),
                    hint("toast_tuple_target", integer(128, 8_160), TABLE),
                    hint("user_catalog_table", bool(), TABLE),
                    hint("autovacuum_analyze_scale_factor", real(100), TABLE),
                    hint("autovacuum_analyze_threshold", integer(0, ANY), TABLE),
                    vacuum("autovacuum_enabled", bool()),
                    vacuum("autovacuum_freeze_max_age", integer(100_000, AGE_MAX)),
                    vacuum("autovacuum_freeze_min_age", integer(0, AGE_MAX / 2)),
                    vacuum("autovacuum_freeze_table_age", integer(0, AGE_MAX)),
                    vacuum("autovacuum_multixact_freeze_max_age", integer(10_000, AGE_MAX)),
                    vacuum("autovacuum_multixact_freeze_min_age", integer(0, AGE_MAX / 2)),
                    vacuum("autovacuum_multixact_freeze_table_age", integer(0, AGE_MAX)),
                    vacuum("autovacuum_vacuum_cost_delay", real(100)),
                    vacuum("autovacuum_vacuum_cost_limit", integer(1, 10_000)),
                    vacuum("autovacuum_vacuum_insert_scale_factor", real(100)),
                    vacuum("autovacuum_vacuum_insert_threshold", integer(-1, ANY)),
                    vacuum("autovacuum_vacuum_scale_factor", real(100)),
                    vacuum("autovacuum_vacuum_threshold", integer(0, ANY)),
                    vacuum("log_autovacuum_min_duration", integer(-1, ANY)),
                    vacuum(
                            "vacuum_index_cleanup",
                            oneOf("on|off|auto|true|false|yes|no|1|0", ON_OFF_AUTO)),
                    vacuum("vacuum_truncate", bool()),
                    unkept("autovacuum_vacuum_max_threshold", integer(-1, ANY), TABLE, TOAST),
                    unkept("vacuum_max_eager_freeze_failure_rate", real(1), TABLE, TOAST),
                    hint("autosummarize", bool(), BRIN),
                    hint("pages_per_range", integer(1, 131_072), BRIN),
                    hint("length", integer(1, 4_096), BLOOM),
                    option("m", integer(2, 100), HNSW),
                    option("ef_construction", integer(4, 1_000), HNSW),
                    option("lists", integer(1, 32_768), IVFFLAT),
                    option("siglen", integer(1, 2_024), OPERATOR_CLASS),
                    option("numranges", integer(1, 252), ParameterOwner.RANGES_CLASS),
                    ofView(
                            "check_option",
                            oneOf("local|cascaded", "\"local\" and \"cascaded\""),
                            ViewDescriptor::checkOption,
                            StorageParameter::checkOption),
                    ofView(
                            "security_barrier",
                            bool(),
                            ViewDescriptor::isSecurityBarrier,
                            Boolean::valueOf),
                    ofView(
                            "security_invoker",
                            bool(),
                            ViewDescriptor::isSecurityInvoker,
                            Boolean::valueOf),
                    placement(
                            TablePlacement.COLOCATE,
                            bool(),
                            TablePlacement::colocate,
                            value -> value == null ? null : Boolean.valueOf(value)),
                    placement(
                            TablePlacement.COLOCATION_GROUP,
                            PlacementOptions::parseName,
                            TablePlacement::colocationGroup,
                            value -> value),
                    placement(
                            TablePlacement.LEADER_ZONE,
                            PlacementOptions::parseName,
                            TablePlacement::leaderZone,
                            value -> value),
                    placement(
                            TablePlacement.REPLICA_ZONES,
                            PlacementOptions::parseZones,
                            TablePlacement::replicaZones,
                            value -> value),
                    new StorageParameter(
                            TablePlacement.REPLICAS,
                            TABLES,
                            TableReplicas::parse,
                            DdlLock.ALTER,
                            new InTable(true, TableReplicas::set)),
                    new StorageParameter(
                            "reference",
                            TABLES,
                            bool(),
                            DdlLock.ALTER,
                            new InTable(true, StorageParameter::setReference)),
                    new StorageParameter(
                            "hash_buckets",
                            Set.of(
                                    TABLE,
                                    PARTITIONED,
                                    BTREE,
                                    HASH,
                                    BRIN,
                                    BLOOM,
                                    GIST,
                                    GIN,
                                    HNSW,
                                    IVFFLAT),
                            integer(Buckets.COUNT_MIN, Buckets.COUNT_MAX),
                            DdlLock.ALTER,
                            Stored.AS_BUCKETS),
                    new StorageParameter(
                            UpgradeFindings.NAME,
                            TABLES,
                            none(),
                            DdlLock.ONLINE,
                            new InTable(true, (table, _) -> UpgradeFindings.dismissed(table))),
                    new StorageParameter(
                            "oids",
                            Set.of(NEW_TABLE),
                            bool(),
                            DdlLock.ONLINE,
                            new InTable(false, StorageParameter::refuseOids)));

    private static List<StorageParameter> withBloomColumns(StorageParameter... others) {
        return Stream.concat(
                        Stream.of(others),
                        IntStream.rangeClosed(1, BLOOM_COLUMNS_MAX)
                                .mapToObj(column -> hint("col" + column, integer(1, 4_095), BLOOM)))
                .toList();
    }

    private static StorageParameter hint(
            String name, ParameterValues values, ParameterOwner... owners) {
        return new StorageParameter(name, Set.of(owners), values, DdlLock.ONLINE, Stored.AS_HINT);
    }

    private static StorageParameter vacuum(String name, ParameterValues values) {
        return hint(name, values, TABLE, TOAST);
    }

    private static StorageParameter unkept(
            String name, ParameterValues values, ParameterOwner... owners) {
        return new StorageParameter(name, Set.of(owners), values, DdlLock.ONLINE, Stored.NOWHERE);
    }

    private static StorageParameter option(
            String name, ParameterValues values, ParameterOwner owner) {
        return new StorageParameter(name, Set.of(owner), values, DdlLock.ALTER, Stored.AS_OPTION);
    }

    private static <T> StorageParameter ofView(
            String name,
            ParameterValues values,
            RecordCopy.Accessor<ViewDescriptor, T> field,
            Function<@Nullable String, @Nullable T> convert) {
        InView setter =
                new InView((view, value) ->
                        RecordCopy.of(view).set(field).to(convert.apply(value)).build());
        return new StorageParameter(name, Set.of(VIEW), values, DdlLock.MAY_ALTER, setter);
    }

    private static <T> StorageParameter placement(
            String name,
            ParameterValues values,
            RecordCopy.Accessor<TablePlacement, T> field,
            Function<@Nullable String, @Nullable T> convert) {
        BiFunction<TableDescriptor, @Nullable String, TableDescriptor> set =
                (table, value) -> {
                    TablePlacement placement =
                            RecordCopy.of(table.placement())
                                    .set(field)
                                    .to(convert.apply(value))
                                    .build();
                    return table.change().placement(placement).build();
                };
        return new StorageParameter(name, TABLES, values, DdlLock.ALTER, new InTable(false, set));
    }

    private static CheckOption checkOption(@Nullable String value) {
        return value == null
                ? CheckOption.NONE
                : CheckOption.valueOf(value.toUpperCase(Locale.ROOT));
    }

    private static TableDescriptor setReference(TableDescriptor table, @Nullable String value) {
        boolean isReference = Boolean.parseBoolean(value);
        if (isReference && (table.isPartitioned() || Schema.isTemporary(table.schema()))) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "a %s table cannot be a reference table"
                            .formatted(table.isPartitioned() ? "partitioned" : "temporary"));
        }
        return table.change().reference(isReference).build();
    }

    /// Accepts only `oids = false`, which old dumps have.
    private static TableDescriptor refuseOids(TableDescriptor table, @Nullable String value) {
        if (Boolean.parseBoolean(value)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "tables declared WITH OIDS are not supported");
        }
        return table;
    }
}
