package io.quorate.sql.internal.pipeline;

import io.quorate.sql.api.Session;

/// A session that can run the statements of a client's pipeline together.
public interface PipelinedSession extends Session {
    /// Before the first statement.
    void setPipeline(Pipeline pipeline);
}
