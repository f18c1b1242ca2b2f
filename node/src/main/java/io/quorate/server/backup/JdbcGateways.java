package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.subscription.Connections;
import io.quorate.sql.api.BackupWire;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Backup connections through the PostgreSQL driver, with the passwords and TLS options of their URLs.
///
/// @param urls one for each node
public record JdbcGateways(List<String> urls) implements Gateways {
    private static final Logger log = LoggerFactory.getLogger(JdbcGateways.class);

    @Override
    public int count() {
        return urls.size();
    }

    @Override
    public Gateways.Connection connect(int index) {
        Properties properties = new Properties();
        properties.setProperty("options", "-c " + BackupWire.SETTING + "=on");
        properties.setProperty("connectTimeout", "5");
        properties.setProperty("socketTimeout", "60");
        // No SET statements at the start, and binary results from the first call on.
        properties.setProperty("assumeMinServerVersion", "15");
        properties.setProperty("prepareThreshold", "-1");
        try {
            return new JdbcConnection(Connections.open(urls.get(index), properties));
        } catch (SQLException failure) {
            throw translated(Connections.explained(failure, urls.get(index)));
        }
    }

    private record JdbcConnection(java.sql.Connection connection) implements Gateways.Connection {
        @Override
        public ByteSlice call(ByteSlice request) {
            try (PreparedStatement statement =
                    connection.prepareStatement(BackupWire.STATEMENT.replace("$1", "?"))) {
                statement.setBytes(1, request.asReadOnlyArray());
                try (ResultSet reply = statement.executeQuery()) {
                    Check.that(reply.next(), "a call has a reply");
                    return ByteSlice.wrap(reply.getBytes(1));
                }
            } catch (SQLException failure) {
                throw translated(failure);
            }
        }

        @Override
        public void close() {
            try {
                connection.close();
            } catch (SQLException broken) {
                log.debug("a backup connection was already broken", broken);
            }
        }
    }

    /// The driver's own errors are those of the connection, unless it was refused for lack of a password or of TLS.
    private static QuorateException translated(SQLException failure) {
        ServerErrorMessage server =
                failure instanceof PSQLException driver ? driver.getServerErrorMessage() : null;
        if (server == null) {
            boolean isRejected = "08004".equals(failure.getSQLState());
            return new QuorateException(
                    isRejected
                            ? ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION
                            : ErrorCode.CONNECTION_FAILURE,
                    String.valueOf(failure.getMessage()),
                    failure);
        }
        ErrorCode code =
                Arrays.stream(ErrorCode.values())
                        .filter(each -> each.sqlState().equals(server.getSQLState()))
                        .findFirst()
                        .orElse(ErrorCode.INTERNAL_ERROR);
        QuorateException error =
                new QuorateException(code, String.valueOf(server.getMessage()), failure);
        String hint = server.getHint();
        return hint == null ? error : error.withHint(hint);
    }
}
