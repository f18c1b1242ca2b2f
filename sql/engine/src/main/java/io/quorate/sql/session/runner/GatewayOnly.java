package io.quorate.sql.session.runner;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// The error of a forwarded statement that has to run on its gateway. No client sees it.
public final class GatewayOnly {
    public static final ErrorCode CODE = ErrorCode.FEATURE_NOT_SUPPORTED;

    private GatewayOnly() {}

    public static QuorateException error() {
        return new QuorateException(CODE, "the statement has to run on its gateway");
    }
}
