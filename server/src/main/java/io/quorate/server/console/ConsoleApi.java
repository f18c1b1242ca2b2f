package io.quorate.server.console;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.console.Logins.Login;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.net.http.Request;
import io.quorate.server.net.http.Response;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.LoginLog;
import io.quorate.sql.internal.LoginThrottle;
import io.quorate.sql.internal.login.LoginAttempt;
import io.quorate.sql.internal.login.LoginPath;
import io.quorate.sql.internal.login.Proof;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The JSON behind the console's pages. It needs a login exactly when the superuser would have to prove itself for SQL.
///
/// The login is a bearer token and not a cookie, which browsers would also send to other ports of the same host.
public final class ConsoleApi implements Function<Request, Response> {
    static final String STARTING = "the node is starting or waits for a majority of its cluster";

    private static final String LOG_IN = "log in first";
    private static final String BEARER = "Bearer ";
    private static final int SEARCH_CHARS_MAX = 200;
    private static final int EVENTS_MAX = 500;
    private static final Login OPEN =
            new Login(QuorateSql.SUPERUSER, QuorateSql.DATABASE, new Proof.None());

    private final Supplier<@Nullable NodeMonitor> node;
    private final Logins logins;

    /// @param node null while it starts
    public ConsoleApi(Supplier<@Nullable NodeMonitor> node) {
        this(node, System::nanoTime);
    }

    /// @param nanos the clock by which logins expire
    ConsoleApi(Supplier<@Nullable NodeMonitor> node, LongSupplier nanos) {
        this.node = node;
        logins = new Logins(nanos);
    }

    @Override
    public Response apply(Request request) {
        NodeMonitor running = node.get();
        if (running == null) {
            return Response.text(503, STARTING);
        }
        try {
            return switch (request.method() + " " + request.path()) {
                case "POST /api/login" -> logIn(running.sql(), request);
                case "POST /api/logout" -> {
                    logins.remove(tokenOf(request));
                    yield Json.ok(Map.of());
                }
                default -> {
                    Login login = loginOf(running.sql(), request);
                    yield login == null ? unauthorized(LOG_IN) : page(running, login, request);
                }
            };
        } catch (QuorateException error) {
            if (LoginPath.isRefusal(error)) {
                return unauthorized(
                        error.code() == ErrorCode.INVALID_PASSWORD
                                ? "the user name or the password is wrong"
                                : error.message());
            }
            if (LoginThrottle.hasRefused(error)) {
                return Response.text(429, error.message()).with("Retry-After", "5");
            }
            return Response.text(
                    error.code() == ErrorCode.INSUFFICIENT_PRIVILEGE ? 403 : 503, error.message());
        }
    }

    private static Response page(NodeMonitor node, Login login, Request request) {
        boolean isMonitor = node.sql().isMonitor(login.user());
        return switch (request.method() + " " + request.path()) {
            case "GET /api/session" ->
                    Json.ok(
                            Map.of(
                                    "user",
                                    login.user(),
                                    "loggedIn",
                                    login != OPEN,
                                    "monitor",
                                    isMonitor));
            case "GET /api/overview" -> {
                if (!isMonitor) {
                    yield Response.text(
                            403, "the overview is for superusers and members of pg_monitor");
                }
                String seconds = request.query().getOrDefault("seconds", "1");
                yield seconds.matches("\\d{1,9}")
                        ? Json.ok(node.overview(Integer.parseInt(seconds)))
                        : Response.text(400, "seconds is a whole number");
            }
            case "GET /api/regions" ->
                    rows(node, login, request, sql -> sql.query(Queries.REGIONS));
            case "GET /api/sizes" -> rows(node, login, request, sql -> sql.query(Queries.SIZES));
            case "GET /api/jobs" -> rows(node, login, request, sql -> sql.query(Queries.JOBS));
            case "POST /api/cancel-job" -> cancelJob(node, login, request);
            case "GET /api/events" ->
                    isMonitor
                            ? Json.ok(
                                    node.sql().clusterEvents().stream().limit(EVENTS_MAX).toList())
                            : Response.text(
                                    403, "events are for superusers and members of pg_monitor");
            case "GET /api/statements" -> {
                String search = request.query().getOrDefault("search", "");
                if (search.length() > SEARCH_CHARS_MAX || search.indexOf(0) >= 0) {
                    yield Response.text(
                            400,
                            "search has at most " + SEARCH_CHARS_MAX + " characters, and no NUL");
                }
                String query =
                        Queries.STATEMENTS_BY.get(request.query().getOrDefault("order", "total"));
                yield query == null
                        ? Response.text(400, "order is total, calls, mean, max, rows or errors")
                        : records(node, login, request, sql -> sql.query(query, search));
            }
            case "GET /api/transactions" ->
                    rows(
                            node,
                            login,
                            request,
                            sql ->
                                    Map.of(
                                            "waits",
                                            sql.query(Queries.WAITS),
                                            "sessions",
                                            sql.query(Queries.TRANSACTIONS)));
            case "GET /api/history" ->
                    history(
                            node,
                            login,
                            request,
                            HistoryPages.CHART_STEPS,
                            pages ->
                                    pages.charts(
                                            node.sql().isMonitor(login.user())
                                                    ? node.sql().clusterEvents()
                                                    : List.of()));
            case "GET /api/slow-statements" ->
                    history(
                            node,
                            login,
                            request,
                            HistoryPages.CHART_STEPS,
                            HistoryPages::slowStatements);
            case "GET /api/hot-spots" ->
                    history(
                            node,
                            login,
                            request,
                            HistoryPages.HEAT_MAP_STEPS,
                            HistoryPages::hotSpots);
            case "GET /api/traces" -> traces(node, login, request, Queries.TRACES);
            case "GET /api/spans" -> traces(node, login, request, Queries.SPANS);
            default -> Response.text(404, "not found");
        };
    }

