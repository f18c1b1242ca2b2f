package io.quorate.sql.session.runner;

import io.quorate.common.env.Env;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.exec.runtime.IndexBackpressure;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.plan.explain.CallerMeter;
import io.quorate.sql.session.largeobject.SessionLargeObjects;
import io.quorate.sql.session.routine.SessionRoutines;
import io.quorate.sql.session.routine.SessionTriggers;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.CommandCode;
import java.util.function.Function;
import java.util.function.Supplier;

/// What SQL functions and system views reach of their session, whichever statement calls them.
///
/// @param systemViews gives what those see, for a statement's schema
public record SessionFunctions(
        Env env,
        CallerMeter callerMeter,
        SessionScope session,
        SessionSequences sequences,
        SessionLargeObjects largeObjects,
        SessionSignals signals,
        CatalogCalls catalog,
        ClusterLocks locks,
        IndexBackpressure backpressure,
        Function<Schema, SystemContext> systemViews,
        Supplier<Bodies> bodies,
        SessionRoutines routines,
        SessionTriggers triggers,
        CommandCode commands) {}
