package io.quorate.sql.session.setting;

import io.quorate.sql.version.BuiltIn;
import io.quorate.sql.version.RequiredVersion;
import java.util.Locale;

/// Keeps a setting out of the catalog until every node can apply it. An older node would refuse each login or call that
/// sets it.
public final class SettingVersions {
    private SettingVersions() {}

    /// Throws 0A000 if the setting needs a later cluster version.
    public static void check(String name, int clusterVersion) {
        RequiredVersion.check(
                clusterVersion,
                required ->
                        required.add(
                                since(name.toLowerCase(Locale.ROOT)),
                                "a default for \"" + name + "\""));
    }

    private static int since(String name) {
        // Every release accepts any name with a dot, and the two that choose a role.
        return name.contains(".") || SessionRoles.isRoleSetting(name)
                ? 0
                : BuiltIn.SETTING.since(name);
    }
}
