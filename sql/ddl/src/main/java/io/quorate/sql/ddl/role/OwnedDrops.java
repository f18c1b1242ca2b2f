package io.quorate.sql.ddl.role;

import io.quorate.sql.catalog.part.CommentTarget;
import java.util.List;

/// Drops the objects of DROP OWNED with their dependents.
public interface OwnedDrops {
    void drop(List<CommentTarget> owned, boolean cascade);
}
