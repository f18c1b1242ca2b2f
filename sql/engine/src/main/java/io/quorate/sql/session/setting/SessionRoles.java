package io.quorate.sql.session.setting;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.SystemSql;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The roles of a session: the one that logged in, and those of SET SESSION AUTHORIZATION and SET ROLE. The last two
/// are settings, so they follow transactions as any setting does. For the session's thread.
///
/// The right to act as another role is checked against each new catalog. A session that has lost it, or whose role was
/// dropped, has only PUBLIC's privileges until it chooses a role again.
public final class SessionRoles {
    static final String USER = "session_authorization";
    static final String ROLE = "role";
    static final String NONE = "none";

    private final Settings settings;
    private final Supplier<Schema> newest;
    private final long authenticated;

    // The settings hold names; these are the roles that had them when they were set.
    private final Map<String, Long> users = new HashMap<>();
    private final Map<String, Long> roles = new HashMap<>();

    private @Nullable Principal current;
    private long settingsVersion;

    /// Takes the place of the session's role during [#actAs].
    private @Nullable Long substitute;

    /// How many calls of [#asDefiner] are open.
    private int definers;

    /// Whether a call of [#inScript] is open.
    private boolean isInScript;

    /// The innermost call of [#restricted].
    private @Nullable RestrictedOperation restriction;

    /// The owner of the last restricted operation, since a scan may begin one for each row.
    private @Nullable Principal lastOwner;

    /// @param newest the session's database with the newest privileges, whatever its transaction's snapshot
    public SessionRoles(Settings settings, Supplier<Schema> newest, RoleDescriptor login) {
        this.settings = settings;
        this.newest = newest;
        authenticated = login.oid();
        users.put(login.name(), login.oid());
        settings.declare(USER, login.name(), input -> acceptUser(input.value()));
        settings.declare(ROLE, NONE, input -> acceptRole(input.value()));
        settings.guardRoleResetsWith(this::refuseRoleReset);
        settings.askForSuperuser(() -> principal().isSuperuser());
        settings.askForReaderOfAll(() ->
                principal().hasPrivilegesOf(RoleDirectory.READ_ALL_SETTINGS)
                        || principal().hasPrivilegesOf(RoleDirectory.MONITOR));
    }

    /// The role whose privileges count. The same object while neither the catalog nor a setting changes.
    public Principal principal() {
        Schema schema = newest.get();
        Principal known = current;
        if (known == null || known.schema() != schema || settingsVersion != settings.version()) {
            long role = substitute != null ? substitute : chosenRole(schema);
            if (known == null
                    || known.schema() != schema
                    || known.oid() != role
                    || known.isInScript() != isInScript
                    || known.sessionUser() != sessionUser()) {
                known = new Principal(schema, role, sessionUser(), isInScript);
            }
            current = known;
            settings.report("is_superuser", known.isSuperuser() ? "on" : "off");
            settingsVersion = settings.version();
        }
        return known;
    }

    /// The role that takes the place of the session's own for now; null if none does.
    public @Nullable Long substitute() {
        return substitute;
    }

    public String currentUserName() {
        if (substitute != null && substitute == Principal.NOBODY) {
            // The code has only the privileges of PUBLIC, and no role can have this name.
            return "public";
        }
        String role = settings.require(ROLE);
        return nameOr(principal().oid(), role.equals(NONE) ? sessionUserName() : role);
    }

    public String sessionUserName() {
        return nameOr(sessionUser(), settings.require(USER));
    }

    /// Runs statements of the session's own with another role's privileges, and restores the settings
    /// that they change.
    public void actAs(long role, Runnable work) {
        Long before = substitute;
        Settings.Mark mark = settings.mark();
        substitute = role;
        current = null;
        try {
            work.run();
        } finally {
            substitute = before;
            current = null;
            settings.rollbackTo(mark);
        }
    }

