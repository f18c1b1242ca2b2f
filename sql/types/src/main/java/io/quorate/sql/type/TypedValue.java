package io.quorate.sql.type;

/// A value of a class that serves several types, and that tells which one it is of.
public interface TypedValue {
    SqlType type();
}
