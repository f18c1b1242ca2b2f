package io.quorate.sql.catalog.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RightsDescriptor.Grant;
import io.quorate.sql.catalog.RightsDescriptor.Right;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RoleCodecTest {
    @Test
    void rolesAreReadAsWritten() {
        RoleDescriptor role =
                new RoleDescriptor(
                        20_000,
                        "ann",
                        Set.of(Attribute.SUPERUSER, Attribute.BYPASSRLS),
                        -1,
                        "2030-01-01 00:00:00+00",
                        List.of(new Membership(20_001, true), new Membership(20_002, false)));
        assertThat(RoleCodec.readRole(RoleCodec.write(role))).isEqualTo(role);
    }

    @Test
    void rightsAreReadAsWritten() {
        RightsDescriptor owned = new RightsDescriptor(20_003, 20_000, null);
        Grant grant =
                new Grant(
                        RightsDescriptor.PUBLIC,
                        20_000,
                        2,
                        Set.of(Right.INSERT, Right.CREATE),
                        Set.of(Right.INSERT));
        RightsDescriptor granted = new RightsDescriptor(20_003, 20_000, List.of(grant));
        assertThat(RoleCodec.readRights(RoleCodec.write(owned))).isEqualTo(owned);
        assertThat(RoleCodec.readRights(RoleCodec.write(granted))).isEqualTo(granted);
    }
}
