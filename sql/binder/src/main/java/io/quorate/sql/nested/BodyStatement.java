package io.quorate.sql.nested;

import io.quorate.sql.parse.ast.Statement;

/// A statement of a routine with its cached plan. It belongs to the session that prepared it, and serves any call in which
/// its names mean the same slots and types.

public interface BodyStatement {
    String text();

    Statement tree();
}
