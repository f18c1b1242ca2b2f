package io.quorate.sql.catalog.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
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
                        List.of(
                                new Membership(20_001, true),
                                new Membership(20_002, false, false, false, 20_001)),
                        ScramVerifier.parse(
                                "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU="),
                        List.of(
                                new RoleDescriptor.DefaultRights(
                                        20_004,
                                        5,
                                        2200,
                                        RightsDescriptor.Kind.SEQUENCE,
                                        List.of(
                                                new Grant(
                                                        20_001,
                                                        20_000,
                                                        0,
                                                        Set.of(Right.USAGE),
                                                        Set.of())))),
                        Map.of(0L, Map.of("work_mem", "8MB"), 5L, Map.of("search_path", "a, b")));
        assertThat(role.password().matches("pencil")).as("the example of RFC 7677").isTrue();
        assertThat(RoleCodec.readRole(RoleCodec.write(role))).isEqualTo(role);

        Map<String, String> removed = Map.of("ddl_read_wait", "0");
        assertThat(RoleCodec.readRole(RoleCodec.write(role.withSettings(6, removed))))
                .as("the value of a removed setting is dropped")
                .isEqualTo(role);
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

    @Test
    void aRoleOfVersion1HasNoPassword() {
        ByteSlice stored =
                ByteSlice.wrap(HexFormat.of().parseHex("01a09c0103616e6e12ffffffff0001a19c0101"));
        assertThat(RoleCodec.readRole(stored))
                .isEqualTo(
                        RoleDescriptor.of(20_000, "ann", Set.of(Attribute.INHERIT, Attribute.LOGIN))
                                .withMemberships(List.of(new Membership(20_001, true))));
    }
}
