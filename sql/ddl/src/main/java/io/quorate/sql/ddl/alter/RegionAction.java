package io.quorate.sql.ddl.alter;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;

/// The actions on a table's regions. They change no descriptor, and take no lock. [RegionAdmin]
/// carries them out for the table, or for all partitions of it that hold rows.
sealed interface RegionAction extends TableAction {
    AlterAction.OnRegions syntax();

    @Override
    default Traits traits() {
        return new Traits(Pass.OTHERS, null, Reach.COPIES);
    }

    @Override
    default List<TableWork> change(TableDescriptor table) {
        run().regions.run(syntax(), table, run().session);
        return List.of();
    }

    record SplitAt(AlterAction.SplitAt syntax, Alteration run) implements RegionAction {
        @Override
        public boolean execute() {
            if (run.statement.kind() != ObjectKind.INDEX) {
                return run.onTable(this);
            }
            String name = run.statement.name().last();
            Relations.NamedIndex found = Relations.findIndex(run.statement.name(), run.session);
            if (found != null) {
                run.regions.splitIndex(found.table(), name, syntax.keys(), run.session);
            } else if (run.relation() != null) {
                throw DdlErrors.notA(ObjectKind.INDEX, name);
            }
            return found != null;
        }
    }

    record SplitAtBuckets(AlterAction.SplitAtBuckets syntax, Alteration run)
            implements RegionAction {}

    record SplitAtRandom(AlterAction.SplitAtRandom syntax, Alteration run)
            implements RegionAction {}

    record Scatter(AlterAction.Scatter syntax, Alteration run) implements RegionAction {}

    record TransferLeader(AlterAction.TransferLeader syntax, Alteration run)
            implements RegionAction {
        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            throw Principal.refusal("must be superuser to transfer a region's leader");
        }
    }
}
