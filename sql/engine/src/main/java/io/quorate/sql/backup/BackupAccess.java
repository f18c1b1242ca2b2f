package io.quorate.sql.backup;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.ddl.schema.SchemaManager;
import java.util.Objects;

/// Decides who may use a backup connection.
public final class BackupAccess {
    private BackupAccess() {}

    /// Judges by the newest catalog, since the login may have been decided by an outdated one.
    public static void requireSuperuser(SchemaManager schemas, RoleDescriptor login) {
        schemas.refresh();
        RoleDescriptor role = schemas.catalog().shared().roles().get(login.oid());
        boolean allowed =
                role == null
                        ? login.oid() == RoleDirectory.SUPERUSER
                        : role.has(Attribute.SUPERUSER) && role.has(Attribute.LOGIN);
        if (!allowed) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE,
                    "must be superuser to back up or restore a cluster");
        }
        if (role != null && !Objects.equals(role.password(), login.password())) {
            throw new QuorateException(
                            ErrorCode.CONNECTION_FAILURE,
                            "the password of role \"" + login.name() + "\" has changed")
                    .withHint("Connect again.");
        }
    }
}
