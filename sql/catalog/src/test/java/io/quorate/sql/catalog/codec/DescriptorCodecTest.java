package io.quorate.sql.catalog.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What was stored is what is read, by this release and from the one before.
final class DescriptorCodecTest {
    private static final ColumnDescriptor COLUMN =
            new ColumnDescriptor(
                    1, "a", SqlType.INT4, true, UnboundText.mark("5"), Identity.NONE, null);

    private static TableDescriptor table(List<ForeignKeyDescriptor> foreignKeys) {
        return new TableDraft(20_000, "public", "t")
                .version(3)
                .columns(List.of(COLUMN))
                .primary(new IndexDescriptor(20_001, 1, "t_pkey", true, true, List.of(1), "t_pkey"))
                .checks(
                        List.of(
                                new CheckDescriptor(
                                        20_002, "t_a_check", UnboundText.mark("(a > 0)"))))
                .foreignKeys(foreignKeys)
                .build()
                .withBlockedIn(1);
    }

    @Test
    void foreignKeysAreReadAsWritten() {
        ForeignKeyDescriptor key =
                new ForeignKeyDescriptor(
                        20_003,
                        "t_a_fkey",
                        List.of(1),
                        20_000,
                        20_001,
                        List.of(1),
                        true,
                        Action.CASCADE,
                        Action.SET_DEFAULT,
                        List.of(1),
                        Deferral.INITIALLY_DEFERRED,
                        Validity.NOT_ENFORCED);
        TableDescriptor table = table(List.of(key));
        assertThat(DescriptorCodec.readTable(DescriptorCodec.write(table))).isEqualTo(table);
    }

    @Test
    void theStatesOfOnlineChangesAreReadAsWritten() {
        TableDescriptor before = table(List.of());
        for (IndexDescriptor.State state : IndexDescriptor.State.values()) {
            IndexDescriptor index =
                    new IndexDescriptor(20_004, 2, "i", false, false, List.of(1), null);
            TableDescriptor table =
                    before.withSecondary(List.of(index.withState(state)))
                            .withChecks(List.of(before.checks().getFirst().withValidated(false)))
                            .compatibleWith(before)
                            .withBlockedIn(300);
            assertThat(DescriptorCodec.readTable(DescriptorCodec.write(table))).isEqualTo(table);
        }
    }

    @Test
    void typesAreReadAsWritten() {
        TypeDescriptor mood =
                new TypeDescriptor.EnumType(
                        20_007,
                        20_006,
                        "public",
                        "mood",
                        List.of(new TypeDescriptor.Label(20_008, -5, "sad")));
        TypeDescriptor domain =
                new TypeDescriptor.DomainType(
                        20_010,
                        20_009,
                        "s",
                        "d",
                        SqlType.varchar(5),
                        true,
                        "'x'",
                        List.of(new CheckDescriptor(20_011, "d_check", "value <> ''")),
                        20_900,
                        new Collation(20_901, new IcuLocale("de")));
        TypeDescriptor point =
                new TypeDescriptor.CompositeType(
                        20_014,
                        20_013,
                        "public",
                        "point",
                        List.of(
                                new SqlType.Field(2, "x", SqlType.INT4),
                                new SqlType.Field(3, "m", mood.type())),
                        4,
                        20_015,
                        List.of(new TypeDescriptor.FieldDomain(2, 20_900)));
        assertThat(TypeCodec.read(TypeCodec.write(point))).isEqualTo(point);
        assertThat(TypeCodec.read(TypeCodec.write(mood))).isEqualTo(mood);
        assertThat(TypeCodec.read(TypeCodec.write(domain))).isEqualTo(domain);
        ColumnDescriptor column =
                new ColumnDescriptor(1, "m", mood.type(), false, null, Identity.NONE, null);
        ColumnDescriptor points =
                new ColumnDescriptor(
                        2,
                        "p",
                        Check.present(SqlType.arrayOf(point.type()), "a type has arrays"),
                        false,
                        null,
                        Identity.NONE,
                        null);
        TableDescriptor of = table(List.of()).withColumns(List.of(column, points), 3);
        assertThat(DescriptorCodec.readTable(DescriptorCodec.write(of))).isEqualTo(of);
    }

    @Test
    void viewsAndCommentsAreReadAsWritten() {
        ViewDescriptor view =
                new ViewDescriptor(
                        20_004,
                        "public",
                        "v",
                        List.of(new ViewColumn("a", SqlType.varchar(7), true)),
                        new StoredQuery(
                                "SELECT t.a FROM pg_bound.\"0\"",
                                List.of(
                                        new StoredQuery.Source(
                                                20_000,
                                                "public",
                                                "t",
                                                List.of(
                                                        new StoredQuery.SourceColumn(1, "a", true),
                                                        new StoredQuery.SourceColumn(
                                                                3, "c", false)))),
                                List.of()),
                        ViewDescriptor.CheckOption.LOCAL,
                        true,
                        true,
                        false,
                        List.of());
        CommentTarget target = new CommentTarget(CommentTarget.RELATION, 20_004, 1);
        assertThat(DescriptorCodec.readView(DescriptorCodec.write(view))).isEqualTo(view);
        assertThat(DescriptorCodec.readComment(DescriptorCodec.write(target, "what it is")))
                .isEqualTo(new DescriptorCodec.Comment(target, "what it is"));
    }

    @Test
    void namespacesAreReadAsWritten() {
        NamespaceDescriptor namespace = new NamespaceDescriptor(20_005, "Sales");
        assertThat(DescriptorCodec.readNamespace(DescriptorCodec.write(namespace)))
                .isEqualTo(namespace);
    }

    @Test
    void computedColumnsAreReadAsWritten() {
        ColumnDescriptor positive =
                new ColumnDescriptor(2, "predicate", SqlType.BOOL, false, null, Identity.NONE, null)
                        .generated(ColumnDescriptor.Generation.HIDDEN, "(a > 0)");
        IndexDescriptor partial =
                new IndexDescriptor(20_012, 20_013, 1, "t_a_idx", true, false, List.of(1), null, 2)
                        .including(List.of(1));
        TableDescriptor table =
                table(List.of())
                        .withColumns(List.of(COLUMN, positive), 3)
                        .withSecondary(List.of(partial));
        assertThat(DescriptorCodec.readTable(DescriptorCodec.write(table))).isEqualTo(table);
        assertThat(table.visibleColumns()).containsExactly(COLUMN);
    }

    @Test
    void materialisedViewsAreReadAsWritten() {
        TableDescriptor table =
                table(List.of())
                        .change()
                        .query(
                                new MaterializedQuery(
                                        new StoredQuery(
                                                UnboundText.mark("SELECT 1 AS a"),
                                                List.of(),
                                                List.of("public")),
                                        true))
                        .build();
        assertThat(DescriptorCodec.readTable(DescriptorCodec.write(table))).isEqualTo(table);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 127})
    void aVersionThatNoReleaseWroteIsRefused(int version) {
        assertThatThrownBy(() -> DescriptorCodec.readTable(ByteSlice.of(version)))
                .isInstanceOf(CorruptBytes.class)
                .hasMessageContaining("a descriptor of version " + version);
    }
}
