/// Enforces EXCLUDE constraints.
///
/// A constraint has an ordered index on its `=` columns, which form a *group*, followed by its `&&` columns. A
/// [Sweep] over the entries finds conflicts between rows that one snapshot shows. [GuardKeys] are locked so that two
/// transactions cannot both commit conflicting rows that the other did not see.
@NullMarked
package io.quorate.sql.exclusion;

import org.jspecify.annotations.NullMarked;
