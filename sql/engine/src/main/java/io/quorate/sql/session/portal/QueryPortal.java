package io.quorate.sql.session.portal;

import io.quorate.sql.api.Portal;

/// A portal that can keep its snapshot while the transaction runs other statements.
public interface QueryPortal extends Portal {
    /// Takes the snapshot now, before any row is fetched.
    void declare();

    /// Whether later statements leave its remaining rows unchanged.
    boolean isStable();
}
