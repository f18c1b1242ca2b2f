package io.quorate.sql.monitor;

/// The cluster's settings that decide which statements are recorded and logged. For any thread.
public interface MonitorSettings {
    /// Which of the recorded statements are logged.
    enum Logged {
        OFF,
        SAMPLE,
        ALL
    }

    /// Statements that take at least this long are recorded; -1 for none.
    long recordedMillis();

    /// Statements that take at least this long are logged, recorded or not; -1 for none.
    long slowMillis();

    Logged logged();
}
