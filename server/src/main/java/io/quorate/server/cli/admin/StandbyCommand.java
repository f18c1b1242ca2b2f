package io.quorate.server.cli.admin;

import io.quorate.server.migrate.Standby;
import java.io.IOException;
import java.sql.SQLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate standby`.
@Command(
        name = "standby",
        description = "Keeps a read-only copy of another cluster's database.",
        mixinStandardHelpOptions = true,
        subcommands = {StandbyCommand.Create.class, StandbyCommand.Promote.class})
public final class StandbyCommand {
    private StandbyCommand() {}

    @Command(
            name = "create",
            description = "Creates a standby of a database, or updates one after a schema change.",
            mixinStandardHelpOptions = true)
    static final class Create extends MigrateCommand.Step {

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            migration().createStandby();
            return 0;
        }
    }

    @Command(
            name = "promote",
            description =
                    "Makes a standby writable and its primary read-only, and ends its subscription.",
            mixinStandardHelpOptions = true)
    static final class Promote extends MigrateCommand.SwitchingStep {
        @Option(
                names = "--primary-lost",
                description = "do not contact the primary, and list what the standby lacks")
        private boolean isPrimaryLost;

        @Override
        public Integer call() throws SQLException, IOException, InterruptedException {
            if (isPrimaryLost) {
                Standby.promoteAlone(target(), this::print);
            } else if (isTrial()) {
                migration().finishTrial(false, recopied());
            } else {
                migration().finish(false, recopied(), null);
            }
            return 0;
        }
    }
}
