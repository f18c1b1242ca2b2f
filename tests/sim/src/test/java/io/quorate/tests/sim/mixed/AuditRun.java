package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.mixed.AuditHistory.Change;
import io.quorate.tests.sim.mixed.AuditHistory.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Clients of all nodes change a table in every way while nodes fail and leaders move. Row, transition-table and
/// deferred triggers each keep an audit trail, which must equal the [AuditHistory] of the clients.
final class AuditRun {
    private static final Duration LENGTH = Duration.ofSeconds(Tier.size(3, 10));
    private static final int ITEMS = 40;
    private static final int OWNERS = 8;

    /// A client numbers each statement in the setting `audit.change`. A deleted owner is put back, without its items.
    private static final String SCHEMA =
            """
            CREATE TABLE owner (id int PRIMARY KEY)

            CREATE TABLE item (id int PRIMARY KEY, owner int REFERENCES owner ON DELETE CASCADE, amount int, change int)

            CREATE INDEX ON item (owner)

            CREATE TABLE audit (change int, trail text, old text, new text)

            CREATE TABLE audit_statement (id serial PRIMARY KEY, change int, event text)

            CREATE FUNCTION change() RETURNS int STABLE RETURN current_setting('audit.change')::int

            CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              NEW.change := change();
              RETURN NEW;
            END $$

            CREATE FUNCTION audit_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO audit VALUES (CASE TG_NAME WHEN 'deferred' THEN NEW.change ELSE change() END, TG_NAME, OLD, NEW);
              RETURN NULL;
            END $$

            CREATE FUNCTION audit_rows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              CASE TG_OP
                WHEN 'INSERT' THEN INSERT INTO audit SELECT change(), 'transition', NULL, n FROM added n;
                WHEN 'DELETE' THEN INSERT INTO audit SELECT change(), 'transition', o, NULL FROM removed o;
                ELSE INSERT INTO audit SELECT change(), 'transition', o, n FROM removed o FULL JOIN added n USING (id);
              END CASE;
              RETURN NULL;
            END $$

            CREATE FUNCTION audit_statement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO audit_statement (change, event) VALUES (change(), TG_OP || ' ' || TG_TABLE_NAME);
              RETURN NULL;
            END $$

            CREATE FUNCTION put_back() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO owner VALUES (OLD.id);
              RETURN NULL;
            END $$

            CREATE FUNCTION put(wanted int, holder int) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO item VALUES (wanted, holder, 0);
              RETURN QUERY SELECT item::text FROM item WHERE id = wanted;
            EXCEPTION WHEN unique_violation THEN
              RETURN QUERY UPDATE item SET amount = amount + 1 WHERE id = wanted RETURNING item::text;
            END $$

            CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION stamp()

            CREATE TRIGGER row AFTER INSERT OR UPDATE OR DELETE ON item FOR EACH ROW EXECUTE FUNCTION audit_row()

            CREATE CONSTRAINT TRIGGER deferred AFTER INSERT OR UPDATE OR DELETE ON item INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION audit_row()

            CREATE TRIGGER inserted AFTER INSERT ON item REFERENCING NEW TABLE added EXECUTE FUNCTION audit_rows()

            CREATE TRIGGER updated AFTER UPDATE ON item REFERENCING OLD TABLE removed NEW TABLE added
              EXECUTE FUNCTION audit_rows()

            CREATE TRIGGER deleted AFTER DELETE ON item REFERENCING OLD TABLE removed EXECUTE FUNCTION audit_rows()

            CREATE TRIGGER statement BEFORE INSERT OR UPDATE OR DELETE ON item EXECUTE FUNCTION audit_statement()

            CREATE TRIGGER statement BEFORE DELETE ON owner EXECUTE FUNCTION audit_statement()

            CREATE TRIGGER put_back AFTER DELETE ON owner FOR EACH ROW EXECUTE FUNCTION put_back()
            """;

    private final AuditHistory history = new AuditHistory();

    private final SimWorld world;
    private boolean isInterrupting;

    private AuditRun(SimWorld world) {
        this.world = world;
    }

    static void run(Clients clients) {
        AuditRun run = new AuditRun(clients.world);
        clients.alone(run::create);
        clients.maybeSetReference("owner");
        clients.startFaults(LENGTH);
        clients.start(1, AuditRun::moveLeaders);
        clients.start(6, run::work);
        clients.runFor(LENGTH);
        clients.alone(sql -> {
            run.history.check(
                    sql.run("SELECT trail, coalesce(change, 0), old, new FROM audit"),
                    sql.run("SELECT change, event FROM audit_statement"),
                    sql.run("SELECT item::text FROM item"));
            assertThat(sql.run("ADMIN CHECK TABLE owner, item, audit, audit_statement")).isEmpty();
        });
    }

    private void create(Connection sql) {
        sql.run("BEGIN; " + SCHEMA.replace("\n\n", "; ") + "; COMMIT");
        sql.run("INSERT INTO owner SELECT generate_series(1, %d)".formatted(OWNERS));
        sql.run("ALTER TABLE item SPLIT AT (%d), (%d)".formatted(ITEMS / 2, ITEMS));
        Change fill = begin(sql);
        fill.rows =
                sql.run(
                        "INSERT INTO item SELECT n, 1 + n %% %d, 0 FROM generate_series(1, %d) n RETURNING item::text"
                                .formatted(OWNERS, ITEMS));
        history.end(List.of(fill), Outcome.COMMITTED);
    }

