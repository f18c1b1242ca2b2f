/// The interface between physical operators and the search: required input properties, costs and plan building.
@NullMarked
package io.quorate.sql.optimize.physical.operator;

import org.jspecify.annotations.NullMarked;
