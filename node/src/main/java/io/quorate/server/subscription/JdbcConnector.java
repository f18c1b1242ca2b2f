package io.quorate.server.subscription;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.Publisher;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import org.postgresql.Driver;

/// Opens a [JdbcPublisher]. Only the listed options of a connection string become properties of the driver, since others load
/// classes or write files.
public record JdbcConnector(Env env) implements Publisher.Connector {
    private static final Map<String, String> PROPERTIES =
            Map.of(
                    "user",
                    "user",
                    "password",
                    "password",
                    "application_name",
                    "ApplicationName",
                    "connect_timeout",
                    "connectTimeout",
                    "channel_binding",
                    "channelBinding",
                    "sslmode",
                    "sslmode",
                    "sslrootcert",
                    "sslrootcert",
                    "sslcert",
                    "sslcert",
                    "sslkey",
                    "sslkey",
                    "sslpassword",
                    "sslpassword");

    /// Settings that `options` may override. Without `row_security`, a policy would silently shorten the copy. PostgreSQL
    /// overestimates the query for the published tables, and would compile it for much longer than it runs.
    private static final String DEFAULTS =
            "-c statement_timeout=0 -c idle_in_transaction_session_timeout=0 -c lock_timeout=0 -c row_security=off -c jit=off ";

    /// Settings on which the text of values and statements depends.
    private static final String FORMATS =
            " -c IntervalStyle=postgres -c extra_float_digits=3 -c lc_monetary=C -c standard_conforming_strings=on -c search_path=pg_catalog";

    @Override
    public Publisher connect(ConnectionString target, String application, boolean replicates) {
        Properties properties = propertiesOf(target.options(), application, replicates);
        String database = target.options().getOrDefault("dbname", properties.getProperty("user"));
        String url =
                "jdbc:postgresql://"
                        + String.join(",", target.addresses())
                        + "/"
                        + URLEncoder.encode(database, StandardCharsets.UTF_8);
        Promise<JdbcPublisher> opened = new Promise<>();
        if (!Cancellation.seeThrough(
                env, "publisher-connect", () -> opened.complete(open(url, properties)))) {
            opened.whenDone(JdbcPublisher::close);
            throw Cancellation.error();
        }
        JdbcPublisher publisher = opened.await();
        env.tasks().start("publisher-cancel", Cancellation.shared(env, publisher::abortOnCancel));
        return publisher;
    }

    private JdbcPublisher open(String url, Properties properties) {
        try {
            Connection connection =
                    Check.present(new Driver().connect(url, properties), "the URL is the driver's");
            try {
                return new JdbcPublisher(connection, env.clock());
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
            Map<String, String> options, String application, boolean replicates) {
        Properties properties = new Properties();
        properties.setProperty("user", System.getProperty("user.name"));
        properties.setProperty("ApplicationName", application);
        PROPERTIES.forEach((option, property) -> {
            if (options.containsKey(option)) {
                properties.setProperty(property, options.get(option));
            }
        });
        // This one bounds the login, and is lifted afterwards.
        properties.setProperty("socketTimeout", options.getOrDefault("connect_timeout", "10"));
        properties.setProperty("options", DEFAULTS + options.getOrDefault("options", "") + FORMATS);
        properties.setProperty(
                "targetServerType",
                switch (options.getOrDefault("target_session_attrs", "any")) {
                    case "read-write", "primary" -> "primary";
                    case "read-only", "standby" -> "secondary";
                    case "prefer-standby" -> "preferSecondary";
                    default -> "any";
                });
        properties.setProperty("assumeMinServerVersion", "15");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("maxResultBuffer", "10p");
        if (replicates) {
            properties.setProperty("replication", "database");
        }
        return properties;
    }
}
