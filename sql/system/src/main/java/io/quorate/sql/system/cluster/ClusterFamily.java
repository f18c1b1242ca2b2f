package io.quorate.sql.system.cluster;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.OpenCursor;
import io.quorate.sql.catalog.SystemView.PreparedStatement;
import io.quorate.sql.catalog.SystemView.Setting;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.statistics.ClusterActivity;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.parse.source.PasswordText;
import io.quorate.sql.placement.StorageClaim;
import io.quorate.sql.system.pgcatalog.CollationFamily;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.RoleFamily;
import io.quorate.sql.system.view.CatalogListing;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What stands above tables: schemas, databases, extensions, tablespaces, languages, settings.
public final class ClusterFamily {
    private static final long PLPGSQL_CALL_HANDLER = 13_560;
    private static final long PLPGSQL_INLINE_HANDLER = 13_561;

    /// The oid of each language's validator, as `support-functions.tsv` lists it.
    private static final Map<String, Long> VALIDATORS =
            Map.of("internal", 2_246L, "c", 2_247L, "sql", 2_248L, "plpgsql", 13_562L);

    /// PostgreSQL's number of UTF8.
    private static final long UTF8 = 6;

    public void register(Contents contents, PostgresVersion version) {
        contents.ofListing("pg_namespace", this::namespaces);
        contents.ofSchema(PG_CATALOG, "pg_database", this::databases);
        contents.ofSchema(PG_CATALOG, "pg_db_role_setting", ClusterFamily::databaseSettings);
        contents.ofSchema(PG_CATALOG, "pg_shdescription", ClusterFamily::sharedComments);
        ExtensionFamily.register(contents);
        contents.ofSchema(PG_CATALOG, "pg_tablespace", (schema, rows) -> tablespaces(rows));
        contents.ofSchema(PG_CATALOG, "pg_language", (schema, rows) -> languages(rows));
        contents.ofSession(PG_CATALOG, "pg_settings", ClusterFamily::settings);
        contents.ofSession(PG_CATALOG, "pg_file_settings", ClusterFamily::systemSettings);
        contents.ofSession(PG_CATALOG, "pg_prepared_statements", ClusterFamily::preparedStatements);
        contents.ofSession(PG_CATALOG, "pg_cursors", ClusterFamily::cursors);

        contents.ofSession(PG_CATALOG, "pg_stat_activity", ClusterFamily::sessions);
        contents.ofSession(PG_CATALOG, "pg_stat_progress_create_index", ClusterFamily::indexBuilds);
        if (version.major() >= PostgresVersion.V18.major()) {
            contents.ofSchema(PG_CATALOG, "pg_wait_events", (_, rows) -> waitEvents(rows));
        }
    }

    private void namespaces(CatalogListing listing, RowSet rows) {
        Schema schema = listing.schema();
        Oids.listedSchemas(listing, rows.subjects())
                .forEach((name, oid) ->
                        rows.row()
                                .set("oid", oid)
                                .set("nspname", name)
                                .set("nspowner", RoleFamily.owner(schema, oid))
                                .set("nspacl", RoleFamily.rights(schema, oid, 0)));
    }

    private void databases(Schema schema, RowSet rows) {
        for (DatabaseDescriptor database : schema.catalog().databases()) {
            rows.row()
                    .set("oid", database.oid())
                    .set("datname", database.name())
                    .set("datdba", RoleFamily.owner(schema, database.oid()))
                    .set("encoding", UTF8)
                    .set("datlocprovider", database.locale().icuName() == null ? "c" : "i")
                    .set("datistemplate", database.isTemplate())
                    .set("datallowconn", database.allowsConnections())
                    .set("datconnlimit", database.connectionLimit())
                    .set("dattablespace", Oids.DEFAULT_TABLESPACE)
                    .set("datcollate", database.locale().collate())
                    .set("datctype", database.locale().ctype())
                    .set("daticulocale", database.locale().icuName())
                    .set("datlocale", CollationFamily.withoutRules(database.locale().icuName()))
                    .set("daticurules", CollationFamily.rulesOf(database.locale().icuName()))
                    .set(
                            "datcollversion",
                            database.locale().locale() == null ? null : IcuLocale.VERSION)
                    .set("datacl", RoleFamily.rights(schema, database.oid(), 0));
        }
    }

    private static void databaseSettings(Schema schema, RowSet rows) {
        RoleFamily.settings(schema, rows);
        settingsOfAllRoles(0, ClusterDefaults.ALL_ROLES.in(schema.catalog().settings()), rows);
        for (DatabaseDescriptor database : schema.catalog().databases()) {
            settingsOfAllRoles(database.oid(), database.settings(), rows);
        }
    }

