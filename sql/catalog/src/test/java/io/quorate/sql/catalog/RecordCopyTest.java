package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.check.InvariantBroken;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecordCopyTest {
    private static final IndexDescriptor INDEX =
            new IndexDescriptor(7, 2, "i", true, false, List.of(1), "c");

    @Test
    void onlyTheNamedComponentsChange() {
        IndexDescriptor copy =
                RecordCopy.of(INDEX)
                        .set(IndexDescriptor::keyId)
                        .to(3)
                        .set(IndexDescriptor::constraint)
                        .to(null)
                        .build();
        assertThat(copy).isEqualTo(new IndexDescriptor(7, 3, "i", true, false, List.of(1), null));
    }

    @Test
    void theConstructorStillChecksTheCopy() {
        assertThatThrownBy(() -> INDEX.withOrders(List.of()))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("each index column has an order");
    }

    @Test
    void otherMethodsAreRefused() {
        assertThatThrownBy(() -> RecordCopy.of(INDEX).set(IndexDescriptor::isPartial))
                .hasMessageContaining("isPartial is no component");
    }
}
