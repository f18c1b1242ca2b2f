package io.quorate.sql.ddl;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.ddl.routine.RoutineSession;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import java.util.List;

/// What [DdlStatements] needs of a session, beyond what the single changes do.
public interface DdlStatementSession extends RoutineSession {
    /// Throws unless the session's role may run the statement against the schema as changed so far.
    void authorize(Statement statement);

    /// Runs work with a schema at the front of the search path.
    void inSchema(String name, Runnable work);

    Relation requireRelation(QualifiedName name);

    /// The columns of a query that the client wrote, or of an EXECUTE; throws unless its role may run it.
    List<OutputColumn> columnsOf(Statement query);

    /// Begins such a query.
    Execution run(Statement query);

    /// Opens the statement's query with AS OF SYSTEM TIME.
    PastQuery pastQuery();

    boolean isInBlock();

    int processId();
}
