package io.quorate.sql.internal.login;

/// The user and the database that a client asks for, and where it connects from.
public record LoginAttempt(String user, String database, ClientOrigin origin) {}