    private static Response history(
            NodeMonitor node,
            Login login,
            Request request,
            int steps,
            Function<HistoryPages, Object> read) {
        Period period = Period.of(request.query(), Instant.now().getEpochSecond(), steps);
        return period == null
                ? Response.text(400, Period.USAGE)
                : records(
                        node,
                        login,
                        request,
                        sql -> read.apply(new HistoryPages(node.sql(), sql, period)));
    }

    private static Response traces(NodeMonitor node, Login login, Request request, String query) {
        String id = request.query().getOrDefault("trace", "");
        return id.matches("[0-9a-f]{0,32}")
                ? records(node, login, request, sql -> sql.query(query, id))
                : Response.text(400, "a trace's id has 32 hexadecimal digits");
    }

    /// The HTTP port may be reachable where the SQL port is not, so a remote user needs a password.
    private static Response cancelJob(NodeMonitor node, Login login, Request request) {
        if (login.proof() instanceof Proof.None && !request.origin().isLoopback()) {
            return Response.text(
                    403, "without a password, jobs can be canceled only from the node's machine");
        }
        String id = Json.field(request, "id");
        return id != null && id.matches("\\d{1,9}")
                ? rows(node, login, request, sql -> sql.query("CANCEL JOB " + id))
                : Response.text(400, "send a JSON object with the job's id");
    }

    private static Response rows(
            NodeMonitor node, Login login, Request request, Function<ConsoleSession, Object> read) {
        try (ConsoleSession session = new ConsoleSession(node.sql(), login, request.remote())) {
            return Json.ok(read.apply(session));
        }
    }

    /// As [#rows], for a page that reads only what the nodes have recorded.
    private static Response records(
            NodeMonitor node, Login login, Request request, Function<ConsoleSession, Object> read) {
        QuorateSql engine = node.sql();
        return engine.readRecords(isConfirmed -> {
            // The node may have caught up since the login was checked.
            if (!holds(engine, login, request)) {
                return unauthorized(LOG_IN);
            }
            try (ConsoleSession session =
                    ConsoleSession.forRecords(engine, login, request.remote(), isConfirmed)) {
                return Json.ok(read.apply(session));
            }
        });
    }

    private Response logIn(QuorateSql engine, Request request) {
        String user = Json.field(request, "user");
        String password = Json.field(request, "password");
        if (user == null || password == null) {
            return Response.text(400, "send a JSON object with user and password");
        }
        String database =
                Objects.requireNonNullElse(Json.field(request, "database"), QuorateSql.DATABASE);
        LoginLog.Attempt attempt =
                new LoginLog.Attempt("console", user, database, request.remote());
        try {
            Proof proof =
                    engine.loginPath()
                            .authenticate(
                                    new LoginAttempt(user, database, request.origin()),
                                    verifier ->
                                            () -> !password.isEmpty() && verifier.matches(password),
                                    null);
            Login login =
                    new Login(
                            user,
                            database,
                            Objects.requireNonNull(proof, "the request has the password"));
            // Refuses what a SQL connection would, such as a database without the CONNECT
            // privilege.
            try (ConsoleSession session = new ConsoleSession(engine, login, request.remote())) {
                engine.loginLog().accepted(attempt, session.processId());
            }
            return Json.ok(Map.of("token", logins.add(login)));
        } catch (QuorateException refused) {
            engine.loginLog().refused(attempt, refused.code());
            throw refused;
        }
    }

    /// Returns the request's login if its proof still holds for this connection. It does not once
    /// the password has changed or expired, the user is dropped, or the host rules ask for another.
    private @Nullable Login loginOf(QuorateSql engine, Request request) {
        Login login = Objects.requireNonNullElse(logins.find(tokenOf(request)), OPEN);
        return holds(engine, login, request) ? login : null;
    }

    private static boolean holds(QuorateSql engine, Login login, Request request) {
        LoginAttempt attempt = new LoginAttempt(login.user(), login.database(), request.origin());
        return engine.loginPath().accepts(attempt, login.proof());
    }

    private static String tokenOf(Request request) {
        String header = request.header("authorization");
        return header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
    }

    private static Response unauthorized(String why) {
        return Response.text(401, why).with("WWW-Authenticate", "Bearer");
    }
}
