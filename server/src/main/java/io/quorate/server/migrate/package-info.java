/// `quorate migrate` and `quorate standby`: move or follow one live database, as an SQL client of both sides. Start at `Migration`.
///
/// Every step can be killed and repeated. The roles are created in one transaction. The schema is loaded into a staging
/// database, which gets its `MigrationState` and then its name. Nothing is created in the source before that state names it.
@NullMarked
package io.quorate.server.migrate;

import org.jspecify.annotations.NullMarked;