    private static void moveLeaders(Connection sql) {
        sql.pause(4_000);
        sql.run(
                "ALTER TABLE %s TRANSFER LEADER TO %s"
                        .formatted(sql.oneOf("item", "owner", "audit"), sql.oneOf("1", "2", "3")));
    }

    private void work(Connection sql) {
        sql.run("SET transaction_mode = " + sql.oneOf("pessimistic", "pessimistic", "optimistic"));
        sql.run(
                "SET default_transaction_isolation = "
                        + sql.oneOf("'read committed'", "'repeatable read'", "serializable"));
        for (int left = 4; left > 0; left--) {
            try {
                if (sql.random.chance(0.5)) {
                    Change change = begin(sql);
                    commit(sql, List.of(change), () -> write(sql, change));
                } else {
                    block(sql);
                }
            } catch (QuorateException error) {
                requireViolation(error);
                return;
            }
            sql.pause(300);
        }
    }

    private void block(Connection sql) {
        List<Change> kept = new ArrayList<>();
        sql.run("BEGIN");
        for (long left = sql.random.between(1, 4); left > 0; left--) {
            Change change = begin(sql);
            if (sql.random.chance(0.5)) {
                write(sql, change);
                kept.add(change);
            } else if (writeUnderSavepoint(sql, change)) {
                kept.add(change);
            }
            sql.pause(20);
        }
        if (sql.random.chance(0.1)) {
            sql.run("ROLLBACK");
        } else {
            commit(sql, kept, () -> sql.run("COMMIT"));
        }
    }

    /// Returns whether the change is kept. Deferred triggers that fire under a savepoint fire again if it is rolled back.
    private static boolean writeUnderSavepoint(Connection sql, Change change) {
        sql.run("SAVEPOINT s");
        try {
            write(sql, change);
            if (sql.random.chance(0.3)) {
                sql.run("SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED");
            }
            if (sql.random.chance(0.5)) {
                sql.run("RELEASE s");
                return true;
            }
        } catch (QuorateException error) {
            requireViolation(error);
        }
        sql.run("ROLLBACK TO s");
        return false;
    }

    private static void requireViolation(QuorateException error) {
        if (!error.code().sqlState().matches("23503|23505")) {
            throw error;
        }
    }

    private Change begin(Connection sql) {
        Change change = history.newChange();
        sql.run("SET audit.change = " + change.number);
        return change;
    }

    /// The outcome stays unknown if the gateway dies.
    private void commit(Connection sql, List<Change> changes, Runnable request) {
        if (!isInterrupting && sql.random.chance(0.1)) {
            killSoon(sql);
        }
        history.end(changes, Outcome.UNKNOWN);
        try {
            request.run();
            history.end(changes, Outcome.COMMITTED);
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                history.end(changes, Outcome.ABORTED);
            }
            throw error;
        }
    }

    /// Random faults seldom hit a commit, which takes a few milliseconds.
    private void killSoon(Connection sql) {
        isInterrupting = true;
        SimMachine gateway = world.machine(sql.env.node());
        world.after(
                Duration.ofNanos(sql.random.between(200_000, 3_000_000)),
                () -> {
                    if (gateway.up()) {
                        gateway.kill();
                        gateway.restart();
                    }
                });
        world.after(Duration.ofSeconds(3), () -> isInterrupting = false);
    }

    private static void write(Connection sql, Change change) {
        int id = 1 + sql.random.nextInt(ITEMS);
        int owner = 1 + sql.random.nextInt(OWNERS);
        switch (sql.random.nextInt(12)) {
            case 0 -> {
                change.statement = "DELETE FROM owner WHERE id = " + owner;
                sql.run(change.statement);
            }
            case 1 -> {
                change.statement = "COPY";
                List<String> rows =
                        List.of(0, 1).stream()
                                .map(row ->
                                        "%d,%d,0,"
                                                .formatted(ITEMS + 2 * change.number + row, owner))
                                .toList();
                change.rows = rows.stream().map(row -> "(" + row + change.number + ")").toList();
                sql.copy("item", rows.stream().map(row -> row.replace(',', '\t') + 0).toList());
            }
            default -> {
                change.statement =
                        sql.oneOf(
                                        "INSERT INTO item VALUES ($id, $owner, 0) $rows",
                                        "INSERT INTO item VALUES ($id, $owner, 0), ($id + 1, $owner, 0) ON CONFLICT (id) DO UPDATE SET amount = item.amount + 1 $rows",
                                        "INSERT INTO item VALUES ($id, $owner, 0), ($id + 1, $owner, 0) ON CONFLICT DO NOTHING $rows",
                                        "UPDATE item SET amount = amount + 1 WHERE id = $id $rows",
                                        "UPDATE item SET amount = amount + 1 WHERE owner = $owner $rows",
                                        "UPDATE item SET owner = $owner WHERE id BETWEEN $id AND $id + 2 $rows",
                                        "DELETE FROM item WHERE id = $id $rows",
                                        "SELECT put($id, $owner)")
                                .replace("$id", Integer.toString(id))
                                .replace("$owner", Integer.toString(owner))
                                .replace("$rows", "RETURNING item::text");
                change.rows = sql.run(change.statement);
            }
        }
    }
}
