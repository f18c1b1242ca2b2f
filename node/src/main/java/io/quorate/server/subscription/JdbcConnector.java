package io.quorate.server.subscription;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.DefaultTimeZone;
import io.quorate.sql.internal.replication.DriverOptions;
import io.quorate.sql.internal.replication.Publisher;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Opens a [JdbcPublisher].
public record JdbcConnector(Env env) implements Publisher.Connector {
    private static final Pattern TIME_ZONE =
            Pattern.compile("(?i).*(?:-c\\s*|--)timezone=(\\S+).*");

    /// Settings that `options` may override. Without `row_security`, a policy would silently shorten the copy. PostgreSQL
    /// overestimates the query for the published tables, and would compile it for much longer than it runs. The
    /// database's owner may have stored a `role`.
    private static final String DEFAULTS =
            "-c statement_timeout=0 -c idle_in_transaction_session_timeout=0 -c lock_timeout=0 -c row_security=off -c jit=off -c role=none ";

    /// Settings on which the text of values and statements depends.
    private static final String FORMATS =
            " -c IntervalStyle=postgres -c extra_float_digits=3 -c lc_monetary=C -c standard_conforming_strings=on -c search_path=pg_catalog";

    @Override
    public Publisher connect(ConnectionString given, String application, boolean replicates) {
        ConnectionString target = ConnectionFiles.resolve(given, System.getenv());
        Properties properties = propertiesOf(target, application, replicates);
        String url = DriverOptions.url(target);
        Promise<JdbcPublisher> opened = new Promise<>();
        if (!Cancellation.seeThrough(
                env,
                "publisher-connect",
                () -> opened.complete(open(url, properties, target.options())))) {
            opened.whenDone(JdbcPublisher::close);
            throw Cancellation.error();
        }
        JdbcPublisher publisher = opened.await();
        env.tasks().start("publisher-cancel", Cancellation.shared(env, publisher::abortOnCancel));
        try {
            publisher.query(
                    "SET TimeZone = '" + timeZoneOf(publisher, target).replace("'", "''") + "'");
        } catch (QuorateException error) {
            publisher.close();
            throw error;
        }
        return publisher;
    }

    /// The zone in which the publisher would write times for PostgreSQL's subscriber. The driver has replaced it.
    private static String timeZoneOf(Publisher publisher, ConnectionString target) {
        Matcher option = TIME_ZONE.matcher(target.options().getOrDefault("options", ""));
        if (option.matches()) {
            return option.group(1);
        }
        List<List<@Nullable String>> rows = publisher.query(DefaultTimeZone.OF_DATABASE);
        if (rows.isEmpty()) {
            boolean readsFiles = !publisher.query(DefaultTimeZone.READS_FILES).isEmpty();
            rows = publisher.query(readsFiles ? DefaultTimeZone.OF_FILES : DefaultTimeZone.OF_LOG);
        }
        return Check.present(rows.getFirst().getFirst(), "a setting has a value");
    }

    private JdbcPublisher open(String url, Properties properties, Map<String, String> options) {
        try {
            Connection connection = Connections.open(url, properties);
            try {
                return new JdbcPublisher(connection, env.clock(), options);
            } catch (SQLException | IOException | ReflectiveOperationException failure) {
                connection.close();
                throw new SQLException(failure);
            }
        } catch (SQLException failure) {
            throw JdbcPublisher.translated("could not connect to the publisher", failure)
                    .withSqlState(ErrorCode.CONNECTION_FAILURE.sqlState());
        }
    }

    private static Properties propertiesOf(
            ConnectionString target, String application, boolean replicates) {
        Map<String, String> options = target.options();
        Properties properties = Connections.properties(target);
        properties.putIfAbsent("ApplicationName", application);
        // A node must not wait for a key's password on its terminal.
        properties.putIfAbsent("sslpassword", "");
        // This one bounds the login, and is lifted afterwards.
        properties.setProperty("socketTimeout", options.getOrDefault("connect_timeout", "10"));
        properties.setProperty("options", DEFAULTS + options.getOrDefault("options", "") + FORMATS);
        properties.setProperty("assumeMinServerVersion", "15");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("maxResultBuffer", "10p");
        if (replicates) {
            properties.setProperty("replication", "database");
        }
        return properties;
    }
}
