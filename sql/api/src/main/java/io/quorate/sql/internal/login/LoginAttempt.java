package io.quorate.sql.internal.login;

/// The user and the database that a client asks for, and where it connects from.
///
/// @param isBackup whether it asks for a session that backs up or restores the whole cluster
public record LoginAttempt(String user, String database, ClientOrigin origin, boolean isBackup) {
    public LoginAttempt(String user, String database, ClientOrigin origin) {
        this(user, database, origin, false);
    }

    public LoginAttempt asBackup() {
        return new LoginAttempt(user, database, origin, true);
    }
}
