package io.quorate.sql.session.setting;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.version.BuiltIn;
import io.quorate.sql.version.RequiredVersion;
import java.util.Locale;

/// Keeps a setting out of the catalog until every node can apply it. An older node would refuse each login or call that
/// sets it.
public final class SettingVersions {
    private SettingVersions() {}

    /// Throws 0A000 if the name or the value needs a later cluster version.
    public static void check(String name, String value, int clusterVersion) {
        RequiredVersion.check(
                clusterVersion,
                required ->
                        required.add(
                                since(name.toLowerCase(Locale.ROOT), value),
                                "a default for \"" + name + "\""));
    }

    private static int since(String name, String value) {
        if (name.equals("session_replication_role") && !value.equalsIgnoreCase("origin")) {
            return ClusterFeature.REPLICATION_ROLES.since();
        }
        if (name.equals("synchronous_commit") && !value.equals("on")) {
            return ClusterFeature.COMMIT_LEVELS.since();
        }
        // Every release accepts any name with a dot, and the two that choose a role.
        return name.contains(".") || SessionRoles.isRoleSetting(name)
                ? VersionRange.SUPPORTED.oldest()
                : BuiltIn.SETTING.since(name);
    }
}
