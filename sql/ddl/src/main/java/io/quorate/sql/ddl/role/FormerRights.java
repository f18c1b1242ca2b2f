package io.quorate.sql.ddl.role;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.store.RemovalLog.OwnedChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The owner and grants of a dropped object, to which the DROP OWNED and REASSIGN OWNED that it has
/// missed are applied.
///
/// @param isOwnerLost whether DROP OWNED has taken the object from its owner
/// @param grants null for the usual ones
public record FormerRights(
        OwnedChange.Role owner, boolean isOwnerLost, @Nullable List<Grant> grants) {
    /// @param isDatabase whether the object is a database, which DROP OWNED leaves to its owner
    public FormerRights after(OwnedChange change, boolean isDatabase, Schema live) {
        OwnedChange.Role heir = change.heir();
        if (heir != null) {
            return isMovedBy(change, live) ? givenTo(heir, live) : this;
        }
        if (change.role().oid() == owner.oid()) {
            return new FormerRights(owner, isOwnerLost || !isDatabase, grants);
        }
        if (grants == null) {
            return this;
        }
        AclEditor acl = new AclEditor(grants, owner.oid(), live);
        acl.revokeAll(change.role().oid());
        return new FormerRights(owner, isOwnerLost, acl.grants());
    }

    public FormerRights givenTo(OwnedChange.Role heir, Schema live) {
        return new FormerRights(
                heir, false, Ownership.moved(grants, owner.oid(), heir.oid(), live));
    }

    /// Only a superuser's REASSIGN OWNED reaches an object that has lost its owner. A new role then
    /// stands for the dropped one of its name.
    private boolean isMovedBy(OwnedChange change, Schema live) {
        if (change.role().oid() == owner.oid()) {
            return !isOwnerLost || change.isBySuperuser();
        }
        return change.isBySuperuser()
                && change.role().name().equals(owner.name())
                && RoleDirectory.find(live, owner.oid()) == null;
    }
}
