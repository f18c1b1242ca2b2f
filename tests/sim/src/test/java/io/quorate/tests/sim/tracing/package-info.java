/// The records of slow and failed statements, and traces.
package io.quorate.tests.sim.tracing;
