package io.quorate.sql.ddl.role;

import io.quorate.sql.access.Securable;
import io.quorate.sql.parse.ast.ObjectStatement;
import java.util.List;

/// Carries out the drops of DROP OWNED.
public interface OwnedDrops {
    /// Drops the routines among a role's objects. The others are dropped next, so they may depend on those.
    void dropRoutines(List<Securable> owned, boolean cascade);

    void drop(ObjectStatement.Drop statement);
}
