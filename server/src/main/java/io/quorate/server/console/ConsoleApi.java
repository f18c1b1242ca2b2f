package io.quorate.server.console;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.console.Logins.Login;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.net.http.Request;
import io.quorate.server.net.http.Response;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.internal.LoginLog;
import io.quorate.sql.internal.LoginThrottle;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The JSON behind the console's pages. It needs a login exactly when the superuser needs a password for SQL.
///
/// The login is a bearer token and not a cookie, which browsers would also send to other ports of the same host.
public final class ConsoleApi implements Function<Request, Response> {
    static final String STARTING = "the node is starting or waits for a majority of its cluster";

    private static final Logger log = LoggerFactory.getLogger(ConsoleApi.class);
    private static final String BEARER = "Bearer ";
    private static final int SEARCH_CHARS_MAX = 200;
    private static final int EVENTS_MAX = 500;
    private static final Login OPEN = new Login(QuorateSql.SUPERUSER, QuorateSql.DATABASE, null);

    private final Supplier<@Nullable NodeMonitor> node;
    private final Logins logins = new Logins();

    /// @param node null while it starts
    public ConsoleApi(Supplier<@Nullable NodeMonitor> node) {
        this.node = node;
    }

    @Override
    public Response apply(Request request) {
        NodeMonitor running = node.get();
        if (running == null) {
            return Response.text(503, STARTING);
        }
        try {
            return switch (request.method() + " " + request.path()) {
                case "POST /api/login" -> logIn(running.sql(), running.logins(), request);
                case "POST /api/logout" -> {
                    logins.remove(tokenOf(request));
                    yield Json.ok(Map.of());
                }
                default -> {
                    Login login = loginOf(running.sql(), request);
                    yield login == null
                            ? unauthorized("log in first")
                            : page(running, login, request);
                }
            };
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION) {
                return unauthorized(error.message());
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
                        : rows(node, login, request, sql -> sql.query(query, search));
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
                                            isMonitor ? node.sql().clusterEvents() : List.of()));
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
                : rows(node, login, request, sql -> read.apply(new HistoryPages(sql, period)));
    }

    private static Response traces(NodeMonitor node, Login login, Request request, String query) {
        String id = request.query().getOrDefault("trace", "");
        return id.matches("[0-9a-f]{0,32}")
                ? rows(node, login, request, sql -> sql.query(query, id))
                : Response.text(400, "a trace's id has 32 hexadecimal digits");
    }

    /// The HTTP port may be reachable where the SQL port is not, so a remote user needs a password.
    private static Response cancelJob(NodeMonitor node, Login login, Request request) {
        if (login.verifier() == null && !request.remote().getAddress().isLoopbackAddress()) {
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

    private Response logIn(QuorateSql engine, LoginThrottle throttle, Request request) {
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
            return authenticate(engine, throttle, request, attempt, password);
        } catch (QuorateException refused) {
            engine.loginLog().refused(attempt, refused.code());
            throw refused;
        }
    }

    private Response authenticate(
            QuorateSql engine,
            LoginThrottle throttle,
            Request request,
            LoginLog.Attempt attempt,
            String password) {
        String user = attempt.user();
        ScramVerifier verifier = engine.verifier(user);
        if (verifier != null) {
            try {
                throttle.awaitTurn(request.remote(), user);
            } catch (QuorateException tooMany) {
                engine.loginLog().refused(attempt, tooMany.code());
                return Response.text(429, tooMany.message()).with("Retry-After", "5");
            }
            boolean isRight = !password.isEmpty() && verifier.matches(password);
            throttle.record(request.remote(), user, isRight);
            if (!isRight) {
                // Without the name: people type passwords into the wrong field.
                log.warn("console login failed remote={}", request.remote());
                engine.loginLog().refused(attempt, ErrorCode.INVALID_PASSWORD);
                return unauthorized("the user name or the password is wrong");
            }
        }
        Login login = new Login(user, attempt.database(), verifier);
        // Refuses what a SQL connection would, such as a database without the CONNECT privilege.
        try (ConsoleSession session = new ConsoleSession(engine, login, request.remote())) {
            engine.loginLog().accepted(attempt, session.processId());
        }
        return Json.ok(Map.of("token", logins.add(login)));
    }

    /// A login ends when its user's password changes or expires, or the user is dropped.
    private @Nullable Login loginOf(SqlEngine engine, Request request) {
        Login login = Objects.requireNonNullElse(logins.find(tokenOf(request)), OPEN);
        return Objects.equals(engine.verifier(login.user()), login.verifier()) ? login : null;
    }

    private static String tokenOf(Request request) {
        String header = request.header("authorization");
        return header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
    }

    private static Response unauthorized(String why) {
        return Response.text(401, why).with("WWW-Authenticate", "Bearer");
    }
}
