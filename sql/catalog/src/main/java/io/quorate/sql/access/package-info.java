/// Who may do what, by PostgreSQL 15's rules. A [Principal] is a role in the newest catalog. The binder lists what a
/// statement needs as [RequiredPrivileges], which stay with its plan and are checked at every run, so plans are shared
/// between roles, as far as these have the same [AppliedPolicies].
/// [StatementPrivileges] checks the statements that have no plan.
@NullMarked
package io.quorate.sql.access;

import org.jspecify.annotations.NullMarked;
