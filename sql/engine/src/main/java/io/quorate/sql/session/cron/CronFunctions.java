package io.quorate.sql.session.cron;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.routine.Language;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the functions in the schema `cron`. Each checks its caller, and then changes
/// `cron.job` as the first superuser, in the caller's transaction. Messages and SQLSTATEs are those
/// of pg_cron.
public final class CronFunctions implements Language {
    private static final int JOBS_PER_ROLE_MAX = 1_000;

    private final SessionScope session;

    public CronFunctions(SessionScope session) {
        this.session = session;
    }

    /// Accepts the body, since only the extension's script can define one.
    @Override
    public void validate(TypedRoutine routine, BodyRunner runner) {}

    @Override
    public @Nullable Object call(
            TypedRoutine routine, @Nullable Object[] arguments, BodyRunner runner) {
        session.transactions().starter().requireGateway();
        session.transactions().settlement().beforeEffect();
        Call call =
                new Call(session.principal(), CronInstallation.require(session.schema()), runner);
        @Nullable String[] texts = new String[6];
        for (int i = 0; i < arguments.length; i++) {
            texts[i] = Objects.toString(arguments[i], null);
        }
        String symbol = ((RoutineDescriptor.Source) routine.descriptor().body()).text();
        Supplier<Object> work = () -> call.dispatch(symbol, texts);
        for (Map.Entry<String, String> setting :
                new TreeMap<>(CronInstallation.PRIVILEGED_SETTINGS).entrySet()) {
            Supplier<Object> inner = work;
            work = () -> session.settings().during(setting.getKey(), setting.getValue(), inner);
        }
        return session.roles().asDefiner(RoleDirectory.SUPERUSER, work);
    }

    @Override
    public void callForSet(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            Consumer<@Nullable Object> results) {
        throw Check.unreachable("no function of pg_cron returns a set");
    }

    /// The attributes that a call gives a job, as text. Those that it leaves out are null.
    private record Attributes(
            @Nullable String schedule,
            @Nullable String command,
            @Nullable String database,
            @Nullable String user,
            @Nullable String active) {
        static Attributes of(@Nullable String[] arguments, int first) {
            return new Attributes(
                    arguments[first],
                    arguments[first + 1],
                    arguments[first + 2],
                    arguments[first + 3],
                    arguments[first + 4]);
        }
    }

    private record Call(Principal caller, CronInstallation installation, BodyRunner runner) {
        Object dispatch(String symbol, @Nullable String[] arguments) {
            return switch (symbol) {
                case "cron_schedule" -> schedule(null, Attributes.of(arguments, 0));
                case "cron_schedule_named" ->
                        schedule(required(arguments[0], "job_name"), Attributes.of(arguments, 1));
                case "cron_alter_job" ->
                        alter(required(arguments[0], "job_id"), Attributes.of(arguments, 1));
                case "cron_unschedule" -> unschedule(required(arguments[0], "job_id"));
                case "cron_unschedule_named" -> unscheduleNamed(required(arguments[0], "job_name"));
                default -> throw Check.unreachable("the script defines no other function");
            };
        }

        private Object schedule(@Nullable String name, Attributes job) {
            String schedule = required(job.schedule(), "schedule");
            String command = required(job.command(), "command");
            checkSchedule(schedule);
            CronRun.requireShort(command);
            RoleDescriptor owner = ownerOf(job, "create a job for another role");
            String database =
                    Objects.requireNonNullElse(
                            job.database(), installation.schema().database().name());
            checkDatabase(database, owner);
            requireRoom(owner, name);
            Object id =
                    run(
                                    """
                                    INSERT INTO cron.job AS j (schedule, command, nodeport, database, username, active, jobname)
                                    VALUES ($1, $2, current_setting('port')::int4, $3, $4, coalesce($5::bool, true), $6::name)
                                    ON CONFLICT (jobname, username) DO UPDATE
                                    SET schedule = $1, command = $2, database = coalesce($7, j.database)
                                    RETURNING jobid
                                    """,
                                    schedule,
                                    command,
                                    database,
                                    owner.name(),
                                    job.active(),
                                    name,
                                    job.database())
                            .getFirst();
            recordOwner(id.toString(), owner);
            admitOtherDatabase(id.toString(), database);
            return id;
        }

        private Object alter(String id, Attributes job) {
            RoleDescriptor owner = ownerOf(job, "alter username");
            if (job.database() != null) {
                checkDatabase(job.database(), owner);
            }
            if (job.schedule() != null) {
                checkSchedule(job.schedule());
            }
            if (job.command() != null) {
                CronRun.requireShort(job.command());
            }
            if (job.equals(new Attributes(null, null, null, null, null))) {
                throw failure("no updates specified")
                        .withHint(
                                "You must specify at least one job attribute to change when calling alter_job");
            }
            List<Object> changed =
                    run(
                            """
                            UPDATE cron.job SET schedule = coalesce($3, schedule), command = coalesce($4, command),
                                database = coalesce($5, database), username = coalesce($6, username),
                                active = coalesce($7::bool, active)
                            WHERE jobid = $1::int8 AND username = coalesce($2, username) RETURNING jobid
                            """,
                            id,
                            caller.isSuperuser() ? null : callerRole().name(),
                            job.schedule(),
                            job.command(),
                            job.database(),
                            job.user(),
                            job.active());
            if (changed.isEmpty()) {
                throw failure("Job " + id + " does not exist or you don't own it");
            }
            if (job.user() != null) {
                recordOwner(id, owner);
            }
            if (job.database() != null) {
                admitOtherDatabase(id, job.database());
            }
            return "";
        }

