package io.quorate.sql.function.registry;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;

/// The errors that several families of functions share, in PostgreSQL's words.
public final class FunctionErrors {
    private FunctionErrors() {}

    public static QuorateException outOfRange(SqlType type) {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, type.format() + " out of range");
    }

    public static QuorateException divisionByZero() {
        return new QuorateException(ErrorCode.DIVISION_BY_ZERO, "division by zero");
    }

    public static QuorateException floatOverflow() {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: overflow");
    }

    public static QuorateException floatUnderflow() {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: underflow");
    }

    public static QuorateException inputOutOfRange() {
        return new QuorateException(ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "input is out of range");
    }

    public static QuorateException syntax(String message) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, message);
    }

    public static QuorateException invalidParameter(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }

    public static QuorateException unsupported(String message) {
        return new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, message);
    }

    public static QuorateException nullNotAllowed(String message) {
        return new QuorateException(ErrorCode.NULL_VALUE_NOT_ALLOWED, message);
    }

    /// 2202E, which arrays of the wrong shape are.
    public static QuorateException subscripts(String message) {
        return new QuorateException(ErrorCode.ARRAY_SUBSCRIPT_ERROR, message);
    }

    public static QuorateException dateTimeOverflow(String message) {
        return new QuorateException(ErrorCode.DATETIME_FIELD_OVERFLOW, message);
    }
}
