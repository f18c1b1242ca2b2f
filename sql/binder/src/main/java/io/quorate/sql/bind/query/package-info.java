/// Binds queries and expressions, which contain each other. [FromBinder] makes scopes,
/// [ExpressionBinder] binds one expression, [SelectBinder] a query block and [QueryBinder] what stands
/// around it.
@NullMarked
package io.quorate.sql.bind.query;

import org.jspecify.annotations.NullMarked;
