package io.quorate.sql.function.textanalysis;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlType;
import java.util.Objects;

/// Finds the configuration of a call. A built-in one needs no session, so such a call can be folded and pushed down.
public final class Configurations {
    private Configurations() {}

    public static Configuration byOid(CallContext context, long oid) {
        Configuration found = BuiltIns.configuration(oid);
        if (found == null) {
            found = context.catalog().textSearchConfiguration(oid);
        }
        if (found == null) {
            throw missing("configuration", oid);
        }
        return found;
    }

    public static Configuration byName(CallContext context, String name) {
        Configuration builtIn = BuiltIns.configuration(name);
        if (builtIn != null) {
            return builtIn;
        }
        Long oid = context.format().names().oidOf(SqlType.REGCONFIG, name);
        if (oid == null) {
            throw ObjectNames.undefined(SqlType.REGCONFIG, name);
        }
        return byOid(context, oid);
    }

    /// That of `default_text_search_config`.
    static Configuration current(CallContext context) {
        return byName(
                context, Objects.requireNonNull(context.setting(Configuration.DEFAULT_SETTING)));
    }

    static QuorateException missing(String kind, long oid) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "text search " + kind + " with OID " + oid + " does not exist");
    }
}
