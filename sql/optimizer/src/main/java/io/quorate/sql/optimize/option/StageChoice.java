package io.quorate.sql.optimize.option;

/// Which parts of plans several nodes carry out together.
public enum StageChoice {
    /// Those for which it is cheaper.
    AUTO,
    /// All hash joins that can be, whatever it costs.
    ON,
    /// None.
    OFF
}
