package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Row locks in four modes, between two coordinators.
class RowLockModesTest {
    /// PostgreSQL's table: rows and columns in the order of [RowLock].
    private static final List<String> CONFLICTS = List.of("...#", "..##", ".###", "####");

    private final ProtocolWorld world = new ProtocolWorld(1);
    private final Gateway one = world.gateway();
    private final Gateway other = world.gateway();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void heldLocksConflictAsInPostgresql() {
        world.run(world::awaitLocksInMemory);
        world.run(() ->
                assertThat(
                                table((held, wanted) -> {
                                    Session holder = one.begin(SNAPSHOT, lock("a0", held));
                                    boolean refused = !tries(lock("a0", wanted));
                                    holder.commit();
                                    return refused;
                                }))
                        .isEqualTo(CONFLICTS));
    }

    @Test
    void optimisticLocksConflictAlikeAtCommit() {
        TransactionOptions optimistic =
                new TransactionOptions(
                        Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, false, false, 0);
        world.run(() ->
                assertThat(
                                table((first, second) -> {
                                    Session winner =
                                            one.begin(
                                                    optimistic,
                                                    lock("a0", first).andThen(put("m0")));
                                    Session loser =
                                            other.begin(
                                                    optimistic,
                                                    lock("a0", second).andThen(put("t0")));
                                    assertThat(winner.commits()).isTrue();
                                    return !loser.commits();
                                }))
                        .isEqualTo(CONFLICTS));
    }

    @Test
    void sharedLocksSurviveASplitAndALeaderTransfer() {
        world.run(() -> {
            world.awaitLocksInMemory();
            Session first = one.begin(SNAPSHOT, lock("a0", RowLock.KEY_SHARE));
            Session second = one.begin(SNAPSHOT, lock("a0", RowLock.SHARE));
            world.split("a");
            world.moveLeader("a0");
            assertThat(tries(lock("a0", RowLock.NO_KEY_UPDATE))).isFalse();
            assertThat(second.commits()).isTrue();
            assertThat(tries(lock("a0", RowLock.NO_KEY_UPDATE))).isTrue();
            assertThat(tries(lock("a0", RowLock.UPDATE))).isFalse();
            assertThat(first.commits()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostKeyShareLetsOnlyOneOfChildAndDeletionCommit(boolean childFirst) {
        world.run(() -> {
            world.awaitLocksInMemory();
            Session child = one.begin(SNAPSHOT, lock("a0", RowLock.KEY_SHARE).andThen(put("m1")));
            Session deleter =
                    other.begin(
                            AUTOCOMMIT, transaction -> transaction.statement().delete(key("a0")));
            world.stores.losePower(world.stores.leaderOf(key("a0")));
            assertThat((childFirst ? child : deleter).commits()).isTrue();
            assertThat((childFirst ? deleter : child).commit())
                    .isInstanceOf(QuorateException.class);
        });
    }

    @Test
    void aRollbackToASavepointReleasesAndWeakens() {
        world.run(() -> {
            Session holder = one.begin(SNAPSHOT, lock("a0", RowLock.KEY_SHARE));
            int savepoint = holder.transaction().savepoint();
            assertThat(holder.run(lock("a0", RowLock.UPDATE).andThen(lock("m0", RowLock.UPDATE))))
                    .isEqualTo("ok");
            Promise<Object> waiter =
                    other.begin(SNAPSHOT, _ -> {})
                            .start(transaction ->
                                    transaction
                                            .statement()
                                            .lock(
                                                    List.of(key("a0")),
                                                    RowLock.SHARE,
                                                    WaitPolicy.WAIT));
            world.sleep(1_000);
            assertThat(waiter.isDone()).isFalse();
            holder.run(transaction -> transaction.rollbackTo(savepoint));
            world.sleep(10);
            assertThat(waiter.peek()).isEqualTo("ok");
            assertThat(world.locks())
                    .map(LockInfo::mode)
                    .containsExactly(RowLock.KEY_SHARE, RowLock.SHARE);
        });
    }

    @Test
    void aTransactionThatReleasedItsPrimaryStaysAliveUnderANewOne() {
        world.run(() -> {
            Session holder =
                    one.begin(
                            SNAPSHOT,
                            transaction -> {
                                int savepoint = transaction.savepoint();
                                lock("a0", RowLock.UPDATE).accept(transaction);
                                transaction.rollbackTo(savepoint);
                                lock("m0", RowLock.UPDATE).andThen(put("m0")).accept(transaction);
                            });
            world.sleep(30_000);
            assertThat(tries(lock("a0", RowLock.UPDATE))).isTrue();
            assertThat(tries(lock("m0", RowLock.UPDATE))).isFalse();
            assertThat(holder.commits()).isTrue();
        });
    }

    @Test
    void aDeadlockWithAnyOfSeveralSharersIsFound() {
        world.run(() -> {
            one.begin(SNAPSHOT, lock("a0", RowLock.SHARE));
            Session older = one.begin(SNAPSHOT, lock("a0", RowLock.SHARE));
            Session younger = other.begin(SNAPSHOT, lock("a0", RowLock.SHARE));
            Consumer<Transaction> upgrade =
                    transaction ->
                            transaction
                                    .statement()
                                    .lock(List.of(key("a0")), RowLock.UPDATE, WaitPolicy.WAIT);
            Promise<Object> waiting = older.start(upgrade);
            Promise<Object> victim = younger.start(upgrade);
            world.sleep(1_500);
            assertThat(Session.text(victim.peek())).isEqualTo("40P01");
            assertThat(waiting.isDone()).isFalse();
        });
    }

    /// Whether a statement gets its locks at once.
    private boolean tries(Consumer<Transaction> statement) {
        Session session = other.begin(SNAPSHOT, _ -> {});
        String result = session.run(statement);
        assertThat(result).isIn("ok", "55P03");
        session.commit();
        return result.equals("ok");
    }

    private static List<String> table(BiFunction<RowLock, RowLock, Boolean> conflicts) {
        return Arrays.stream(RowLock.values())
                .map(first ->
                        Arrays.stream(RowLock.values())
                                .map(second -> conflicts.apply(first, second) ? "#" : ".")
                                .collect(Collectors.joining()))
                .toList();
    }

    private static Consumer<Transaction> lock(String key, RowLock mode) {
        return transaction ->
                transaction.statement().lock(List.of(key(key)), mode, WaitPolicy.NOWAIT);
    }

    private static Consumer<Transaction> put(String key) {
        return transaction -> transaction.statement().put(key(key), key("1"));
    }
}