    /// Runs an owner's stored code as a [RestrictedOperation], and restores the settings that it
    /// changes.
    public <T extends @Nullable Object> T restricted(
            long owner, RestrictedOperation.Purpose purpose, Supplier<T> work) {
        Principal caller = principal();
        Long before = substitute;
        RestrictedOperation outer = restriction;
        RestrictedOperation operation =
                new RestrictedOperation(owner, purpose, caller, authenticated, outer);
        Settings.Mark mark = settings.mark();
        restriction = operation;
        try {
            if (caller.oid() != owner) {
                switchTo(owner, lastOwner);
                lastOwner = current;
            }
            substitute = owner;
            return caller.hasPrivilegesOf(owner)
                    ? work.get()
                    : settings.during("search_path", SystemSql.SEARCH_PATH, work);
        } finally {
            restriction = outer;
            settings.rollbackTo(mark);
            if (caller.oid() != owner) {
                switchTo(before, caller);
            }
            substitute = before;
            operation.end();
        }
    }

    /// @param known is used again if it still describes the role
    private void switchTo(@Nullable Long role, @Nullable Principal known) {
        substitute = role;
        current = known;
        settings.noteRoleChange();
        principal();
    }

    public @Nullable RestrictedOperation restriction() {
        return restriction;
    }

    /// Whether a restricted operation of an owner runs, and has that owner's privileges now.
    public boolean isRestrictedTo(long owner) {
        return restriction != null
                && restriction.owner() == owner
                && substitute != null
                && substitute == owner;
    }

    /// Whether the running code [is kept from the session][RestrictedOperation#guardsSession].
    public boolean guardsSession() {
        return restriction != null && restriction.guardsSession();
    }

    /// Throws 42501 if the running code is kept from the session.
    ///
    /// @param action completes "cannot …"
    public void requireUnrestricted(String action) {
        if (guardsSession()) {
            throw restrictedRefusal(action);
        }
    }

    private static QuorateException restrictedRefusal(String action) {
        return Principal.refusal("cannot " + action + " within security-restricted operation");
    }

    /// Whether stored code runs for a caller that lacks the privileges of its owner.
    public boolean hasForeignCaller() {
        return restriction != null && restriction.hasForeignCaller();
    }

    /// Whether [#distrusts] can be true for any role.
    public boolean mayDistrust() {
        return isInScript || hasForeignCaller();
    }

    /// Whether the routines and domains of a role have to run as that role, because a foreign caller
    /// could have put any code into them, or because [a superuser's script][Principal#distrusts] runs.
    public boolean distrusts(long role) {
        return (restriction != null && restriction.distrusts(role)) || principal().distrusts(role);
    }

    /// Runs an extension's script as a role. If that is not the current one, the script cannot choose another.
    public <T> T inScript(long role, Supplier<T> work) {
        isInScript = true;
        current = null;
        try {
            return principal().oid() == role ? work.get() : asDefiner(role, work);
        } finally {
            isInScript = false;
            current = null;
        }
    }

    /// Runs a SECURITY DEFINER routine with its owner's privileges. Unlike in [#actAs], the settings that it changes stay.
    public <T extends @Nullable Object> T asDefiner(long owner, Supplier<T> work) {
        Long before = substitute;
        Principal caller = principal();
        substitute = owner;
        definers++;
        current = caller.oid() == owner ? caller : null;
        try {
            return work.get();
        } finally {
            definers--;
            substitute = before;
            current = caller;
            settingsVersion = -1;
            principal();
        }
    }

    /// As [#asDefiner], for the role that owns an object.
    public <T> T asOwnerOf(Schema schema, long object, Supplier<T> work) {
        return asDefiner(schema.ownerOf(object), work);
    }

    /// Whether the setting of this name chooses a role.
    public static boolean isRoleSetting(String name) {
        return name.equalsIgnoreCase(ROLE) || name.equalsIgnoreCase(USER);
    }

