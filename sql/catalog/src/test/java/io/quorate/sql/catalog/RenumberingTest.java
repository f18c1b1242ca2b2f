package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.catalog.copy.IdMap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A component that `renumbered` forgets would keep an id of the template in the copy of a database.
class RenumberingTest {
    private static final long OLD = RandomDescriptors.NUMBER;
    private static final long NEW = 30_000;

    private static final IdMap IDS =
            new IdMap() {
                @Override
                public long id(long old) {
                    return old == OLD ? NEW : old;
                }

                @Override
                public String expression(String sql) {
                    return sql.replace("expression " + OLD, "expression " + NEW);
                }

                @Override
                public String statement(String sql) {
                    return sql.replace("statement " + OLD, "statement " + NEW);
                }
            };

    @Test
    void everyIdOfADescriptorIsReplacedAndNothingElse() {
        for (Class<? extends CatalogObject> type :
                List.of(
                        TableDescriptor.class,
                        ViewDescriptor.class,
                        SequenceDescriptor.class,
                        TypeDescriptor.class,
                        RoutineDescriptor.class,
                        Publication.class,
                        TextSearchDescriptor.class)) {
            for (int seed = 0; seed < 40; seed++) {
                CatalogObject old = new RandomDescriptors(OLD, new Random(seed)).next(type);
                assertThat(old.renumbered(IDS))
                        .isEqualTo(new RandomDescriptors(NEW, new Random(seed)).next(type));
            }
        }
    }
}