    /// @param database 0 for all
    private static void settingsOfAllRoles(long database, Map<String, String> values, RowSet rows) {
        List<String> settings =
                values.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .toList();
        if (!settings.isEmpty()) {
            rows.row()
                    .set("setdatabase", database)
                    .set("setrole", 0)
                    .set("setconfig", SqlArray.of(SqlType.TEXT, settings));
        }
    }

    /// Lists what ALTER SYSTEM has set. Every role sees the defaults of sessions, which apply to it.
    private static void systemSettings(SystemContext context, RowSet rows) {
        Principal reader = Principal.of(context);
        boolean readsAll = reader.hasPrivilegesOf(RoleDirectory.READ_ALL_SETTINGS);
        int number = 0;
        for (Map.Entry<String, String> each : context.schema().catalog().settings().entrySet()) {
            String key = each.getKey();
            boolean isOfCluster = !ClusterDefaults.isKey(key) && !StorageClaim.isKey(key);
            if (ClusterDefaults.SYSTEM.has(key) || (readsAll && isOfCluster)) {
                rows.row()
                        .set("seqno", ++number)
                        .set("name", ClusterDefaults.nameOf(key))
                        .set("setting", each.getValue())
                        .set("applied", true);
            }
        }
    }

    private static void sharedComments(Schema schema, RowSet rows) {
        schema.catalog()
                .shared()
                .comments()
                .forEach((target, text) ->
                        rows.row()
                                .set("objoid", target.objectOid())
                                .set("classoid", target.classOid())
                                .set("description", text));
    }

    private static void tablespaces(RowSet rows) {
        tablespace(rows, Oids.DEFAULT_TABLESPACE, "pg_default");
        tablespace(rows, 1664, "pg_global");
    }

    private static void tablespace(RowSet rows, long oid, String name) {
        rows.row().set("oid", oid).set("spcname", name).set("spcowner", Oids.SUPERUSER);
    }

    private static void languages(RowSet rows) {
        new TreeMap<>(Oids.LANGUAGES)
                .forEach((oid, name) -> language(rows, oid, name, oid >= Oids.SQL_LANGUAGE));
    }

    private static void language(RowSet rows, long oid, String name, boolean trusted) {
        boolean isProcedural = oid == Oids.PLPGSQL_LANGUAGE;
        rows.row()
                .set("oid", oid)
                .set("lanname", name)
                .set("lanispl", isProcedural)
                .set("lanplcallfoid", isProcedural ? PLPGSQL_CALL_HANDLER : 0)
                .set("laninline", isProcedural ? PLPGSQL_INLINE_HANDLER : 0)
                .set("lanvalidator", VALIDATORS.get(name))
                .set("lanowner", Oids.SUPERUSER)
                .set("lanpltrusted", trusted);
    }

    private static void sessions(SystemContext context, RowSet rows) {
        Principal reader = Principal.of(context);
        ClusterActivity activity = context.activity().get();
        LockListing locks = activity.locks();
        Map<Integer, String> lockWaits = LockFamily.waits(locks);
        Map<Integer, Long> xids = LockFamily.xids(locks);
        for (SessionActivity session : activity.sessions()) {
            RoleDescriptor user = RoleDirectory.find(reader.schema(), session.user());
            DatabaseDescriptor database = context.schema().catalog().database(session.database());
            RowSet.Row row =
                    rows.row()
                            .set("datid", session.database())
                            .set("datname", database == null ? null : database.name())
                            .set("pid", session.processId())
                            .set("usesysid", user == null ? null : (Long) user.oid())
                            .set("usename", session.user())
                            .set("backend_xid", xids.get(session.processId()))
                            .set("application_name", session.application());
            if (!reader.mayObserve(session.user())) {
                row.set("query", "<insufficient privilege>");
                continue;
            }
            row.set("backend_start", session.startMicros())
                    .set("state_change", session.changeMicros())
                    .set("state", session.state().toString())
                    .set("query", session.query())
                    .set("backend_type", session.isWalSender() ? "walsender" : "client backend");
            if (session.address() != null) {
                row.set(
                                "client_addr",
                                TypeText.decode(
                                        NetworkTypes.INET,
                                        session.address(),
                                        SessionFormat.DEFAULT))
                        .set("client_port", session.port());
            }
            if (session.transactionMicros() != 0) {
                row.set("xact_start", session.transactionMicros());
            }
            if (session.queryMicros() != 0) {
                row.set("query_start", session.queryMicros());
            }
            if (session.isQueued()) {
                row.set("wait_event_type", "IPC").set("wait_event", "MemoryQueue");
            } else if (session.state() != SessionActivity.State.ACTIVE) {
                row.set("wait_event_type", "Client").set("wait_event", "ClientRead");
            } else if (lockWaits.containsKey(session.processId())) {
                row.set("wait_event_type", "Lock")
                        .set("wait_event", lockWaits.get(session.processId()));
            }
        }
    }