        private boolean unschedule(String id) {
            Securable table = Securable.of(installation.jobs());
            boolean mayDeleteAny =
                    caller.has(Right.DELETE, table)
                            && !caller.isLimitedByPolicies(installation.jobs());
            List<Object> deleted =
                    run(
                            "DELETE FROM cron.job WHERE jobid = $1::int8 AND username = coalesce($2, username) RETURNING jobid",
                            id,
                            mayDeleteAny ? null : callerRole().name());
            if (deleted.isEmpty()) {
                throw run("SELECT jobid FROM cron.job WHERE jobid = $1::int8", id).isEmpty()
                        ? failure("could not find valid entry for job " + id)
                        : table.denied();
            }
            return true;
        }

        private boolean unscheduleNamed(String name) {
            List<Object> deleted =
                    run(
                            "DELETE FROM cron.job WHERE jobname = $1::name AND username = $2 RETURNING jobid",
                            name,
                            callerRole().name());
            if (deleted.isEmpty()) {
                throw failure("could not find valid entry for job '" + name + "'");
            }
            return true;
        }

        private void requireRoom(RoleDescriptor owner, @Nullable String name) {
            Object others =
                    run(
                                    "SELECT count(*) FROM cron.job WHERE username = $1 AND (jobname = $2::name) IS NOT TRUE",
                                    owner.name(),
                                    name)
                            .getFirst();
            if ((Long) others >= JOBS_PER_ROLE_MAX) {
                throw new QuorateException(
                                ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                                "role \"%s\" already has %d jobs"
                                        .formatted(owner.name(), JOBS_PER_ROLE_MAX))
                        .withHint("Remove some with cron.unschedule.");
            }
        }

        /// Ties the job to this role, so that a later role of the same name does not run it. An
        /// unchanged claim stays unlocked, since the scheduler would wait for the caller.
        private void recordOwner(String id, RoleDescriptor owner) {
            String oid = Long.toString(owner.oid());
            List<Object> recorded =
                    run(
                            "SELECT jobid FROM cron.job_claim WHERE jobid = $1::int8 AND owner_name = $2 AND owner_oid = $3::int8",
                            id,
                            owner.name(),
                            oid);
            if (recorded.isEmpty()) {
                run(
                        """
                        INSERT INTO cron.job_claim (jobid, owner_name, owner_oid) VALUES ($1::int8, $2, $3::int8)
                        ON CONFLICT (jobid) DO UPDATE SET owner_name = $2, owner_oid = $3::int8
                        """,
                        id,
                        owner.name(),
                        oid);
            }
        }

        /// Lets the job run in another database that it has named since before a copy or a rename.
        private void admitOtherDatabase(String id, String database) {
            DatabaseDescriptor own = installation.schema().database();
            if (!database.equals(own.name())) {
                run(
                        "UPDATE cron.job_claim SET home_oid = $3::int8 WHERE jobid = $1::int8 AND database_name = $2 AND home_oid <> $3::int8 RETURNING jobid",
                        id,
                        database,
                        Long.toString(own.oid()));
            }
        }

        private RoleDescriptor ownerOf(Attributes job, String action) {
            if (job.user() == null) {
                return callerRole();
            }
            if (!caller.isSuperuser()) {
                throw failure("must be superuser to " + action);
            }
            RoleDescriptor role = RoleDirectory.find(caller.schema(), job.user());
            if (role == null) {
                throw failure("role \"" + job.user() + "\" does not exist");
            }
            if (!role.has(RoleDescriptor.Attribute.LOGIN)) {
                throw failure("role \"" + job.user() + "\" can not log in")
                        .withDetail("Jobs may only be run by roles that have the LOGIN attribute.");
            }
            return role;
        }

        private RoleDescriptor callerRole() {
            RoleDescriptor role = RoleDirectory.find(caller.schema(), caller.oid());
            if (role == null) {
                throw Principal.refusal("the session's role may no longer have jobs");
            }
            return role;
        }

        private void checkDatabase(String name, RoleDescriptor owner) {
            DatabaseDescriptor database = caller.schema().catalog().requireDatabase(name);
            if (!Principal.of(caller.schema().catalog().schema(database.oid()), owner.oid())
                    .has(Right.CONNECT, Securable.of(database))) {
                throw failure(
                        "User %s does not have CONNECT privilege on %s"
                                .formatted(owner.name(), name));
            }
            if (!installation.reaches(database)) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "only the database that first installed pg_cron can have jobs for other databases")
                        .withHint(
                                "Install pg_cron in \"" + name + "\", and schedule the job there.");
            }
        }

        /// Runs a statement whose parameters are texts, and returns its first column.
        private List<Object> run(String sql, @Nullable String... parameters) {
            List<Object> values = new ArrayList<>();
            runner.run(
                    runner.prepare(sql, Parser.parseStatement(sql)),
                    Variables.numbered(
                            Collections.nCopies(parameters.length, SqlType.TEXT),
                            Arrays.copyOf(parameters, parameters.length, Object[].class)),
                    0,
                    (_, row) -> values.add(Check.present(row[0], "ids and counts are not null")));
            return values;
        }
    }

    private static void checkSchedule(String schedule) {
        if (CronSchedule.parse(schedule) != null) {
            return;
        }
        if (schedule.strip().matches("@reboot|@restart")) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "the schedule " + schedule.strip() + " is not supported")
                    .withDetail("The nodes of a cluster restart one by one.");
        }
        throw new QuorateException(
                ErrorCode.INVALID_PARAMETER_VALUE, "invalid schedule: " + schedule);
    }

    private static String required(@Nullable String argument, String name) {
        if (argument == null) {
            throw failure(name + " can not be NULL");
        }
        return argument;
    }

    /// pg_cron gives most of its errors no SQLSTATE of their own.
    private static QuorateException failure(String message) {
        return new QuorateException(ErrorCode.INTERNAL_ERROR, message);
    }
}