    /// As [Settings#during], for a [role setting][#isRoleSetting]. It is the caller who must be allowed to choose the role.
    public <T extends @Nullable Object> T during(String setting, String name, Supplier<T> work) {
        refuseRoleChange(setting);
        if (substitute != null) {
            throw restrictedRefusal("set parameter \"" + setting + "\"");
        }
        try {
            return setting.equals(ROLE)
                    ? settings.during(ROLE, acceptRole(name), work)
                    : settings.during(
                            USER, acceptUser(name), () -> settings.during(ROLE, NONE, work));
        } finally {
            // Reports is_superuser again.
            principal();
        }
    }

    /// Sends a notice if this session could not call a routine with such a SET clause. Another one may, or later.
    public void checkClause(String setting, String name) {
        if (setting.equals(ROLE) && name.equals(NONE)) {
            return;
        }
        RoleDescriptor role = RoleDirectory.find(newest.get(), name);
        if (role == null) {
            notice(ErrorCode.UNDEFINED_OBJECT, "role \"" + name + "\" does not exist");
        } else if (!(setting.equals(ROLE) ? maySetRole(role) : maySetUser(role))) {
            notice(
                    ErrorCode.INSUFFICIENT_PRIVILEGE,
                    "permission will be denied to set %s \"%s\""
                            .formatted(setting.replace('_', ' '), name));
        }
    }

    private void notice(ErrorCode code, String message) {
        settings.send(new Notice("NOTICE", code.sqlState(), message, null, null));
    }

    private boolean maySetUser(RoleDescriptor user) {
        return user.oid() == authenticated
                || Principal.of(newest.get(), authenticated).isSuperuser();
    }

    private boolean maySetRole(RoleDescriptor role) {
        return Principal.of(newest.get(), sessionUser()).maySetRole(role.oid());
    }

    private void refuseRoleReset(String setting) {
        if (restriction != null && restriction.refusesRoleChanges()) {
            requireUnrestricted("set parameter \"" + setting + "\"");
        }
    }

    private void refuseRoleChange(String setting) {
        if (definers > 0) {
            throw Principal.refusal(
                    "cannot set parameter \"" + setting + "\" within security-definer function");
        }
        if (restriction != null && restriction.refusesRoleChanges()) {
            throw restrictedRefusal("set parameter \"" + setting + "\"");
        }
    }

    private long sessionUser() {
        return users.getOrDefault(settings.require(USER), Principal.NOBODY);
    }

    private long chosenRole(Schema schema) {
        long user = sessionUser();
        String name = settings.require(ROLE);
        long role = name.equals(NONE) ? user : roles.getOrDefault(name, Principal.NOBODY);
        boolean isAllowed =
                (user == authenticated || Principal.of(schema, authenticated).isSuperuser())
                        && (role == user || Principal.of(schema, user).maySetRole(role));
        return isAllowed ? role : Principal.NOBODY;
    }

    private String acceptUser(String name) {
        refuseRoleChange(USER);
        RoleDescriptor user = find(name);
        if (!maySetUser(user)) {
            throw Principal.refusal(
                    "permission denied to set session authorization \"" + name + "\"");
        }
        users.put(name, user.oid());
        current = null;
        return name;
    }

    private String acceptRole(String name) {
        refuseRoleChange(ROLE);
        if (!name.equals(NONE)) {
            RoleDescriptor role = find(name);
            if (!maySetRole(role)) {
                throw Principal.refusal("permission denied to set role \"" + name + "\"");
            }
            roles.put(name, role.oid());
            current = null;
        }
        return name;
    }

    private RoleDescriptor find(String name) {
        RoleDescriptor role = RoleDirectory.find(newest.get(), name);
        if (role == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, "role \"" + name + "\" does not exist");
        }
        return role;
    }

    private String nameOr(long oid, String otherwise) {
        RoleDescriptor role = RoleDirectory.find(newest.get(), oid);
        return role == null ? otherwise : role.name();
    }
}