    /// Lists the events that [#sessions] can show.
    private static void waitEvents(RowSet rows) {
        waitEvent(rows, "Client", "ClientRead", "Waiting for the client's next message");
        waitEvent(rows, "IPC", "MemoryQueue", "Waiting for a share of the node's memory");
        waitEvent(rows, "Lock", "advisory", "Waiting for an advisory lock");
        waitEvent(rows, "Lock", "object", "Waiting for a lock on an object of the catalog");
        waitEvent(rows, "Lock", "relation", "Waiting for a lock on a table");
        waitEvent(rows, "Lock", "transactionid", "Waiting for another transaction to end");
    }

    private static void waitEvent(RowSet rows, String type, String name, String description) {
        rows.row().set("type", type).set("name", name).set("description", description);
    }

    /// Rows are counted as tuples; there are no blocks.
    private static void indexBuilds(SystemContext context, RowSet rows) {
        Catalog catalog = context.schema().catalog();
        for (SessionActivity session : context.sessions().get()) {
            IndexProgress progress = session.progress();
            DatabaseDescriptor database =
                    progress == null
                            ? null
                            : catalog.database(
                                    catalog.databaseOfTable(progress.table(), Catalog.SHARED));
            if (progress != null && database != null) {
                RowSet.Row row =
                        rows.row()
                                .set("pid", session.processId())
                                .set("datid", database.oid())
                                .set("datname", database.name())
                                .set("relid", progress.table())
                                .set("index_relid", progress.index())
                                .set("command", progress.command())
                                .set("phase", progress.phase())
                                .set("tuples_total", progress.rowsTotal())
                                .set("tuples_done", progress.rowsDone());
                List.of(
                                "lockers_total",
                                "lockers_done",
                                "current_locker_pid",
                                "blocks_total",
                                "blocks_done",
                                "partitions_total",
                                "partitions_done")
                        .forEach(column -> row.set(column, 0L));
            }
        }
    }

    private static void preparedStatements(SystemContext context, RowSet rows) {
        for (PreparedStatement statement : context.prepared().get()) {

            rows.row()
                    .set("name", statement.name())
                    .set("statement", PasswordText.redacted(statement.text()))
                    .set("prepare_time", statement.micros())
                    .set("parameter_types", SqlArray.of(SqlType.REGTYPE, statement.parameterOids()))
                    .set(
                            "result_types",
                            statement.resultOids() == null
                                    ? null
                                    : SqlArray.of(SqlType.REGTYPE, statement.resultOids()))
                    .set("from_sql", statement.fromSql())
                    .set("generic_plans", statement.genericPlans())
                    .set("custom_plans", statement.customPlans());
        }
    }

    private static void cursors(SystemContext context, RowSet rows) {
        for (OpenCursor cursor : context.cursors().get()) {
            rows.row()
                    .set("name", cursor.name())
                    .set("statement", PasswordText.redacted(cursor.text()))
                    .set("is_holdable", cursor.holdable())
                    .set("is_binary", cursor.binary())
                    .set("is_scrollable", cursor.scrollable())
                    .set("creation_time", cursor.micros());
        }
    }

    private static void settings(SystemContext context, RowSet rows) {
        for (Setting setting : context.settings().get()) {
            List<String> words = setting.type().words();
            rows.row()
                    .set("name", setting.name())
                    .set("setting", setting.value())
                    .set("unit", setting.type().unit())
                    .set("category", "Quorate")
                    .set("short_desc", setting.description())
                    .set("context", setting.context())
                    .set("vartype", setting.type().name())
                    .set("min_val", setting.type().min())
                    .set("max_val", setting.type().max())
                    .set("enumvals", words == null ? null : SqlArray.of(SqlType.TEXT, words))
                    .set("source", setting.source())
                    .set("boot_val", setting.defaultValue())
                    .set("reset_val", setting.startValue())
                    .set("pending_restart", false);
        }
    }
}
