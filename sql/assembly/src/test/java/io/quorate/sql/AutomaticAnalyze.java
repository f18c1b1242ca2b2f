package io.quorate.sql;

/// Controls the job that renews statistics, which no setting turns off.
public final class AutomaticAnalyze {
    private AutomaticAnalyze() {}

    /// Stops the job on one node, so that plans do not depend on the moment at which it runs.
    public static void stop(QuorateSql engine) {
        engine.utilities().statistics().stop();
    }
}
